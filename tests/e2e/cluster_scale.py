#!/usr/bin/env python3
"""Measures how fast five nodes begin groups, and how a drain of one of them delays commands."""
import argparse
import re
import tempfile
import time
from pathlib import Path

from e2e import wait_until
from placed_cluster import PlacedCluster


def answers(record):
    return [x for x in map(str.split, record.read_text().split("\n")[:-1]) if x[1] != "sent"]


def p99_ms(told):
    assert all(outcome.isdigit() for _, outcome, _ in told), "a command has failed"
    return sorted(int(x[2]) for x in told)[len(told) * 99 // 100] / 1000


def measure(cluster, groups):
    nodes = cluster.found(5).nodes
    began = time.monotonic()
    for i, node in enumerate(nodes):
        node.tell(f"begin {i} {groups} {len(nodes)}")
    assert [x.answer() for x in nodes] == ["0"] * len(nodes)
    rate = groups / (time.monotonic() - began)
    kib = int(re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{nodes[0].process.pid}/status").read_text())[1])
    print(f"{groups} groups: {rate:.0f} a second; {kib >> 10} MiB a node", flush=True)
    record = cluster.directory / "record"
    record.touch()
    nodes[0].ask(f"load {groups} 300 1 {record}")
    before = wait_until("commands", lambda: len(told := answers(record)) > 8000 and told, 120, poll=3)
    replicas = cluster.books()["nodes"][-1]["replicas"]
    began = time.monotonic()
    cluster.tool("drain", nodes[-1].id, seconds=1800)
    seconds = time.monotonic() - began
    quiet, draining = p99_ms(before[2000:]), p99_ms(answers(record)[len(before):])
    print(f"{replicas} replicas drained in {seconds:.0f} s, {replicas / seconds:.0f} a second; "
          f"p99 of commands {quiet:.1f} ms before, {draining:.1f} ms meanwhile", flush=True)
    late = cluster.add(f"--join-at={nodes[0].address}").start()  # It has to read the whole directory.
    assert late.ask(f"get tally/{groups - 1} 0") == "1"
    assert rate >= 500 and draining <= 3 * quiet


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--groups", type=int, default=100_000)
    told, node_options = parser.parse_known_args()
    with tempfile.TemporaryDirectory(prefix="caucus-scale-") as directory:
        cluster = PlacedCluster(Path(directory), node_options)
        try:
            measure(cluster, told.groups)
        finally:
            cluster.end()


if __name__ == "__main__":
    main()
