"""PostgreSQL with two standbys, one of which must sync each commit, for scripts/bench_http.py. pgbench calls it
directly with prepared statements, which favours it: a real service would have an HTTP server in between."""
from __future__ import annotations

import contextlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Iterator

from counter_cluster import free_ports, wait_until

SETTINGS = {"listen_addresses": "127.0.0.1", "unix_socket_directories": "", "max_connections": "300",
            "shared_buffers": "512MB", "max_wal_size": "8GB", "ssl": "off"}
STATEMENTS = {"deposit": "UPDATE accounts SET cents = cents + 1 WHERE id = :id RETURNING cents",
              "balance": "SELECT cents FROM accounts WHERE id = :id"}
SERVER_USER = "postgres" if os.geteuid() == 0 else None  # The server refuses to run as root.


class Postgres:
    def __init__(self, directory: Path, names: int) -> None:
        installed = sorted(Path("/usr/lib/postgresql").glob("*/bin/pgbench"))
        if not installed:
            raise RuntimeError("PostgreSQL is missing: install the package postgresql")
        self.programs, self.directory, self.names = installed[-1].parent, directory, names
        self.ports = free_ports(3)

    def run(self, program: str, *arguments: str, text: str = "") -> str:
        environment = {"PGHOST": "127.0.0.1", "PGPORT": str(self.ports[0]), "PGUSER": "postgres", "LC_ALL": "C"}
        done = subprocess.run([self.programs / program, *arguments], cwd=self.directory, env=environment, input=text,
                              user=SERVER_USER, capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(f"{program} has failed: {done.stderr}")
        return done.stdout

    def execute(self, statement: str) -> str:
        return self.run("psql", "--no-psqlrc", "--tuples-only", "--command", statement).strip()

    def start_server(self, port: int, stack: contextlib.ExitStack) -> None:
        settings = " ".join(f"--{name}={value}" for name, value in {**SETTINGS, "port": str(port)}.items())
        self.run("pg_ctl", "start", f"--pgdata={port}", f"--log={port}.log", f"--options={settings}")
        stack.callback(self.run, "pg_ctl", "stop", f"--pgdata={port}", "--mode=immediate")

    def start(self, stack: contextlib.ExitStack) -> None:
        primary, *standbys = self.ports
        self.run("initdb", "--auth=trust", "--username=postgres", f"--pgdata={primary}")
        self.start_server(primary, stack)
        self.execute("CREATE TABLE accounts (id int PRIMARY KEY, cents bigint) WITH (fillfactor = 70)")
        self.execute(f"INSERT INTO accounts SELECT generate_series(1, {self.names}), 0")
        for port in standbys:
            self.run("pg_basebackup", "--checkpoint=fast", "--write-recovery-conf", f"--pgdata={port}")
            self.start_server(port, stack)
        self.execute("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'")
        self.execute("SELECT pg_reload_conf()")
        wait_until("both standbys to be synchronous", lambda: self.execute(
            "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'") == "2", 60, 0.1)

    def measure(self, message: str, callers: int, seconds: int) -> float:
        """Calls a second."""
        report = self.run("pgbench", "--no-vacuum", "--protocol=prepared", "--file=-", f"--client={callers}",
                          f"--time={seconds}", text=f"\\set id random(1, {self.names})\n{STATEMENTS[message]}\n")
        if rates := re.findall(r"^tps = ([\d.]+)", report, re.MULTILINE):
            return float(rates[0])
        if seconds >= 60:
            raise RuntimeError(f"pgbench has reported no rate: {report}")
        return self.measure(message, callers, 2 * seconds)  # Connecting can take all of the time.


@contextlib.contextmanager
def run_postgres(data: Path, names: int) -> Iterator[Postgres]:
    with tempfile.TemporaryDirectory(prefix="postgres-", dir=data) as directory, contextlib.ExitStack() as stack:
        if SERVER_USER:
            shutil.chown(directory, SERVER_USER)
        servers = Postgres(Path(directory), names)
        servers.start(stack)
        yield servers
