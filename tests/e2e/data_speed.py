#!/usr/bin/env python3
"""Measures collections, indexes, feeds, exports and imports on three nodes. Needs wrk and a release build."""
import argparse
import os
import re
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from e2e import BUILD, wait_until
from gateway_client import request
from service_cluster import ServiceCluster

ROUNDS = 7
SCRIPT = """wrk.headers["Content-Type"] = "application/json"
function request() local n = math.random(0, %d - 1) return wrk.format(%s) end
function done(_, latency) print("us", latency:percentile(50), latency:percentile(99), latency.max) end"""


class MeasuredCluster(ServiceCluster):
    def load(self, kind, lines):
        """Returns the import's seconds."""
        file = self.directory / "actors.jsonl"
        with file.open("w") as out:
            out.writelines(lines)
        began = time.monotonic()
        self.tool("import", kind, file, seconds=3600)
        return time.monotonic() - began

    def load_counters(self, kind, numbers):
        return self.load(kind, (f'{{"name":"{x}","state":{{"team":{x % 1000},"count":0}}}}\n' for x in numbers))

    def measure(self, lua, count, callers, seconds=1, timeout=2):
        """Returns the rate, and the median, p99 and longest latency."""
        script = self.directory / "load.lua"
        script.write_text(SCRIPT % (count, lua))
        output = subprocess.check_output(["wrk", "-t1", f"-c{callers}", f"-d{seconds}", f"-s{script}",
                                          f"--timeout={timeout}s", f"http://{self.nodes[0].address}"], text=True)
        assert "Non-2xx" not in output and "Socket errors" not in output, output
        return float(re.search(r"Requests/sec:\s*(\S+)", output)[1]), *map(float, output.split()[-3:])

    def add_to(self, kind, count, callers=256, seconds=1):
        return self.measure(f'"POST", "/v1/actors/{kind}/" .. n .. "/add", nil, ""', count, callers, seconds)

    def peak_mib(self):
        return max(int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{x.process.pid}/status").read_text())[1])
                   for x in self.nodes) // 1024


def report(name, ratios):
    low, median, high = statistics.quantiles(ratios)
    print(f"{name}: {median:.2f} (quartiles {low:.2f} and {high:.2f})", flush=True)


def costs(cluster):
    kinds = "plain", "fed", "indexed", "reindexed"
    for kind in kinds:
        cluster.load_counters(kind, range(100_000))
    cluster.tool("configure", "fed", "--feed", "on")
    rounds = [{kind: cluster.add_to(kind, 100_000)[0] for kind in kinds} for _ in range(ROUNDS)]
    for kind in kinds[1:]:
        report(f"rate of {kind} / plain", [x[kind] / x["plain"] for x in rounds])


def transfer(cluster):
    count = 1_000_000
    imported = count / cluster.load_counters("plain", range(count))
    began = time.monotonic()
    cluster.tool("export", "plain")
    print(f"a second: {imported:.0f} imported, {count / (time.monotonic() - began):.0f} exported, "
          f"{cluster.add_to('plain', count, seconds=3)[0]:.0f} commands over HTTP; {cluster.peak_mib()} MiB")
    os.environ["LATE_INDEX"] = "1"
    for node in cluster.nodes:
        node.stop()
        node.start("--caucus.defer-upgrades=true")
        wait_until("the node", cluster.is_repaired, 300, poll=0.2)
    before = statistics.median(cluster.add_to("plain", count, 32)[2] for _ in range(ROUNDS))
    cluster.tool("upgrade", "plain")
    ratios = []
    while request(cluster.nodes[0], "/v1/search/plain/team").status == 503:
        ratios.append(cluster.add_to("plain", count, 32)[2] / before)
    report(f"p99 in the {len(ratios)} s of filling / before", ratios)


def search(cluster):
    cluster.load_counters("plain", range(100_000))
    cluster.load_counters("indexed", range(10_000_000))
    for bound in "equal", "from":
        def latency(kind):
            return cluster.measure(f'"GET", "/v1/search/{kind}/team?{bound}=" .. n', 1000, 1)[1]
        report(f"a page by '{bound}', 10 million / 100,000",
               [latency("indexed") / latency("plain") for _ in range(ROUNDS)])


def collection(cluster):
    def lines(name, count):
        yield from (f'{{"name":"{name}","collection":"stock","key":"{x}","value":0}}\n' for x in range(count))
        yield f'{{"name":"{name}","state":{{"category":"","cents":0}}}}\n'

    def touch(name, callers=1, seconds=1):
        body = """string.format('{"warehouse":"%d","pieces":%d}', n, math.random(1000000))"""
        return cluster.measure(f'"POST", "/v1/actors/product/{name}/count", nil, {body}', name, callers, seconds)
    for size in 1000, 10_000_000:
        cluster.load("product", lines(size, size))
    for callers in 1, 256:
        report(f"time with {callers} callers, 10 million / 1,000",
               [touch(1000, callers)[0] / touch(10_000_000, callers)[0] for _ in range(ROUNDS)])
    began = time.monotonic()
    cluster.call("product/10000000/discontinue", {})
    print(f"erasing: {(time.monotonic() - began) * 1000:.0f} ms; the longest command afterwards: "
          f"{touch(1000, seconds=40)[3] / 1000:.0f} ms; {cluster.peak_mib()} MiB")


def main():
    parts = {"costs": (costs, {}), "transfer": (transfer, {}), "search": (search, {"LATE_INDEX": "1"}),
             "collection": (collection, {"SHARDS": "1"})}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    part, variables = parts[parser.parse_args().part]
    os.environ.update(variables)
    with (tempfile.TemporaryDirectory(prefix="caucus-data-") as folder,
          MeasuredCluster(Path(folder), program=BUILD / "bin/data_node") as cluster):
        part(cluster.prepare(3).init())


if __name__ == "__main__":
    main()
