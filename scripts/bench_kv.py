#!/usr/bin/env python3
"""Puts values into caucus-kv and etcd in turns, through the same API, three nodes each, and prints medians and
ratios. What scripts/bench kv does once the programs are there. Standard library only."""
from __future__ import annotations

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent))
from counter_cluster import free_ports, wait_until  # noqa: E402
from grpc_load import put_over_grpc  # noqa: E402
from store_cluster import LOOPBACK, StoreCluster, ask, b64  # noqa: E402

TICKS = os.sysconf("SC_CLK_TCK")


def cpu_seconds(pids: list[int]) -> float:
    """What the processes have used so far."""
    used = 0
    for pid in pids:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        used += int(fields[11]) + int(fields[12])
    return used / TICKS


class Etcd:
    """Three nodes of Debian's etcd."""

    def __init__(self, directory: Path) -> None:
        ports = free_ports(6)
        peers = [f"http://{LOOPBACK}:{port}" for port in ports[:3]]
        self.clients = [f"{LOOPBACK}:{port}" for port in ports[3:]]
        self.grpc = self.clients
        cluster = ",".join(f"n{i}={peer}" for i, peer in enumerate(peers))
        self.processes = [
            subprocess.Popen(["etcd", "--name", f"n{i}", "--data-dir", str(directory / f"etcd-{i}"),
                              "--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
                              "--listen-client-urls", f"http://{client}", "--advertise-client-urls", f"http://{client}",
                              "--initial-cluster", cluster], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            for i, client in enumerate(self.clients)]
        self.pids = [process.pid for process in self.processes]

    def end(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait()


class Caucus:
    def __init__(self, program: Path, directory: Path, has_grpc: bool) -> None:
        self.cluster = StoreCluster(program, directory, 3)
        if has_grpc:
            self.cluster.serve_grpc()
        self.grpc = self.cluster.grpc
        self.cluster.start()
        self.clients = [node.client for node in self.cluster.nodes]
        self.pids = [node.process.pid for node in self.cluster.nodes]

    def end(self) -> None:
        self.cluster.end()


def takes_values(client: str) -> bool:
    try:
        return ask(client, "POST", "/v3/kv/put", {"key": b64("a")}).status == 200
    except OSError:
        return False


def measure(system: Etcd | Caucus, load: Path, connections: int, seconds: int) -> dict[str, Any]:
    nodes = [word for client in system.clients for word in ("--node", client)]
    before = cpu_seconds(system.pids)
    done = subprocess.run([str(load), *nodes, "--connections", str(connections), "--seconds", str(seconds)],
                          capture_output=True, text=True, check=True)
    found: dict[str, Any] = json.loads(done.stdout)
    # The load lasts a second longer than what is counted.
    puts = found["rate"] * (seconds + 1)
    found["cpu_us"] = 1e6 * (cpu_seconds(system.pids) - before) / puts
    return found


def revision_of(system: Etcd | Caucus) -> int:
    return int(ask(system.clients[0], "POST", "/v3/kv/range", {"key": b64("a")}).json()["header"]["revision"])


def measure_grpc(system: Etcd | Caucus, connections: int, seconds: int) -> dict[str, Any]:
    first, before = revision_of(system), cpu_seconds(system.pids)
    found = put_over_grpc(system.grpc, connections, seconds)
    used, puts = cpu_seconds(system.pids) - before, revision_of(system) - first
    if puts < found["rate"] * seconds:  # To h2load, a refusal of gRPC is an answer.
        raise RuntimeError(f"only {puts} puts were stored")
    return {**found, "cpu_us": 1e6 * used / puts}


def report(points: dict[tuple[str, int], list[dict[str, Any]]], connections: list[int]) -> None:
    print(f"{'clients':>7}  {'':8}{'puts/s':>9}{'p50 us':>9}{'p99 us':>9}{'CPU us':>9}")
    for count in connections:
        medians = {}
        for system in ("caucus", "etcd"):
            found = points[(system, count)]
            medians[system] = [statistics.median(x[key] for x in found)
                               for key in ("rate", "p50_us", "p99_us", "cpu_us")]
            print(f"{count:7}  {system:8}" + "".join(f"{x:9.0f}" for x in medians[system]))
        print(f"{'':7}  {'ratio':8}" + "".join(f"{a / b:9.2f}" for a, b in zip(medians["caucus"], medians["etcd"])))


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench kv", description=__doc__)
    parser.add_argument("--programs", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--data", type=Path, default=Path("/var/tmp/caucus-bench"), help="a directory on a real disk")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--clients", default="1,64,256")
    parser.add_argument("--grpc", action="store_true", help="instead of HTTP")
    options = parser.parse_args()
    connections = [int(x) for x in options.clients.split(",")]
    points: dict[tuple[str, int], list[dict[str, Any]]] = {}
    for at in range(options.rounds):
        for name in ("caucus", "etcd"):
            directory = options.data / f"kv-{name}"
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir(parents=True)
            system: Etcd | Caucus = (Etcd(directory) if name == "etcd"
                                     else Caucus(options.programs / "caucus-kv", directory, options.grpc))
            try:
                for client in system.clients:
                    wait_until(f"{name} to take values", lambda: takes_values(client), 60)
                for count in connections:
                    found = (measure_grpc(system, count, options.seconds) if options.grpc
                             else measure(system, options.programs / "caucus-bench-http", count, options.seconds))
                    points.setdefault((name, count), []).append(found)
                    print(f"bench: round {at + 1} of {options.rounds}: {name} {json.dumps(found)}", flush=True)
            finally:
                system.end()
                shutil.rmtree(directory, ignore_errors=True)
    report(points, connections)


if __name__ == "__main__":
    main()
