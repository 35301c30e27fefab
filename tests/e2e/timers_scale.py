#!/usr/bin/env python3
"""Compares a node that has many pending timers with one that has as many actors: memory, and the time of a restart."""
import argparse
import http.client
import json
import re
import statistics
import tempfile
import time
from pathlib import Path

from e2e import BUILD, wait_until
from placed_cluster import PlacedCluster

PER_COMMAND = 1000  # As in faulty_wallet.hpp.
MIB = 1 << 20


class FilledNode:
    def __init__(self, directory, field, memory_bytes):
        self.cluster = PlacedCluster(directory, [f"--caucus.actor-memory-bytes={memory_bytes}"]).prepare(1)
        self.node, self.field = self.cluster.nodes[0], field
        self.node.program = BUILD / "bin/faulty_node"

    def ask(self, path, body=None):
        connection = http.client.HTTPConnection(self.node.address, timeout=120)
        try:
            connection.request("POST" if body else "GET", path, body and json.dumps(body),
                               {"Content-Type": "application/json"})
            response = connection.getresponse()
            return response.status == 200 and (response.read() or True)
        finally:
            connection.close()

    def total(self, field):
        return sum(x[field] for x in json.loads(self.ask("/v1/actor-stats"))["groups"])

    def resident_bytes(self, field):
        return int(re.search(field + r":\s+(\d+)", Path(f"/proc/{self.node.process.pid}/status").read_text())[1]) << 10

    def fill(self, count):
        """Returns by how much the process has grown at its peak."""
        self.cluster.init()
        wait_until("the layouts", (self.node.data / "layouts").exists, 60)
        before = self.resident_bytes("VmRSS")
        for i in range(count // PER_COMMAND):
            wait_until("room", lambda: self.ask(f"/v1/actors/wallet/w{i}/act", [f"make {self.field}", ""]), 120)
        wait_until(self.field, lambda: self.total(self.field) >= count, 120)
        self.cluster.tool("snapshot-kind", "wallet")
        return self.resident_bytes("VmHWM") - before

    def time_restart(self, count):
        self.node.kill()
        began = time.monotonic()
        self.node.start()
        wait_until("an answer", lambda: self.ask("/v1/actors/wallet/w0/cents"), 120)
        seconds = time.monotonic() - began
        assert self.total(self.field) >= count
        return seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=10_000_000)
    parser.add_argument("--memory-mib", type=int, default=256)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        timers, actors = (FilledNode(Path(folder) / x, x, options.memory_mib * MIB) for x in ("timers", "actors"))
        try:
            growth = {x.field: x.fill(options.count) / MIB for x in (timers, actors)}
            rounds = [[x.time_restart(options.count) for x in (timers, actors)] for _ in range(7)]
        finally:
            timers.node.kill()
            actors.node.kill()
    ratio = statistics.median(a / b for a, b in rounds)
    print(json.dumps({"peak_growth_mib": growth, "restart_seconds": rounds, "restart_ratio": ratio}))
    assert growth["timers"] <= options.memory_mib
    assert ratio <= 1.25


if __name__ == "__main__":
    main()
