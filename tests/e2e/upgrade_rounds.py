#!/usr/bin/env python3
"""A cluster of release 0.3.0 is upgraded node by node under load, and back, in every order.

usage: upgrade_rounds.py PROGRAM [OLD_PROGRAM] [--rounds 6] [--seed N]

Each round restarts the nodes with the new release in a random order, then with the old one in
another. At least one new node holds the feature level. The last round ends with all nodes new, and
none holds it. What was acknowledged is counted as in kill_rounds.py. Then disks are lost. Without
OLD_PROGRAM, scripts/build_last_release builds it.
"""
import argparse
import random
import shutil
import subprocess
import time
from pathlib import Path

from e2e import QUICK
from kill_rounds import Load, check_end, judge
from counter_cluster import Cluster, wait_until

BUILD_OLD = Path(__file__).resolve().parents[2] / "scripts" / "build_last_release"


def restart(cluster, load, node, program, options, kills):
    node.kill() if kills else node.stop()
    node.program = program
    begin = load.counts()[0]
    node.start(options)
    wait_until(f"acknowledgements after the restart of node {node.id}",
               lambda: load.counts()[0] > begin + 20, 60)
    cluster.wait_for_leader_of_all()


class MixedCluster(Cluster):
    def wait_for_leader_of_all(self):
        """The next restart must not take the majority away."""
        def all_follow():
            told = self.statuses()
            return all(told) and len({(x["term"], x["leader"]) for x in told}) == 1 and told[0]["leader"] != 0
        wait_until("all nodes to follow one leader", all_follow, 60)


def wipe(nodes):
    for node in nodes:
        node.kill()
        shutil.rmtree(node.directory)
        node.log.unlink()
    for node in nodes:
        node.start()
    for node in nodes:
        node.logged("event=directory_replaced")


def check_lost_disks(cluster, count):
    """One empty node is healed. Two don't begin the group again beside the third."""
    first, second, third = cluster.nodes
    wipe([first])
    first.logged("event=votes_again", 60)
    wrong = [f"node {x['id']} has the count {x['count']} after the loss of a disk"
             for x in cluster.wait_for_equal_replicas() if x["count"] != count]
    wipe([second, third])
    if cluster.command("add", 1, "--timeout", 5000).returncode == 0:
        wrong.append("a command was acknowledged after the loss of two disks")
    if cluster.status_of(first)["count"] != count:
        wrong.append("the survivor has lost its count")
    return wrong


def run(arguments, rng, directory):
    old, new = arguments.old_program, arguments.program
    with MixedCluster(old, directory, 3, QUICK) as cluster:
        cluster.start()
        load = Load(cluster, 4, 8, 20000)
        for number in range(1, arguments.rounds + 1):
            is_last = number == arguments.rounds
            there = rng.sample(cluster.nodes, 3)
            back = [] if is_last else rng.sample(cluster.nodes, 3)
            # Unless a node is pinned to level 14, the level rises, and the old release can't read the new data.
            pinned = [] if is_last else rng.sample(cluster.nodes, rng.randint(1, 3))
            for node in there:
                options = ["--feature-level", "14"] if node in pinned else []
                restart(cluster, load, node, new, options, rng.random() < 0.5)
            for node in back:
                restart(cluster, load, node, old, [], rng.random() < 0.5)
            print(f"round {number:2}  new {[x.id for x in there]}  back {[x.id for x in back]}  "
                  f"acknowledged {load.counts()[0]}", flush=True)
        for node in cluster.nodes:
            wait_until(f"node {node.id} to use the newest level",
                       lambda node=node: "event=feature_level level=15" in node.log.read_text(errors="replace"), 20)
        cluster.wait_for_directory(Path(new).with_name("caucus"), 20)
        load.end()
        wrong, count = check_end(cluster, load)
        wrong += check_lost_disks(cluster, count)
        if any(load.counts()[1:]):
            wrong.append(f"commands have failed: {load.counts()}")
        for problem in wrong:
            print(f"WRONG: {problem}")
    return wrong


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("program")
    parser.add_argument("old_program", nargs="?")
    parser.add_argument("--rounds", type=int, default=6)
    parser.add_argument("--seed", type=int, default=int(time.time()))
    arguments = parser.parse_args()
    if arguments.old_program is None:
        built = subprocess.run([BUILD_OLD, "caucus-counter"], stdout=subprocess.PIPE, text=True, check=False)
        if built.returncode != 0:
            return built.returncode
        arguments.old_program = built.stdout.strip()
    print(f"upgrade_rounds: seed {arguments.seed}, {arguments.rounds} rounds", flush=True)
    rng = random.Random(arguments.seed)
    return judge("upgrade_rounds", arguments.seed, lambda directory: run(arguments, rng, directory))


if __name__ == "__main__":
    raise SystemExit(main())
