"""Processes of example-accounts, and programs that use them."""
import json
import signal
import subprocess
import urllib.request

from e2e import BUILD, free_ports, wait_until
from placed_cluster import PlacedCluster, PlacedNode, Refused


class AccountsNode(PlacedNode):
    def __init__(self, data, options):
        super().__init__(data, options)
        self.program = BUILD / "bin/example-accounts"

    def await_start(self):
        words = self.answer().split()
        if words[:1] != ["node"]:
            self.kill()
            raise Refused(" ".join(words))
        self.id, self.address = int(words[1]), words[-1]
        return self

    def leaders(self):
        """Of the groups that it has, as far as it knows."""
        with urllib.request.urlopen(f"http://{self.address}/v1/groups", timeout=60) as page:
            return {x["leader"] for x in json.load(page)["groups"]}

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        super().stop()


class Client:
    """A program that answers each line of its input with one line."""

    def __init__(self, program, cluster):
        nodes = ",".join(x.address for x in cluster.nodes)
        self.process = subprocess.Popen([BUILD / "bin" / program, f"--nodes={nodes}"], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True)
        cluster.clients.append(self)

    def ask(self, line):
        print(line, file=self.process.stdin, flush=True)
        return self.process.stdout.readline().strip()

    def end(self):
        if self.process.returncode is None:
            self.process.communicate(timeout=60)
        assert self.process.returncode == 0, self.process.returncode


class AccountsCluster(PlacedCluster):
    def __init__(self, directory, options=(), program=None):
        super().__init__(directory, options)
        self.clients = []
        self.program = program

    def add(self, *options):
        self.nodes.append(AccountsNode(self.directory / f"node-{len(self.nodes) + 1}", [*self.options, *options]))
        if self.program:
            self.nodes[-1].program = self.program
        return self.nodes[-1]

    def join(self):
        """A further node, which doesn't run yet."""
        address = f"127.0.0.1:{free_ports(1)[0]}"
        node = self.add(f"--join-at={','.join(x.address for x in self.nodes)}", f"--listen={address}")
        node.address = address
        return node

    def succeeds(self, *words):
        """Runs the tool, and prints why it has failed. Another thread may stop and start nodes meanwhile."""
        done = self.run_tool(*words, seconds=600, nodes=[x for x in self.nodes if x.address])
        if done.returncode != 0:
            print(f"caucus {words[0]}: {done.stderr.strip()}", flush=True)
        return done.returncode == 0

    def actors(self):
        return json.loads(self.tool("actors", "--json"))

    def wait_for_delivery(self):
        """Until the leader of each shard has an empty outbox."""
        def is_delivered():
            told = self.actors()
            return (told["undelivered"] == 0 and not told["unavailable_groups"]
                    and [x["shards"] for x in told["kinds"]] == [32])
        wait_until("the delivery of all messages", is_delivered, 300)

    def total(self, accounts):
        """What the accounts hold once all messages are delivered."""
        load = Client("accounts_load", self)
        totals = []

        def is_settled():
            # Reading makes each shard catch up, which may bring further messages to light.
            totals.append(load.ask(f"total {accounts}").split())
            self.wait_for_delivery()
            return len(totals) > 2 and totals[-1] == totals[-2] and totals[-1][1] == "0"
        wait_until("the total", is_settled, 900)
        load.end()
        return int(totals[-1][0])

    def end(self):
        for client in [x for x in self.clients if x.process.returncode is None]:
            client.process.kill()
            client.process.communicate()
        super().end()
