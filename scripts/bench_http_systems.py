"""The systems that scripts/bench_http.py measures. Each starts with an empty directory, which is removed afterwards."""
from __future__ import annotations

import contextlib
import os
import platform
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Iterator

from accounts_nodes import AccountsNodes, request
from bench_kv import Caucus, ClientPorts, takes_values
from counter_cluster import free_ports, wait_until
from wrk_load import System

RESTATE_SERVER = "@restatedev/restate-server-linux-" + ("arm64" if platform.machine() == "aarch64" else "x64")
RESTATE_PACKAGES = [f"{RESTATE_SERVER}@1.8.1", "@restatedev/restate-sdk@1.17.2"]


@contextlib.contextmanager
def run_accounts(programs: Path, data: Path) -> Iterator[System]:
    with tempfile.TemporaryDirectory(prefix="accounts-", dir=data) as directory:
        # The systems beside it don't encrypt either.
        nodes = AccountsNodes(programs / "example-accounts", Path(directory), free_ports(3), ["--insecure"])
        try:
            nodes.start()
            yield System(nodes.addresses, nodes.pids, "/v1/actors/account")
        finally:
            nodes.end()


@contextlib.contextmanager
def run_store(programs: Path, data: Path) -> Iterator[System]:
    with tempfile.TemporaryDirectory(prefix="kv-", dir=data) as directory:
        store = Caucus(programs / "caucus-kv", Path(directory), ClientPorts(Path(directory), has_tls=False))
        try:
            wait_until("the store to take values", lambda: all(takes_values(store, x) for x in store.clients), 60)
            yield System(store.clients, store.pids)
        finally:
            store.end()


def install_restate(packages: Path) -> None:
    packages.mkdir(parents=True, exist_ok=True)
    subprocess.run(["npm", "install", "--silent", "--ignore-scripts", "--no-audit", "--no-fund", "--prefix",
                    str(packages), *RESTATE_PACKAGES], check=True)
    shutil.copy(Path(__file__).with_name("bench_http_restate.mjs"), packages)  # Node.js looks for the SDK beside it.


@contextlib.contextmanager
def run_restate(programs: Path, data: Path) -> Iterator[System]:
    """One node without replication, and its service. Both listen on all interfaces and on fixed ports, so this
    needs a network namespace of its own."""
    commands = [["node", str(programs / "bench_http_restate.mjs")],
                [str(programs / "node_modules" / RESTATE_SERVER / "bin/restate-server"), "--log-filter", "warn"]]
    environment = {**os.environ, "RESTATE_LOGGING": "ERROR", "RESTATE_DISABLE_TELEMETRY": "true", "DO_NOT_TRACK": "1"}
    processes: list[subprocess.Popen[bytes]] = []
    with tempfile.TemporaryDirectory(prefix="restate-", dir=data) as directory:
        log_path = Path(directory, "restate.log")

        def succeeds(address: str, path: str, body: str) -> bool:
            if any(process.poll() is not None for process in processes):
                raise RuntimeError("Restate or its service has ended: " + log_path.read_text(errors="replace")[-1000:])
            return request(address, path, body)[0] in (200, 201)
        try:
            with log_path.open("wb") as log:
                for command in commands:
                    processes.append(subprocess.Popen(command, cwd=directory, env=environment, stdout=log, stderr=log))
            wait_until("Restate to register the service",
                       lambda: succeeds("127.0.0.1:9070", "/deployments", '{"uri": "http://127.0.0.1:9080"}'), 120, 0.5)
            for i in range(100):  # Enough names to reach all partitions, which start one by one.
                wait_until("Restate to serve calls",
                           lambda: succeeds("127.0.0.1:8080", f"/account/probe-{i}/deposit", '{"cents": 1}'), 120, 0.5)
            yield System(["127.0.0.1:8080"], [process.pid for process in processes], "/account")
        finally:
            for process in processes:
                process.kill()
                process.wait()
