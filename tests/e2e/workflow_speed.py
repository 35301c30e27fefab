#!/usr/bin/env python3
"""Measures workflows on three nodes. Needs a release build, wrk, and for `restate` npm and a network namespace."""
import argparse
import contextlib
import json
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from data_speed import MeasuredCluster, report
from e2e import BUILD

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"
sys.path.insert(0, str(SCRIPTS))
from bench_http_systems import install_restate, run_restate  # noqa: E402

PACKAGES = Path(tempfile.gettempdir(), "caucus-restate-packages")


@contextlib.contextmanager
def run_cluster():
    with (tempfile.TemporaryDirectory(prefix="caucus-workflows-") as folder,
          MeasuredCluster(Path(folder), program=BUILD / "bin/workflow_node") as cluster):
        cluster.prepare(3).init()
        for number in range(100):
            cluster.call(f"payout/{number}/run", {"cents": 1})
        yield cluster


def steps():
    def seconds(name, count):
        began = time.monotonic()
        cluster.call(f"errand/{name}/run", {"deposits": count, "seconds": 0})
        return time.monotonic() - began
    with run_cluster() as cluster:
        times = [(seconds(f"long-{x}", 10_000), seconds(f"short-{x}", 1000)) for x in range(3)]
    report("seconds for 10,000 steps", [long for long, _ in times])
    report("10,000 steps / 1,000", [long / short for long, short in times])


def sleepers():
    with run_cluster() as cluster:
        while (count := cluster.actors()["timers"]) < 1_000_000:
            name = f'"/v1/actors/errand/{count}-" .. n .. "/start"'
            cluster.measure(f""""POST", {name}, nil, '{{"deposits":0,"seconds":86400}}'""", 1 << 30, 256, 5)
        print(f"{count} sleeping workflows; at most {cluster.peak_mib()} MiB resident; {cluster.actors()['kinds']}")


def payouts_per_second(url):
    point = json.loads(subprocess.check_output(
        ["node", SCRIPTS / "bench_http_callers.mjs", f"http://{url}/payout", "256", "1e15", "3", "8", "run"]))
    print(url, point, flush=True)
    assert point["failed"] == 0
    return point["rate"]


def rate():
    with run_cluster() as cluster:
        return payouts_per_second(f"{cluster.nodes[0].address}/v1/actors")


def rate_of_restate():
    with run_restate(PACKAGES, PACKAGES) as system:
        return payouts_per_second(system.addresses[0])


def restate():
    """Restate listens on all interfaces, so both sides run in a network namespace with loopback alone."""
    install_restate(PACKAGES)
    rounds = "from workflow_speed import *; report('Caucus / Restate', [rate() / rate_of_restate() for _ in range(3)])"
    subprocess.run(["unshare", "--net", "--map-root-user", "sh", "-c", 'ip link set lo up && exec "$@"', "sh",
                    sys.executable, "-B", "-c", rounds], cwd=Path(__file__).parent, check=True)


if __name__ == "__main__":
    parts = {x.__name__: x for x in (steps, sleepers, rate, restate)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parts[parser.parse_args().part]()
