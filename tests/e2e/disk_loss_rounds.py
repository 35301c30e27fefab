#!/usr/bin/env python3
"""Five nodes write to placed groups, a fifth of which are closed, while disks are wiped at random.

Sometimes two disks are wiped while a third node is down. Every group must have all that it acknowledged, unless a
majority of its replicas was wiped. Then it must count as lost. It is recovered, and checked again for the writers
that start later. With --old, the cluster and its groups begin with that placed_node of release 0.3.0, and are
upgraded under load first.
"""
import argparse
import random
import threading
import time
from collections import Counter
from pathlib import Path

from cluster_rounds import Rounds, run_in_new_cluster
from e2e import BUILD, free_ports, wait_until
from placed_cluster import Refused


class DiskLoss(Rounds):
    def __init__(self, cluster, told):
        super().__init__(cluster, told)
        self.lost = {}  # For each group, the last writer that may have lost commands in it.
        self.done = Counter()

    def start(self, node):
        def attempt():
            try:
                return node.start()
            except Refused as why:
                print(why)
        self.load(wait_until("a start", attempt, 60))

    def begin(self):
        if self.told.old:
            members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(free_ports(5)))
            for i in range(5):
                self.cluster.add(f"--id={i + 1}", f"--members={members}").program = self.told.old
                self.cluster.nodes[-1].start()
            self.cluster.wait_until_active(5)
        else:
            self.cluster.prepare(5).init()
        assert self.cluster.nodes[0].ask(f"begin 0 {self.told.groups} 1") == "0"
        for node in self.cluster.nodes:
            self.load(node)
        for group in range(0, self.told.groups, 5):
            self.cluster.tool("close", f"tally/{group}")

    def upgrade(self, program):
        for node in self.random.sample(self.cluster.nodes, 5):
            node.stop()
            node.program = program
            self.start(node)
            self.cluster.wait_until_active(5)
            assert node.ask("add tally/1").isdigit()
        wait_until("the groups to be protected", lambda: all(
            "event=feature_level level=15" in Path(f"{x.data}.log").read_text() for x in self.cluster.nodes), 60)

    def await_load(self):
        def written():
            return sum(x.stat().st_size for x in self.records)
        enough = written() + self.random.randrange(2000, 15000)
        wait_until("commands", lambda: written() > enough, 120, poll=0.1)

    def lose_disks(self):
        places = self.cluster.groups()
        are_two = self.random.random() < 0.05 or len(self.done) == 1
        *wiped, down = self.random.sample(self.cluster.nodes, 3 if are_two else 2)
        self.done[f"{len(wiped)} at once"] += 1
        is_down = len(wiped) == 2 or self.random.random() < 0.3
        if is_down:
            down.kill()
        for node in wiped:
            node.wipe()
        for node in wiped:
            self.start(node)
        if is_down:
            threading.Event().wait(self.random.uniform(0, 5))  # So long the node is down.
            self.start(down)
        self.cluster.wait_until_active(5)
        may_be_lost = {name for name, x in places.items() if len({y.id for y in wiped} & set(x["nodes"])) == 2}
        wait_until("the repair", lambda: self.recover_lost(may_be_lost) and self.cluster.is_repaired(), 120, poll=0.5)

    def recover_lost(self, may_be_lost):
        """Whether each group has three replicas again."""
        groups = self.cluster.groups()
        for name, group in groups.items():
            if group["state"] == "lost":
                assert name in may_be_lost, (name, group)
                self.lost[name.removeprefix("tally/")] = len(self.records)
                self.cluster.tool("recover", "--group", name, "--yes", status=None)
        return all(len(x["nodes"]) == 3 and not x["missing"] for x in groups.values())

    def run(self):
        self.begin()
        if self.told.old:
            self.upgrade(BUILD / "bin/placed_node")
        end = time.monotonic() + self.told.seconds
        while not self.done or time.monotonic() < end:
            self.await_load()
            self.lose_disks()
            print(f"{dict(self.done)}, lost groups: {len(self.lost)}", flush=True)
        for node in self.cluster.nodes:
            node.kill()
        for node in self.cluster.nodes:
            node.start()
        for name in wait_until("the groups", self.cluster.groups, 60):
            self.cluster.tool("begin", name)
        assert len(self.cluster.groups()) == self.told.groups
        total = 0
        for writer, record in enumerate(self.records, 1):
            lost = {group for group, last_writer in self.lost.items() if writer <= last_writer}
            total += self.check(self.cluster.nodes[0], writer, record, lost)
        print(f"{total} commands, none lost or doubled; {len(self.lost)} groups had a majority wiped")
        assert total > 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=1200)
    parser.add_argument("--groups", type=int, default=200)
    parser.add_argument("--rate", type=int, default=40, help="commands a second and node")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 30))
    parser.add_argument("--old", type=Path)
    run_in_new_cluster(DiskLoss, parser.parse_args())


if __name__ == "__main__":
    main()
