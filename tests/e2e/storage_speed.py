#!/usr/bin/env python3
"""Measures three nodes at two sizes, and reads behind erased keys. Needs wrk and a release build."""
import argparse
import math
import os
import re
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from data_speed import ROUNDS, MeasuredCluster
from document_case import disk_bytes
from e2e import BUILD, wait_until
from operator_case import status_of

STATE_BYTES = 100_000
SMALL_ACTORS = 100_000


def bytes_besides_log(node):
    return disk_bytes(node) - disk_bytes(node, "wal-*")


def written_bytes(cluster):
    return sum(int(re.search(r"\bwrite_bytes: (\d+)", Path(f"/proc/{x.process.pid}/io").read_text())[1])
               for x in cluster.nodes)


def await_rest(cluster):
    """Routine snapshots come ten seconds apart."""
    totals = [-math.inf]

    def has_rested():
        totals.append(written_bytes(cluster))
        return totals[-1] - totals[-2] < 10_000_000
    wait_until("the disks", has_rested, 3600, poll=20)


def call_each(cluster, numbers, message, body):
    with ThreadPoolExecutor(16) as pool:
        for _ in pool.map(lambda x: cluster.call(f"document/{x}/{message}", body), numbers):
            pass


def restart_seconds(cluster):
    node = cluster.nodes[0]
    node.kill()
    began = time.monotonic()
    node.launch()
    wait_until("the node", lambda: status_of(node, "/readyz") == 200, 600, poll=0.01)
    seconds = time.monotonic() - began
    wait_until("the cluster", cluster.is_repaired, 600, poll=0.2)
    return seconds


def bytes_per_command(cluster, count, seconds=40):
    """The small actors lie among the large ones."""
    def load(duration):
        path = f'"/v1/actors/document/" .. n % {count} .. "-" .. n .. "/view"'
        return cluster.measure(f'"POST", {path}, nil, [[{{"times":1}}]]', SMALL_ACTORS, 64, duration)[0] * duration
    load(seconds // 2)
    await_rest(cluster)
    before = written_bytes(cluster)
    commands = load(seconds)
    await_rest(cluster)
    return (written_bytes(cluster) - before) / commands / len(cluster.nodes)


def measure(cluster, state_bytes):
    count = state_bytes // STATE_BYTES
    began = time.monotonic()
    call_each(cluster, range(count), "write", {"bytes": STATE_BYTES})
    figures = {"seconds to fill": time.monotonic() - began}
    await_rest(cluster)
    figures["disk / states"] = max(map(bytes_besides_log, cluster.nodes)) / state_bytes
    figures["MB of log"] = max(disk_bytes(x, "wal-*") for x in cluster.nodes) / 1e6
    figures["peak MiB"] = cluster.peak_mib()
    figures["seconds to restart"] = statistics.median(restart_seconds(cluster) for _ in range(ROUNDS))
    figures["bytes for a command"] = bytes_per_command(cluster, count)
    began = time.monotonic()
    call_each(cluster, (x for x in range(count) if x % 10 != 0), "remove", {})
    await_rest(cluster)
    figures["seconds to erase and come to rest"] = time.monotonic() - began
    figures["disk / states after that"] = max(map(bytes_besides_log, cluster.nodes)) / (state_bytes / 10)
    return figures


def sizes(megabytes):
    first = None
    for size in megabytes:
        with three_nodes() as cluster:
            figures = measure(cluster, size * 1_000_000)
        first = first or figures
        for name, value in figures.items():
            print(f"{size} MB: {name}: {value:.2f} ({value / first[name]:.2f} of the first)", flush=True)


def latencies_behind(cluster, erased):
    """A thousand names and elements are left. They sort after the erased ones."""
    def lines():
        state = '{"folder":0,"views":0,"text":"","readings":[]}'
        yield from (f'{{"name":"{x:07}","state":{state}}}\n' for x in range(erased + 1000))
        yield from (f'{{"name":"queue","collection":"notes","key":"{x}","value":""}}\n' for x in range(erased + 1000))
        yield f'{{"name":"queue","state":{state}}}\n'
    cluster.load("document", lines())
    for first in range(0, erased, 10_000):
        cluster.call("document/queue/drop", {"first": first, "count": 10_000})
    removed, seconds, callers = 0, 10, 64
    while erased and removed < erased + 10 * callers:  # Each run repeats the end of the one before.
        number = f"(function() i = (i or {removed}) + 1 return i % {erased} end)()"
        request = f'"POST", string.format("/v1/actors/document/%07d/remove", {number}), nil, "{{}}"'
        removed += int(0.9 * seconds * cluster.measure(request, 1, callers, seconds, timeout=60)[0])
    paths = {"a page of names": "/v1/kinds/document/actors?limit=100", "a search": "/v1/search/document/folder?equal=0",
             "first(10)": "/v1/actors/document/queue/oldest"}
    return {name: statistics.median(cluster.measure(f'"GET", "{x}"', 1, 1)[1] for _ in range(ROUNDS))
            for name, x in paths.items()}


def erasures():
    figures = []
    for erased in 0, 1_000_000:
        with three_nodes() as cluster:
            figures.append(latencies_behind(cluster, erased))
    for name, few in figures[0].items():
        print(f"{name}: {few:.0f} µs; behind a million erased keys {figures[1][name] / few:.2f} times that")


@contextmanager
def three_nodes():
    os.environ["SHARDS"] = "32"
    with (tempfile.TemporaryDirectory(prefix="caucus-storage-") as folder,
          MeasuredCluster(Path(folder), program=BUILD / "bin/document_node") as cluster):
        yield cluster.prepare(3).init()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=["sizes", "erasures"])
    parser.add_argument("megabytes", type=int, nargs="*", default=[1000, 10_000], help="of states on each node")
    options = parser.parse_args()
    if options.part == "sizes":
        sizes(options.megabytes)
    else:
        erasures()


if __name__ == "__main__":
    main()
