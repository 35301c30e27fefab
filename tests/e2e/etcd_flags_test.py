#!/usr/bin/env python3
"""caucus-kv started with etcd's flags, variables and configuration file, and its client commands with TLS and users."""
import http.client
import json
import os
import re
import shutil
import ssl
import subprocess
from pathlib import Path
from typing import Any

from certificates import CertificateTest
from e2e import BUILD, ROOT, free_ports, skips, wait_until
from store_cluster import Answer, ask, b64

STORE = BUILD / "bin" / "caucus-kv"
FLAG = r"--[a-z][a-z0-9-]*"


class StoreTest(CertificateTest):
    def setUp(self) -> None:
        super().setUp()
        self.port, self.peer_port, self.other_port = free_ports(3)
        self.client = f"127.0.0.1:{self.port}"
        self.processes: list[subprocess.Popen[bytes]] = []

    def tearDown(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait()
        super().tearDown()

    def member(self) -> dict[str, str]:
        """The settings of a cluster of one, by the names of etcd's flags."""
        peer, client = f"http://127.0.0.1:{self.peer_port}", f"http://{self.client}"
        return {"name": "a", "listen-peer-urls": peer, "initial-advertise-peer-urls": peer,
                "initial-cluster": f"a={peer}", "listen-client-urls": client, "advertise-client-urls": client}

    def flags(self) -> list[str]:
        return [f"--{name}={value}" for name, value in self.member().items()]

    def spawn(self, log: str, *words: str, program: Path = STORE, **variables: str) -> subprocess.Popen[bytes]:
        with (self.directory / log).open("w") as output:
            self.processes.append(subprocess.Popen([program, *words], cwd=self.directory, stdout=output, stderr=output,
                                                   env={**os.environ, **variables}))
        return self.processes[-1]

    def await_text(self, log: str, pattern: str, process: subprocess.Popen[bytes]) -> str:
        path = self.directory / log
        wait_until(pattern, lambda: process.poll() is not None or re.search(pattern, path.read_text()), 60)
        self.assertRegex(path.read_text(), pattern)
        return path.read_text()

    def start(self, *words: str, program: Path = STORE, **variables: str) -> list[str]:
        """Starts a node, and returns its warnings."""
        self.node = self.spawn("node-1.log", *words, program=program, **variables)
        return re.findall("(?m)^caucus-kv: (.*)", self.await_text("node-1.log", "(?m)^node ", self.node))

    def stop(self) -> None:
        self.node.terminate()
        self.assertEqual(self.node.wait(60), 0)

    def run_command(self, *words: str, program: Path = STORE, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([program, *words], cwd=self.directory, capture_output=True, text=True, timeout=60,
                              env={**os.environ, **variables})

    def assert_fails(self, status: int, text: str, *words: str) -> None:
        done = self.run_command(*words)
        self.assertIn(text, done.stderr)
        self.assertEqual(done.returncode, status, done.stderr)

    def post(self, path: str, body: dict[str, Any]) -> Answer:
        return wait_until(path, lambda: (x := ask(self.client, "POST", path, body)).status != 503 and x, 60)


class Starting(StoreTest):
    def test_flags_variables_and_a_file_start_the_same_member(self) -> None:
        warnings = self.start(*self.flags(), "-snapshot-count", "5", "--snapshot-count=6", "--auto-tls=false")
        self.assertEqual([x.split(":")[0] for x in warnings], ["--snapshot-count is ignored"])
        self.assertEqual(self.post("/v3/kv/put", {"key": b64("k"), "value": b64("v")}).status, 200)
        self.stop()
        self.assertTrue((self.directory / "a.etcd").is_dir())

        variables = {"ETCD_" + name.upper().replace("-", "_"): value for name, value in self.member().items()}
        self.assertEqual(self.start(**variables, ETCD_UNHEARD_OF="1", ETCD_SERVICE_HOST="127.0.0.1"),
                         ["ETCD_UNHEARD_OF is unknown and is ignored"])
        self.assertEqual(self.post("/v3/kv/range", {"key": b64("k")}).json()["kvs"][0]["value"], b64("v"))
        self.stop()

        lines = [f"{name}: {value}\r\n" for name, value in self.member().items()]
        (self.directory / "etcd.yml").write_text("".join(lines) + "unheard-of: 1\r\n", encoding="utf-16")
        self.assertEqual(self.start(ETCD_CONFIG_FILE="etcd.yml"),
                         ["etcd.yml, line 7: unheard-of is unknown and is ignored"])
        self.assertEqual(self.post("/v3/kv/range", {"key": b64("k")}).json()["kvs"][0]["value"], b64("v"))

    def test_addresses_and_limits_take_effect(self) -> None:
        second = f"127.0.0.2:{self.port}"
        self.start(*self.flags(), f"--listen-client-urls=http://localhost:{self.port},http://{second}",
                   f"--listen-metrics-urls=http://127.0.0.1:{self.other_port}", "--max-txn-ops=200",
                   "--max-request-bytes=3670016", "--quota-backend-bytes=123456789")
        puts = [{"request_put": {"key": b64(str(i))}} for i in range(201)]
        self.assertEqual(self.post("/v3/kv/txn", {"success": puts[:200]}).status, 200)
        self.assertIn(b"too many operations", self.post("/v3/kv/txn", {"success": puts}).body)
        self.assertEqual(self.post("/v3/kv/put", {"key": b64("k"), "value": b64(os.urandom(3_669_000))}).status, 200)
        self.assertIn(b"too large", self.post("/v3/kv/put", {"key": b64("k"), "value": b64(bytes(3_671_000))}).body)
        wait_until("the quota", lambda: ask(second, "POST", "/v3/maintenance/status", {}).json()["dbSizeQuota"]
                   == "123456789", 60)
        self.assertEqual(ask(f"127.0.0.1:{self.other_port}", "GET", "/livez").status, 200)
        self.assertEqual(ask(f"127.0.0.1:{self.other_port}", "GET", "/v1/data/k").status, 404)

    def test_a_program_called_etcd(self) -> None:
        etcd = self.directory / "etcd"
        etcd.symlink_to(STORE)
        self.start(*self.flags(), program=etcd)
        version = ask(self.client, "GET", "/version").json()["etcdserver"]
        self.assertEqual(self.run_command("--version", program=etcd).stdout.splitlines(),
                         [f"etcd Version: {version}", self.run_command("--version").stdout.strip()])

    def test_variables_do_not_affect_our_own_options(self) -> None:
        (self.directory / "store.conf").write_text("max-txn-ops = 1\nclient-cert-auth = false\n")
        self.assertEqual(self.start("--client", self.client, "--config", "store.conf", ETCD_DATA_DIR="other",
                                    ETCD_WAL_DIR="wal"), [])
        self.assertTrue((self.directory / "caucus-kv-1").is_dir())
        puts = [{"request_put": {"key": b64(key)}} for key in "ab"]
        self.assertIn(b"too many operations", self.post("/v3/kv/txn", {"success": puts}).body)

    def test_a_refusal_leaves_nothing_behind(self) -> None:
        (self.directory / "store.conf").write_text("\nclient-cert-auth = true\n")
        before = set(self.directory.iterdir())
        self.assert_fails(2, "--wal-dir isn't supported", *self.flags(), "--wal-dir=wal")
        self.assert_fails(2, "etcd has no flag --unheard-of", *self.flags(), "--unheard-of")
        self.assert_fails(2, "can't be mixed", *self.flags(), "--id=1")
        self.assert_fails(2, "--cert-file is empty", "--cert-file", "", "--key-file", "")
        self.assert_fails(2, "store.conf, line 2: --client-cert-auth needs --trusted-ca-file", "--config=store.conf")
        self.assertEqual(set(self.directory.iterdir()), before)


class Table(StoreTest):
    def sections(self) -> list[set[str]]:
        """The flags that are used, ignored and refused."""
        parts = re.split("(?m)^(?:Used|Ignored|Refused).*", self.run_command("--name=a", "--help").stdout)
        return [set(re.findall(FLAG, part)) for part in parts[1:]]

    def test_every_flag_of_etcd_is_known(self) -> None:
        if not shutil.which("etcd"):
            self.skipTest("there is no etcd")
        shown = subprocess.run(["etcd", "--help"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
        flags = set(re.findall(f"(?m)^  ({FLAG})", shown))
        self.assertGreater(len(flags), 60)
        self.assertEqual(flags.difference(*self.sections()), set())

    def test_the_manual_has_the_same_table(self) -> None:
        page = (ROOT / "docs/store/etcd-flags.md").read_text()
        parts = [page.split(f"\n## {title} flags\n")[1].split("\n## ")[0] for title in ("Used", "Ignored", "Refused")]
        listed = [set(re.findall(FLAG, " ".join(re.findall(r"(?m)^\| ([^|]*)", part)))) for part in parts]
        self.assertEqual(listed, self.sections())


class Clients(StoreTest):
    def setUp(self) -> None:
        super().setUp()
        self.authority("ca")
        self.certify("server", names="IP:127.0.0.1")
        self.certify("reader", names="DNS:reader")
        self.serve = ["--client", self.client, "--listen", f"127.0.0.1:{self.peer_port}", "--cert-file=server.pem",
                      "--key-file=server-key.pem", "--bcrypt-cost=4"]
        self.nodes = f"--nodes={self.client}"
        self.token = ""

    def manage(self, path: str, **body: Any) -> Any:
        context = ssl.create_default_context(cafile=self.directory / "ca.pem")
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        link = http.client.HTTPSConnection(self.client, context=context, timeout=60)
        self.addCleanup(link.close)

        def attempt() -> Answer | None:
            link.request("POST", f"/v3/auth/{path}", json.dumps(body), {"Authorization": self.token})
            answer = Answer(link.getresponse())
            return None if answer.status == 503 else answer
        answer = wait_until(path, attempt, 60)
        self.assertEqual(answer.status, 200, answer.body)
        return answer.json()

    def output(self, *words: str, **variables: str) -> str:
        done = self.run_command(*words, self.nodes, "--cacert=ca.pem", **variables)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_certificates_are_verified_on_both_sides(self) -> None:
        self.start(*self.serve, "--trusted-ca-file=ca.pem")
        own = ["--cert=reader.pem", "--key=reader-key.pem"]
        self.output("put", "a", "1", *own)
        self.assertEqual(self.output("get", "a", "--raw", *own), "1")
        for command in (["put", "a", "2"], ["watch", "a"]):
            self.assert_fails(1, "check --cert and --key", *command, self.nodes, "--cacert=ca.pem")
        self.assert_fails(1, "its certificate is refused", "put", "a", "2", f"--nodes=https://{self.client}")
        self.assert_fails(1, "mismatch", "put", "a", "2", f"--nodes=localhost:{self.port}", "--cacert=ca.pem", *own)
        self.assert_fails(2, "--cacert absent.pem can't be used", "get", "a", self.nodes, "--cacert=absent.pem")
        self.assert_fails(2, "--key server-key.pem", "get", "a", self.nodes, own[0], "--key=server-key.pem")
        self.assertEqual(self.output("get", "a", "--raw", *own), "1")

    def test_users(self) -> None:
        self.start(*self.serve)
        self.output("put", "a", "1", "--user=root:while:off")
        for name in ("root", "reader"):
            self.manage("user/add", name=name, password="pass:word")
            self.manage("role/add", name=name)
            self.manage("user/grant", user=name, role=name)
        self.manage("role/grant", name="reader", perm={"permType": "READ", "key": b64("a")})
        self.manage("enable")
        self.token = self.manage("authenticate", name="root", password="pass:word")["token"]
        root, reader, tls = "--user=root:pass:word", "--user=reader:pass:word", [self.nodes, "--cacert=ca.pem"]
        self.assertEqual(self.output("get", "a", "--raw", "--user=reader", CAUCUS_KV_PASSWORD="pass:word"), "1")
        for command in (["status"], ["snapshot"], ["backup", "store.backup"], ["del", "b"]):
            self.output(*command, root)
        for command in (["put", "b", "1"], ["watch", "b"], ["backup", "other.backup"]):
            self.assert_fails(1, "permission denied", *command, *tls, reader)
            self.assert_fails(1, "give --user", *command, *tls)
            self.assert_fails(1, "can't log in as root", *command, *tls, "--user=root:wrong")

        watch = self.spawn("watch.log", "watch", "a", "--revision=1", "--timeout=60000", *tls, reader)
        self.await_text("watch.log", "put a 1", watch)
        self.manage("user/changepw", name="reader", password="pass:word")  # Invalidates the watch's token.
        self.stop()
        self.start(*self.serve)
        self.output("put", "a", "2", root)
        self.await_text("watch.log", "put a 2", watch)
        self.manage("role/revoke", role="reader", key=b64("a"))
        self.assertEqual(watch.wait(60), 1)
        self.assertEqual((self.directory / "watch.log").read_text(),
                         "2 put a 1\n3 put a 2\ncaucus-kv: etcdserver: permission denied\n")


if __name__ == "__main__":
    skips.main(verbosity=2)
