"""What the tests of etcd's snapshots share: a real etcd, its tools, and nodes that begin with a snapshot."""
from __future__ import annotations

import http.client
import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any, Sequence

from e2e import BUILD, QUICK, Node, ProcessTest, free_ports, wait_until

STORE = BUILD / "bin" / "caucus-kv"
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("ETCD")}


def run(*words: object, **options: Any) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=300,
                          env=ENVIRONMENT, check=False, **options)


class Server:
    """The client addresses of etcd or caucus-kv. `call` uses the JSON gateway, and `etcdctl` uses gRPC."""

    def __init__(self, client: str, grpc: str) -> None:
        self.client = client
        self.grpc = grpc
        self.token = ""

    def post(self, path: str, body: dict[str, Any]) -> http.client.HTTPResponse:
        link = http.client.HTTPConnection(self.client, timeout=120)
        headers = {"Connection": "close"} | ({"Authorization": self.token} if self.token else {})
        link.request("POST", "/v3/" + path, json.dumps(body), headers)
        return link.getresponse()

    def try_call(self, path: str, **body: Any) -> Any:
        with self.post(path, body) as response:
            return json.load(response)

    def call(self, path: str, **body: Any) -> Any:
        answer = self.try_call(path, **body)
        assert "code" not in answer, f"{path}: {answer}"
        return answer

    def log_in(self, name: str, password: str) -> None:
        self.token = ""
        self.token = self.call("auth/authenticate", name=name, password=password)["token"]

    def etcdctl(self, *words: object) -> str:
        done = run("etcdctl", "--endpoints", self.grpc, "--dial-timeout=60s", "--command-timeout=280s", *words)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def wait_until_healthy(self, seconds: float = 60) -> None:
        def is_healthy() -> bool:
            link = http.client.HTTPConnection(self.client, timeout=30)
            try:
                link.request("GET", "/health")
                return link.getresponse().status == 200
            except OSError:
                return False
            finally:
                link.close()
        wait_until(f"{self.client} to be healthy", is_healthy, seconds, poll=0.05)


class StoreNode(Node):
    """A node that can be started with `restore`."""

    snapshot: Path | None = None

    def command(self, extra: Sequence[str] = ()) -> list[str]:
        words: list[str] = super().command(extra)
        at = words.index("serve")
        return words[:at] + ["restore", str(self.snapshot)] + words[at + 1:] if self.snapshot else words

    def serve(self, snapshot: Path | None = None, extra: Sequence[str] = ()) -> Server:
        self.snapshot = snapshot
        self.start(extra, seconds=300)
        return Server(self.client, self.options[self.options.index("--grpc") + 1])


class SnapshotTest(ProcessTest):
    def setUp(self) -> None:
        if not shutil.which("etcd") or not shutil.which("etcdctl"):
            self.skipTest("there is no etcd or no etcdctl (Debian: etcd-server, etcd-client)")
        super().setUp()
        self.etcds: list[subprocess.Popen[bytes]] = []
        self.nodes: list[StoreNode] = []

    def tearDown(self) -> None:
        self.stop_etcd()
        for node in self.nodes:
            if node.is_running():
                node.kill()
        super().tearDown()

    def stop_etcd(self) -> None:
        for process in self.etcds:
            process.terminate()
            process.wait()

    def etcdutl(self, *words: object) -> str:
        """etcd 3.4 has these commands in etcdctl."""
        done = run(shutil.which("etcdutl") or "etcdctl", "snapshot", *words)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def start_etcd(self, snapshot: Path | None = None, options: Sequence[str] = ()) -> Server:
        """The first one has its data in the folder etcd-0."""
        client, peer = (f"127.0.0.1:{port}" for port in free_ports(2))
        data = self.directory / f"etcd-{len(self.etcds)}"
        member = ["--name=one", f"--data-dir={data}", f"--initial-cluster=one=http://{peer}",
                  f"--initial-advertise-peer-urls=http://{peer}"]
        if snapshot:
            self.etcdutl("restore", snapshot, *member)
        with open(data.with_suffix(".log"), "wb") as log:
            self.etcds.append(subprocess.Popen(
                ["etcd", *member, f"--listen-peer-urls=http://{peer}", f"--listen-client-urls=http://{client}",
                 f"--advertise-client-urls=http://{client}", "--bcrypt-cost=4", "--heartbeat-interval=20",
                 "--election-timeout=200", *options], stdout=log, stderr=log, env=ENVIRONMENT))
        server = Server(client, client)
        server.wait_until_healthy()
        return server

    def make_nodes(self, count: int = 1) -> list[StoreNode]:
        """The nodes of a new cluster, which aren't started yet."""
        folder = self.directory / f"cluster-{len(self.nodes)}"
        folder.mkdir()
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(free_ports(count)))
        for i in range(1, count + 1):
            client, grpc = (f"127.0.0.1:{port}" for port in free_ports(2))
            self.nodes.append(StoreNode(STORE, i, members, client, folder / f"node-{i}", [*QUICK, "--grpc", grpc]))
        return self.nodes[-count:]

    def save(self, server: Server, *options: str) -> Path:
        path = self.directory / f"{len(list(self.directory.glob('*.snapshot')))}.snapshot"
        server.etcdctl(*options, "snapshot", "save", path)
        return path
