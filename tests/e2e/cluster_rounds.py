#!/usr/bin/env python3
"""Five to nine nodes write to placed groups while they join, drain, die, come back and are replaced at random."""
import argparse
import random
import shutil
import tempfile
import time
from collections import Counter
from pathlib import Path

from e2e import free_ports, wait_until
from placed_cluster import PlacedCluster, Refused


class Rounds:
    def __init__(self, cluster, told):
        self.cluster, self.told = cluster, told
        self.random = random.Random(told.seed)
        self.records = []  # One for each start of a node, which is a writer of its own.
        self.waits = []

    def load(self, node):
        self.records.append(self.cluster.directory / f"writer-{len(self.records) + 1}")
        self.records[-1].touch()
        assert node.ask(f"load {self.told.groups} {self.told.rate} {len(self.records)} {self.records[-1]}") == "ok"

    def any_node(self):
        return self.random.choice(self.cluster.running())

    def kill(self, node):
        assert node.process.poll() is None, f"node {node.id} has ended by itself"
        witness = self.random.choice([x for x in self.cluster.running() if x is not node])
        assert witness.ask(f"find {self.told.groups}") == "0", "a group isn't found"
        node.kill()
        began = time.monotonic()
        assert witness.ask(f"probe {self.told.groups}") == "0", "a group doesn't answer"
        self.waits.append(time.monotonic() - began)
        print(f"node {node.id} killed, {len(self.cluster.running())} left: {self.waits[-1]:.1f} s", flush=True)

    def join(self):
        node = self.cluster.add(f"--join-at={self.any_node().address}", f"--listen=127.0.0.1:{free_ports(1)[0]}")

        def attempt():
            try:
                return node.start()
            except Refused as why:  # The catalog may be electing a leader.
                print(why)
        self.load(wait_until("an id", attempt, 30))
        self.cluster.wait_until_active(len(self.cluster.running()))

    def crash(self):
        node = self.any_node()
        self.kill(node)
        self.load(node.start())
        assert node.ask("probe 1") == "0"

    def drain(self):
        node = self.any_node()
        self.cluster.tool("drain", node.id, "--no-wait")
        self.crash()
        if self.random.random() < 0.5:
            self.cluster.tool("drain", node.id)
        self.cluster.tool("keep", node.id)

    def leave(self):
        node = self.any_node()
        self.cluster.tool("leave", node.id)
        node.stop()
        shutil.rmtree(node.data)

    def replace(self):
        node = self.any_node()
        self.kill(node)
        shutil.rmtree(node.data)
        self.cluster.tool("remove", node.id, "--no-wait")
        self.join()
        self.cluster.tool("remove", node.id)

    def run(self):
        assert self.cluster.found(5).nodes[0].ask(f"begin 0 {self.told.groups} 1") == "0"
        for node in self.cluster.nodes:
            self.load(node)
        self.crash()
        done = Counter(crash=1)
        end = time.monotonic() + self.told.seconds
        while time.monotonic() < end:
            count = len(self.cluster.running())
            act = self.random.choice([self.crash, self.drain, self.replace]
                                     + [self.join] * (count < 9) + [self.leave] * (count > 5))
            act()
            done[act.__name__] += 1
        left = self.cluster.running()
        for node in left:
            node.kill()
        for node in left:
            node.start()
        total = sum(self.check(left[0], i + 1, record) for i, record in enumerate(self.records))
        self.waits.sort()
        print(f"{dict(done)}: {total} commands, none lost or doubled; after a kill all groups answered in "
              f"{self.waits[len(self.waits) // 2]:.1f} s (median), {self.waits[len(self.waits) * 9 // 10]:.1f} s "
              f"(nine of ten), at most {self.waits[-1]:.1f} s")
        assert total > 0
        assert self.told.untimed or self.waits[-1] <= 4  # An election timeout is 1 to 2 s.

    @staticmethod
    def check(node, writer, record, lost=()):
        least, most = Counter(), Counter()
        for group, outcome, *_ in map(str.split, record.read_text().split("\n")[:-1]):
            most[group] += {"sent": 1, "refused": -1}.get(outcome, 0)
            if outcome.isdigit():
                assert least[group] < int(outcome) <= most[group], (writer, group, outcome)
                least[group] = int(outcome)
        for group in most.keys() - lost:
            assert least[group] <= int(node.ask(f"get tally/{group} {writer}")) <= most[group], (writer, group)
        return sum(least.values())


def run_in_new_cluster(rounds, told, node_options=()):
    """Also checks that no node has logged a failure."""
    directory = Path(tempfile.mkdtemp(prefix="caucus-cluster-"))
    print(f"seed {told.seed}; after a failure the logs stay in {directory}", flush=True)
    cluster = PlacedCluster(directory, ["--caucus.segment-bytes=4194304", "--caucus.snapshot-entries=100",
                                        *node_options])
    try:
        rounds(cluster, told).run()
    finally:
        cluster.end()
    for log in directory.glob("*.log"):
        for words in ("Sanitizer", "runtime error: ", "event=quarantined", "event=node_failed", "not_opened"):
            assert words not in log.read_text(), (log, words)
    shutil.rmtree(directory)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=1800)
    parser.add_argument("--groups", type=int, default=1000)
    parser.add_argument("--rate", type=int, default=40, help="commands a second and node")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 30))
    parser.add_argument("--untimed", action="store_true", help="for a busy machine")
    told, node_options = parser.parse_known_args()
    run_in_new_cluster(Rounds, told, node_options)


if __name__ == "__main__":
    main()
