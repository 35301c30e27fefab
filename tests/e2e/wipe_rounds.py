#!/usr/bin/env python3
"""Rounds of lost disks under load: a node begins again with nothing, and votes again by itself.

usage: wipe_rounds.py PROGRAM [--rounds 100] [--nodes 3] [--seed N]

Each round kills a random node, deletes its directory and starts it with the same command line. What
was acknowledged is counted as in kill_rounds.py. Prints one line a round; exit status 0 if all held.
"""
import argparse
import random
import shutil
import time

from e2e import JUDGES_SPEED, QUICK
from kill_rounds import Load, check_end, judge
from counter_cluster import Cluster, wait_until


def play_round(rng, number, cluster, load):
    leader = cluster.leader()
    begin = load.counts()[0]
    wait_until(f"an acknowledgement in round {number}", lambda: load.counts()[0] > begin, 60)
    victim = rng.choice(cluster.nodes)
    victim.kill()
    shutil.rmtree(victim.directory)
    said = len(victim.log.read_text(errors="replace"))
    began = time.monotonic()
    victim.start()

    def votes():
        return ("event=votes_again" in victim.log.read_text(errors="replace")[said:]
                and cluster.members().get(victim.id) == "voter")
    wait_until(f"node {victim.id} to vote again", votes, 30 if JUDGES_SPEED else 120)
    took = time.monotonic() - began
    print(f"round {number:3}  wiped {victim.id}{'L' if victim is leader else ' '}  "
          f"votes again after {took:4.1f} s  acknowledged {load.counts()[0] - begin:6}", flush=True)
    return took


def run(arguments, rng, directory):
    with Cluster(arguments.program, directory, arguments.nodes, QUICK) as cluster:
        cluster.start()
        load = Load(cluster, 4, 8, 20000)
        times = sorted(play_round(rng, i + 1, cluster, load) for i in range(arguments.rounds))
        load.end()
        wrong, count = check_end(cluster, load)
        for problem in wrong:
            print(f"WRONG: {problem}")
        print(f"summary: {arguments.rounds} rounds, count {count}, votes again after "
              f"{times[len(times) // 2]:.1f} s (median), {times[-1]:.1f} s at most")
    return wrong


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("program")
    parser.add_argument("--rounds", type=int, default=100)
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--seed", type=int, default=int(time.time()))
    arguments = parser.parse_args()
    print(f"wipe_rounds: seed {arguments.seed}, {arguments.rounds} rounds, {arguments.nodes} nodes", flush=True)
    rng = random.Random(arguments.seed)
    return judge("wipe_rounds", arguments.seed, lambda directory: run(arguments, rng, directory))


if __name__ == "__main__":
    raise SystemExit(main())
