#!/usr/bin/env python3
"""Accounts on five real nodes transfer money at random, while nodes are killed, wiped, cut off, drained and added, and
backups are made. The total must be exact in the end, and so must that of each backup after its restore.

A node is cut off by SIGSTOP: its connections stay, and nothing comes through them.
"""
import argparse
import collections
import random
import re
import shutil
import signal
import tempfile
import threading
import time
from pathlib import Path

from accounts_cluster import AccountsCluster, Client
from e2e import QUICK_CAF, wait_until

OPENING_CENTS = 1000
NODES_MAX = 7
# Small, so that actors and messages are in files, and snapshots are frequent.
OPTIONS = [*QUICK_CAF, "--caucus.actor-memory-bytes=262144", "--caucus.snapshot-entries=2000",
           "--caucus.compare-entries=500", "--caucus.segment-bytes=4194304"]


class Accidents:
    """One at a time. Each ends before the next begins, so that no shard loses a majority of its disks."""

    def __init__(self, cluster, seed):
        self.cluster = cluster
        self.random = random.Random(seed)
        self.counts = collections.Counter()

    def run(self, seconds):
        end = time.monotonic() + seconds
        while True:  # Each at least once.
            for accident in self.random.sample([self.kill, self.wipe, self.cut_off, self.drain, self.add], 5):
                accident(self.random.choice(self.cluster.nodes))
                self.counts[accident.__name__] += 1
                wait_until("the repair", self.is_whole, 300, poll=0.2)
            if time.monotonic() >= end:
                return

    def is_whole(self):
        books = self.cluster.books()
        return (not books["problem"] and all(x["is_connected"] and x["state"] == "active" for x in books["nodes"])
                and sum(x["is_voter"] for x in books["nodes"]) == 5
                and all(not x["missing"] and not x["moves_to"] for x in self.cluster.groups().values()))

    def wait_until_deposed(self, victims):
        others = [x for x in self.cluster.nodes if x not in victims]
        wait_until("other leaders", lambda: not {x.id for x in victims} & {y for x in others for y in x.leaders()},
                   120, poll=0.2)

    def kill(self, node):
        victims = [node, self.random.choice([x for x in self.cluster.nodes if x is not node])]
        for victim in victims:
            victim.kill()
        self.wait_until_deposed(victims)
        for victim in victims:
            victim.start()

    def wipe(self, node):
        shards = {name for name, x in self.cluster.groups().items() if node.id in x["nodes"]}
        log = Path(f"{node.data}.log")
        node.wipe()
        logged = log.stat().st_size
        node.start()

        def has_recovered():
            voting = set(re.findall(r"group=(\S+) event=votes_again", log.read_bytes()[logged:].decode()))
            moved_away = {name for name, x in self.cluster.groups().items() if node.id not in x["nodes"]}
            return shards <= voting | moved_away
        # The catalog hears of the loss a moment later, so at first it would call the cluster whole.
        wait_until("the node's votes", has_recovered, 300, poll=0.2)

    def cut_off(self, node):
        node.process.send_signal(signal.SIGSTOP)
        self.wait_until_deposed([node])
        node.process.send_signal(signal.SIGCONT)

    def drain(self, node):
        for verb in ("drain", "keep"):
            wait_until(verb, lambda: self.cluster.succeeds(verb, node.id), 300)

    def add(self, _):
        if len(self.cluster.nodes) < NODES_MAX:
            self.cluster.join().start()


def make_backups(cluster, directory, pause, is_over, made):
    """Beside the accidents, which may make some of them fail."""
    for number in range(1_000_000):
        folder = directory / f"backup-{number}"
        if cluster.succeeds("backup-cluster", folder):
            made.append(folder)
            is_over.wait(pause)
        else:
            shutil.rmtree(folder, ignore_errors=True)
        if is_over.is_set() and made:
            return


def total_of_backup(folder, accounts):
    restored = AccountsCluster(folder.with_name(folder.name + "-restored"), OPTIONS)
    try:
        restored.prepare(3).init("--restore", folder)
        total = restored.total(accounts)
        assert restored.actors()["dead_letters"] == 0, restored.tool("dead-letters")
        return total
    finally:
        restored.end()


def run(directory, arguments):
    expected = arguments.accounts * OPENING_CENTS
    cluster = AccountsCluster(directory / "cluster", OPTIONS)
    backups, is_over = [], threading.Event()
    backing_up = threading.Thread(target=make_backups, daemon=True,
                                  args=(cluster, directory, arguments.seconds / arguments.backups, is_over, backups))
    try:
        cluster.prepare(5).init()
        load = Client("accounts_load", cluster)
        wait_until("the shards", lambda: load.ask("total 100") == "0 0", 120)
        assert load.ask(f"open {arguments.accounts} {OPENING_CENTS}") == "0"
        assert load.ask(f"start {arguments.accounts} {arguments.clients}") == "started"
        accidents = Accidents(cluster, arguments.seed)
        backing_up.start()
        accidents.run(arguments.seconds)
        is_over.set()
        backing_up.join(300)
        done, others = map(int, load.ask("stop").split())
        print(f"{done} transfers, {others} refused or unknown, {len(backups)} backups,", dict(accidents.counts),
              flush=True)
        assert done > 0 and backups
        total = cluster.total(arguments.accounts)
        assert total == expected, f"the total is {total}, not {expected}"
        assert cluster.actors()["dead_letters"] == 0, cluster.tool("dead-letters")
    finally:
        cluster.end()
    for folder in backups:
        total = total_of_backup(folder, arguments.accounts)
        assert total == expected, f"the total of {folder.name} is {total}, not {expected}"
    for log in directory.rglob("node-*.log"):
        for report in ("quarantined", "ERROR: AddressSanitizer", "runtime error: "):
            assert report not in log.read_text(errors="replace"), f"{log}: {report}"
    print(f"the total is {expected}, also in each backup")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=1200)
    parser.add_argument("--accounts", type=int, default=100_000)
    parser.add_argument("--clients", type=int, default=20)
    parser.add_argument("--backups", type=int, default=8, help="about so many")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    arguments = parser.parse_args()
    directory = Path(tempfile.mkdtemp(prefix="caucus-transfers-"))
    print(f"seed {arguments.seed}; after a failure the logs stay in {directory}", flush=True)
    run(directory, arguments)
    shutil.rmtree(directory)


if __name__ == "__main__":
    main()
