#!/usr/bin/env python3
"""Puts values into caucus-kv and etcd in turns, through the same API, three nodes each, and prints medians and
ratios. Over gRPC it also measures linearizable reads. What scripts/bench kv does once the programs are there.
Standard library only."""
from __future__ import annotations

import argparse
import http.client
import json
import shutil
import ssl
import statistics
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent))
from counter_cluster import free_ports, wait_until  # noqa: E402
from grpc_load import put_over_grpc, read_over_grpc  # noqa: E402
from store_cluster import LOOPBACK, Answer, StoreCluster, b64  # noqa: E402
from wrk_load import System, cpu_seconds, run_wrk  # noqa: E402

KEYS = 10_000
VALUE_BYTES = 256


class ClientPorts:
    """How the client ports of a system are set up and reached. With TLS, it makes a certificate in the directory."""

    def __init__(self, directory: Path, has_tls: bool) -> None:
        self.scheme = "https" if has_tls else "http"
        self.options: list[str] = []  # The same for both systems.
        self.context: ssl.SSLContext | None = None
        if has_tls:
            certificate, key = str(directory / "server.pem"), str(directory / "server-key.pem")
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                            "-subj", "/CN=bench", "-addext", f"subjectAltName=IP:{LOOPBACK}", "-days", "1",
                            "-keyout", key, "-out", certificate], capture_output=True, check=True)
            self.options = ["--cert-file", certificate, "--key-file", key]
            self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            self.context.load_verify_locations(certificate)

    def url(self, address: str) -> str:
        return f"{self.scheme}://{address}"

    def post(self, address: str, path: str, body: dict[str, str]) -> Answer:
        link = (http.client.HTTPSConnection(address, timeout=15, context=self.context) if self.context
                else http.client.HTTPConnection(address, timeout=15))
        try:
            link.request("POST", path, json.dumps(body))
            return Answer(link.getresponse())
        finally:
            link.close()


class Etcd:
    """Three nodes of Debian's etcd."""

    def __init__(self, directory: Path, client_ports: ClientPorts) -> None:
        self.ports = client_ports
        ports = free_ports(6)
        peers = [f"http://{LOOPBACK}:{port}" for port in ports[:3]]
        self.clients = [f"{LOOPBACK}:{port}" for port in ports[3:]]
        cluster = ",".join(f"n{i}={peer}" for i, peer in enumerate(peers))
        self.processes = [
            subprocess.Popen(["etcd", "--name", f"n{i}", "--data-dir", str(directory / f"etcd-{i}"),
                              "--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
                              "--listen-client-urls", self.ports.url(client),
                              "--advertise-client-urls", self.ports.url(client), *self.ports.options,
                              "--initial-cluster", cluster], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            for i, client in enumerate(self.clients)]
        self.pids = [process.pid for process in self.processes]

    def end(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait()


class Caucus:
    def __init__(self, program: Path, directory: Path, client_ports: ClientPorts) -> None:
        self.ports = client_ports
        # The peers of etcd don't encrypt either.
        self.cluster = StoreCluster(program, directory, 3, ["--insecure", *client_ports.options])
        self.cluster.start()
        self.clients = [node.client for node in self.cluster.nodes]
        self.pids = [node.process.pid for node in self.cluster.nodes if node.process]

    def end(self) -> None:
        self.cluster.end()


def takes_values(system: Etcd | Caucus, client: str) -> bool:
    try:
        return system.ports.post(client, "/v3/kv/put", {"key": b64("a")}).status == 200
    except OSError:
        return False


def measure_http_puts(system: Etcd | Caucus, connections: int, seconds: int) -> dict[str, Any]:
    nodes = System(system.clients, system.pids)
    run_wrk(nodes, connections, 1, KEYS, VALUE_BYTES)  # Warms up.
    found = run_wrk(nodes, connections, seconds, KEYS, VALUE_BYTES)
    if found["failed"]:
        raise RuntimeError(f"{found['failed']} puts have failed")
    return found


def revision_of(system: Etcd | Caucus) -> int:
    return int(system.ports.post(system.clients[0], "/v3/kv/range", {"key": b64("a")}).json()["header"]["revision"])


def measure_grpc_puts(system: Etcd | Caucus, connections: int, seconds: int) -> dict[str, Any]:
    first, before = revision_of(system), cpu_seconds(system.pids)
    found = put_over_grpc([system.ports.url(x) for x in system.clients], connections, seconds)
    used, puts = cpu_seconds(system.pids) - before, revision_of(system) - first
    if puts < found["rate"] * seconds:  # To h2load, a refusal of gRPC is an answer.
        raise RuntimeError(f"only {puts} puts were stored")
    return {**found, "cpu_us": 1e6 * used / puts}


def measure_grpc_reads(system: Etcd | Caucus, connections: int, seconds: int) -> dict[str, Any]:
    before = cpu_seconds(system.pids)
    found = read_over_grpc([system.ports.url(x) for x in system.clients], connections, seconds)
    # The load lasts a second longer than what is counted.
    return {**found, "cpu_us": 1e6 * (cpu_seconds(system.pids) - before) / (found["rate"] * (seconds + 1))}


def measure_all(system: Etcd | Caucus, options: argparse.Namespace, connections: int) -> dict[str, dict[str, Any]]:
    """The results for each kind of request."""
    if not options.grpc and not options.tls:
        return {"puts": measure_http_puts(system, connections, options.seconds)}
    return {"puts": measure_grpc_puts(system, connections, options.seconds),
            "reads": measure_grpc_reads(system, connections, options.seconds)}


def report(kind: str, points: dict[tuple[str, int], list[dict[str, Any]]], connections: list[int]) -> None:
    print(f"{'clients':>7}  {'':8}{kind + '/s':>9}{'p50 us':>9}{'p99 us':>9}{'CPU us':>9}")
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
    parser.add_argument("--tls", action="store_true", help="gRPC with TLS on the client ports")
    options = parser.parse_args()
    connections = [int(x) for x in options.clients.split(",")]
    points: dict[str, dict[tuple[str, int], list[dict[str, Any]]]] = {}
    for at in range(options.rounds):
        for name in ("caucus", "etcd"):
            directory = options.data / f"kv-{name}"
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir(parents=True)
            ports = ClientPorts(directory, options.tls)
            system: Etcd | Caucus = (Etcd(directory, ports) if name == "etcd"
                                     else Caucus(options.programs / "caucus-kv", directory, ports))
            try:
                for client in system.clients:
                    wait_until(f"{name} to take values", lambda: takes_values(system, client), 60)
                for count in connections:
                    for kind, found in measure_all(system, options, count).items():
                        points.setdefault(kind, {}).setdefault((name, count), []).append(found)
                        print(f"bench: round {at + 1} of {options.rounds}: {name} {kind} {json.dumps(found)}",
                              flush=True)
            finally:
                system.end()
                shutil.rmtree(directory, ignore_errors=True)
    for kind, of_kind in points.items():
        report(kind, of_kind, connections)


if __name__ == "__main__":
    main()
