"""Processes that take etcd's command line: etcd itself, or caucus-kv in its place."""
from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Callable, Sequence

from e2e import BUILD, ProcessTest, wait_until

STORE = str(BUILD / "bin" / "caucus-kv")
# etcd, caucus-kv and etcdctl all take options from variables.
ENVIRONMENT = {name: value for name, value in os.environ.items()
               if not name.startswith("ETCD") and not name.lower().endswith("_proxy")}


def run(*command: str | Path, check: bool = True) -> subprocess.CompletedProcess[str]:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600,
                          env=ENVIRONMENT, check=False)
    if check and done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))} has failed:\n{done.stdout}{done.stderr}")
    return done


def etcd_version() -> str:
    """The major and minor version of the etcd in PATH, such as 3.5."""
    return re.findall(r"etcd Version: (\d+\.\d+)", run("etcd", "--version").stdout)[0]


class Server:
    """A process that can be started again with the same command line."""

    def __init__(self, command: Sequence[str], log: Path) -> None:
        self.command = list(command)
        self.log = log
        self.start()

    def start(self) -> None:
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            cwd=self.log.parent, env=ENVIRONMENT, process_group=0)

    def wait_for(self, what: str, condition: Callable[[], object], seconds: float = 120) -> None:
        """Fails at once if the process ends. `condition` may raise OSError while the port is closed."""
        def holds() -> bool:
            if self.process.poll() is not None:
                raise AssertionError(f"{self.command} has ended with {self.process.returncode}:\n{self.log_tail()}")
            try:
                return bool(condition())
            except OSError:
                return False
        try:
            wait_until(what, holds, seconds, poll=0.1)
        except TimeoutError as error:
            raise AssertionError(f"{error}:\n{self.log_tail()}") from None

    def log_tail(self) -> str:
        return "\n".join(self.log.read_text(errors="replace").splitlines()[-15:])

    def stop(self) -> int:
        self.process.terminate()
        return self.process.wait(timeout=60)

    def end(self) -> None:
        """SIGKILL."""
        self.process.kill()
        self.process.wait()


class ServerTest(ProcessTest):
    def require(self, *programs: str) -> None:
        for program in programs:
            if not shutil.which(program):
                self.skipTest(f"there is no {program}")

    def serve(self, name: str, *command: str) -> Server:
        """Starts a server that ends with the test."""
        server = Server(command, self.directory / f"node-{name}.log")
        self.clusters.append(server)
        return server
