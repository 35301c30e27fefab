#!/usr/bin/env python3
"""Measures how a cluster under load evens out: it grows from three to six nodes, and then restarts node by node."""
import argparse
import json
import re
import tempfile
import time
from pathlib import Path

from cluster_scale import answers, p99_ms
from e2e import wait_until
from placed_cluster import PlacedCluster


def balance(cluster):
    return json.loads(cluster.tool("balance", "--json"))


def deviation(state, field):
    counts = [x[field] for x in state["nodes"]]
    return max(abs(x * len(counts) / max(sum(counts), 1) - 1) for x in counts)


def wait_until_even(cluster, groups):
    def is_even():
        state = balance(cluster)
        return (state["moving"] + state["move_count"] + state["transfer_count"] == 0
                and sum(x["leaders"] for x in state["nodes"]) == groups and state)
    return wait_until("an even cluster", is_even, 900, poll=1)


def planned(cluster, what):
    logs = "".join(x.read_text() for x in cluster.directory.glob("*.log"))
    return sum(map(int, re.findall(rf"event=balancing {what}=(\d+)", logs)))


def grow(cluster, groups):
    record = cluster.directory / "record"
    record.touch()
    cluster.nodes[0].ask(f"load {groups} 300 1 {record}")
    before = wait_until("commands", lambda: len(told := answers(record)) > 8000 and told, 120, poll=3)
    began = time.monotonic()
    for _ in range(3):
        cluster.add(f"--join-at={cluster.nodes[0].address}").start()
    cluster.wait_until_active(6)
    state = wait_until_even(cluster, groups)
    seconds = time.monotonic() - began
    quiet, moving = p99_ms(before[2000:]), p99_ms(answers(record)[len(before):])
    moves = planned(cluster, "replicas") / (1.5 * groups)
    print(f"even after {seconds:.0f} s with {moves:.2f} times the fewest moves; replicas within "
          f"{deviation(state, 'replicas'):.1%} of the mean, leaders within {deviation(state, 'leaders'):.1%}; "
          f"p99 {quiet:.1f} ms before, {moving:.1f} ms meanwhile, {moving / quiet:.2f} times", flush=True)
    spread = max(deviation(state, "replicas"), deviation(state, "leaders"))
    return spread <= 0.1 and moves <= 1.2 and moving <= 3 * quiet


def restart(cluster, groups):
    for node in cluster.nodes:
        cluster.tool("may-i-stop", node.id, "--wait")
        node.stop()
        node.start()
    began = time.monotonic()
    state = wait_until_even(cluster, groups)
    seconds = time.monotonic() - began
    print(f"{seconds:.0f} s after the last restart, leaders are within {deviation(state, 'leaders'):.1%}", flush=True)
    return seconds <= 30 and deviation(state, "leaders") <= 0.1


def rest(cluster, seconds):
    steps = planned(cluster, "(?:replicas|leaders)")
    end = time.monotonic() + seconds
    wait_until("a step, or the end of the rest",
               lambda: time.monotonic() > end or planned(cluster, "(?:replicas|leaders)") > steps, seconds + 60, poll=5)
    more = planned(cluster, "(?:replicas|leaders)") - steps
    print(f"{more} steps in the next {seconds} s", flush=True)
    return more == 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--groups", type=int, default=1000)
    parser.add_argument("--rest", type=int, default=600, help="seconds in which nothing may move")
    told, node_options = parser.parse_known_args()
    with tempfile.TemporaryDirectory(prefix="caucus-balance-") as directory:
        cluster = PlacedCluster(Path(directory), node_options)
        try:
            assert cluster.found(3).nodes[0].ask(f"begin 0 {told.groups} 1") == "0"
            assert all([grow(cluster, told.groups), restart(cluster, told.groups), rest(cluster, told.rest)])
        finally:
            cluster.end()


if __name__ == "__main__":
    main()
