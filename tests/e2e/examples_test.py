#!/usr/bin/env python3
"""The example programs as their users run them: real processes, killed while they work."""
import random
import re
import signal
import subprocess
import unittest

from e2e import BUILD, ProcessTest, QUICK_CAF, free_ports, wait_until
from store_cluster import wait_until_all_vote


class Client:
    """One process of an example, which can be started again with the same options."""

    def __init__(self, name, base, *options):
        self.base = base
        self.command = [str(BUILD / "bin" / f"example-{name}"), *options]
        self.starts = 0
        self.start()

    def start(self):
        self.starts += 1
        self.told = self.base.with_suffix(f".{self.starts}.out")
        self.log = self.base.with_suffix(f".{self.starts}.log")
        with open(self.told, "wb") as out, open(self.log, "wb") as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=out, stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()

    def say(self, line):
        self.process.stdin.write(line.encode() + b"\n")
        self.process.stdin.flush()


class Example(Client):
    """One that is a node, with a directory of its own."""

    def __init__(self, name, number, members, directory, *options):
        base = directory / str(number)
        super().__init__(name, base, f"--id={number}", f"--members={members}", f"--data={base}",
                         *QUICK_CAF, "--caucus.segment-bytes=1048576", *options)


class Examples(ProcessTest):
    def test_no_money_is_lost_while_nodes_of_the_bank_are_killed(self):
        ports = free_ports(3)
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(ports))
        nodes = [Example("bank", i, members, self.directory, "--transfers=1000") for i in (1, 2, 3)]
        self.addCleanup(lambda: [x.kill() for x in nodes])
        chance = random.Random(7)
        for _ in range(5):  # Whoever was started last is still at it when the next one dies.
            node = chance.choice(nodes)
            node.kill()
            node.start()
            wait_until("a leader", lambda: re.search(r"leader_changed .*leader=[123]", node.log.read_text()), 60)
        for node in nodes:
            wait_until("the end of all transfers", lambda: "total" in node.told.read_text(), 150)
        told = [path.read_text() for path in self.directory.glob("*.out")]
        self.assertNotIn("MONEY IS LOST", "".join(told))
        self.assertEqual([node.told.read_text().splitlines()[-1] for node in nodes], ["total 1000"] * 3)

    def test_a_lock_passes_on_when_its_holder_dies_or_sleeps_and_who_wakes_is_refused(self):
        ports = free_ports(3)
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(ports))
        nodes = [Example("lock_service", i, members, self.directory) for i in (1, 2, 3)]
        self.addCleanup(lambda: [x.kill() for x in nodes])

        def tokens():
            return {int(x): node for node in nodes
                    for x in re.findall(r"holds the lock with token (\d+)", node.told.read_text())}

        def next_holder(after):
            wait_until("the next holder", lambda: max(tokens(), default=0) > after, 60)
            newest = max(tokens())
            return newest, tokens()[newest]

        wait_until_all_vote(members)
        token, holder = next_holder(0)
        holder.process.send_signal(signal.SIGSTOP)
        later, other = next_holder(token)
        self.assertIsNot(other, holder)
        self.assertNotIn("refused", holder.told.read_text())
        holder.process.send_signal(signal.SIGCONT)
        wait_until("the sleeper to be refused",
                   lambda: f"token {token} is old" in holder.told.read_text(), 30)
        other.kill()  # Its lease is renewed until then: others may have it once it's known to be dead.
        other.start()
        self.assertGreater(next_holder(later)[0], later)

    def test_everybody_sees_the_same_chat_while_a_speakers_node_is_killed(self):
        doors = [f"127.0.0.1:{port}" for port in free_ports(3)]
        members = ",".join(f"{i + 1}={door}" for i, door in enumerate(doors))
        nodes = [Example("chat", i + 1, members, self.directory) for i in range(3)]
        wait_until_all_vote(members)
        # Each begins with the first that it is told.
        ann = Client("chat", self.directory / "ann", "--name=ann", "--connect=" + ",".join(doors))
        bob = Client("chat", self.directory / "bob", "--name=bob", "--connect=" + ",".join(doors[1:] + doors[:1]))
        self.addCleanup(lambda: [x.kill() for x in [*nodes, ann, bob]])
        said = 600
        for i in range(said):
            ann.say(f"line {i}")
            bob.say(f"line {i}")
        wait_until("some of what ann says", lambda: "ann: line 20\n" in ann.told.read_text(), 60)
        nodes[0].kill()
        self.assertNotIn(f"ann: line {said - 1}\n", bob.told.read_text())  # Else nothing was under way.
        for one in (ann, bob):
            wait_until("the whole chat", lambda: one.told.read_text().count("\n") >= 2 * said, 120)
        chat = ann.told.read_text().splitlines()
        self.assertEqual(chat, bob.told.read_text().splitlines())
        self.assertEqual([int(line.split()[0]) for line in chat], list(range(1, 2 * said + 1)))
        for name in ("ann", "bob"):
            self.assertEqual([line.split(": ")[1] for line in chat if f" {name}: " in line],
                             [f"line {i}" for i in range(said)])
        self.assertEqual(ann.log.read_text() + bob.log.read_text(), "")


if __name__ == "__main__":
    unittest.main()
