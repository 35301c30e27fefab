#!/usr/bin/env python3
"""Snapshots from a real etcd to caucus-kv and back, and the accidents of an import."""
from __future__ import annotations

import base64
import json
import random
import resource
import shutil
import signal
import subprocess
from pathlib import Path
from typing import Any

from e2e import free_ports, skips, wait_until
from snapshot_case import ENVIRONMENT, STORE, Server, SnapshotTest, StoreNode, run
from store_cluster import b64

ALL_KEYS = {"key": b64("\0"), "range_end": b64("\0")}
LONG_LEASE = 1000


def put(server: Server, key: str | bytes, value: str | bytes = "", **more: Any) -> int:
    return int(server.call("kv/put", key=b64(key), value=b64(value), **more)["header"]["revision"])


def put_together(server: Server, keys: list[str], value: str) -> int:
    puts = [{"request_put": {"key": b64(key), "value": b64(value)}} for key in keys]
    return int(server.call("kv/txn", success=puts)["header"]["revision"])


def revision_of(server: Server) -> int:
    return int(server.call("kv/range", key=b64("x"))["header"]["revision"])


def keys_at(server: Server, revision: int = 0) -> Any:
    answer = server.try_call("kv/range", revision=revision, **ALL_KEYS)
    return answer["message"] if "code" in answer else answer.get("kvs", [])


def fill(server: Server) -> int:
    """Writes keys, history and a lease, and returns the compacted revision."""
    server.call("lease/grant", ID=LONG_LEASE, TTL=3600)
    for batch in range(4):
        put_together(server, [f"old/{batch}/{i}" for i in range(100)], "v" * 50)
    put(server, "old/0/1", "replaced before the compaction")
    put(server, "leased", "early", lease=LONG_LEASE)
    server.call("kv/deleterange", key=b64("old/1/"), range_end=b64("old/10"))
    compacted = put_together(server, ["new/b", "new/a"], "at the compaction")
    put(server, "old/0/2", "replaced after the compaction")
    server.call("kv/deleterange", key=b64("old/2/"), range_end=b64("old/20"))
    put(server, "old/2/5", "created again", lease=LONG_LEASE)
    put(server, b"\xff\0binary")
    put(server, "large", random.Random(1).randbytes(300_000))
    server.call("kv/deleterange", key=b64("large"))
    server.call("kv/compaction", revision=compacted, physical=True)
    return compacted


def add_users(server: Server) -> None:
    for name in ("root", "reader"):
        server.call("auth/user/add", name=name, password=name + "-secret")
        server.call("auth/role/add", name=name)
        server.call("auth/user/grant", user=name, role=name)
    server.call("auth/user/add", name="certified", options={"no_password": True})
    server.call("auth/role/grant", name="reader",
                perm={"permType": "READ", "key": b64("new/"), "range_end": b64("new0")})
    server.call("auth/role/grant", name="reader", perm={"permType": "READWRITE", "key": b64("mine")})
    server.call("auth/enable")
    server.log_in("root", "root-secret")


def events_since(server: Server, first: int, last: int) -> list[Any]:
    events: list[Any] = []
    with server.post("watch", {"create_request": {"start_revision": first, "prev_kv": True, **ALL_KEYS}}) as lines:
        while not events or int(events[-1]["kv"]["mod_revision"]) < last:
            events += json.loads(lines.readline())["result"].get("events", [])
    return events


def observe(server: Server, compacted: int) -> dict[str, Any]:
    """What clients can learn of the data that `fill` and `add_users` have written."""
    server.log_in("reader", "reader-secret")
    seen = {"readable": server.call("kv/range", key=b64("new/a"))["kvs"], "forbidden": keys_at(server)}
    server.log_in("root", "root-secret")
    revision = revision_of(server)
    lease = server.call("lease/timetolive", ID=LONG_LEASE, keys=True)
    users = server.call("auth/user/list")["users"]
    return seen | {
        "keys": {at: keys_at(server, at) for at in range(compacted - 1, revision + 2)},
        "events": events_since(server, compacted, revision),
        "lease": (lease["grantedTTL"], int(lease["TTL"]) > 0, sorted(lease["keys"])),
        "users": {name: server.call("auth/user/get", name=name).get("roles") for name in users},
        "permissions": server.call("auth/role/get", role="reader")["perm"]}


def files_in(directory: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


class BothWays(SnapshotTest):
    def check_that_lease_expires(self, server: Server, revision: int) -> None:
        """The key `brief` was there at the revision of the snapshot."""
        self.assertEqual(server.call("kv/range", key=b64("brief"), revision=revision)["count"], "1")
        wait_until("the lease to expire", lambda: "kvs" not in server.call("kv/range", key=b64("brief")), 120)
        self.assertEqual(revision_of(server), revision + 1)

    def save_with_brief_lease(self, server: Server) -> tuple[Path, int]:
        def try_to_save() -> tuple[Path, int] | None:
            lease = server.call("lease/grant", TTL=2)["ID"]
            written = server.try_call("kv/put", key=b64("brief"), lease=lease)
            path = self.save(server)
            is_alive = "code" not in written and revision_of(server) == int(written["header"]["revision"])
            return (path, int(written["header"]["revision"])) if is_alive else None
        saved: tuple[Path, int] = wait_until("a snapshot that is made before the lease expires", try_to_save, 120)
        return saved

    def test_from_etcd_to_three_nodes_and_back(self) -> None:
        etcd = self.start_etcd()
        compacted = fill(etcd)
        add_users(etcd)
        expected = observe(etcd, compacted)
        self.assertIn("permission denied", expected["forbidden"])
        revision = revision_of(etcd)
        snapshot = self.save(etcd, "--user=root:root-secret")
        stores = [node.serve(snapshot) for node in self.make_nodes(3)]
        for store in stores:
            store.wait_until_healthy()
            self.assertIn("user name is empty", keys_at(store))
            self.assertEqual(observe(store, compacted), expected)
        self.assertEqual(put(stores[0], "old/0/3", "written by caucus-kv"), revision + 1)
        stores[0].call("auth/user/changepw", name="reader", password="reader-secret")  # Now the hash is ours.
        expected = observe(stores[1], compacted)

        back = self.save(stores[1], "--user=root:root-secret")
        self.assertEqual(json.loads(self.etcdutl("status", back, "-w", "json"))["revision"], revision + 1)
        etcd = self.start_etcd(back)
        self.assertIn("user name is empty", keys_at(etcd))
        self.assertEqual(observe(etcd, compacted), expected)
        self.assertEqual(put(etcd, "old/0/3"), revision + 2)
        self.assertEqual(etcd.call("kv/range", key=b64("old/0/3"))["kvs"][0]["version"], "3")
        stores[1].log_in("reader", "reader-secret")
        with stores[1].post("maintenance/snapshot", {}) as refused:
            self.assertEqual(refused.status, 403)

    def test_leases_expire_after_each_move(self) -> None:
        snapshot, revision = self.save_with_brief_lease(self.start_etcd())
        store = self.make_nodes()[0].serve(snapshot)
        store.wait_until_healthy()
        self.check_that_lease_expires(store, revision)
        snapshot, revision = self.save_with_brief_lease(store)
        self.check_that_lease_expires(self.start_etcd(snapshot), revision)

    def test_an_empty_store_and_a_bumped_revision(self) -> None:
        store = self.make_nodes()[0].serve()
        store.wait_until_healthy()
        etcd = self.start_etcd(self.save(store))
        self.assertEqual((revision_of(etcd), keys_at(etcd)), (1, []))
        self.assertEqual(put(etcd, "a", "1"), 2)
        store = self.make_nodes()[0].serve(self.save(etcd), ["--bump-revision", "1000", "--mark-compacted"])
        store.wait_until_healthy()
        for server in (store, self.start_etcd(self.save(store))):  # No key has the newest revision.
            self.assertEqual((revision_of(server), keys_at(server)), (1002, keys_at(etcd)))
            self.assertIn("has been compacted", keys_at(server, 1001))
            self.assertEqual(put(server, "b"), 1003)

    def test_a_large_snapshot_and_clients_that_do_not_read(self) -> None:
        store = self.make_nodes()[0].serve()
        store.wait_until_healthy()
        for i in range(12):
            put(store, f"large/{i}", bytes([i]) * 1_400_000)
        for batch in range(10):
            put_together(store, [f"small/{batch}/{i}" for i in range(128)], "v" * 200)
        stalled = [store.post("maintenance/snapshot", {}) for _ in range(4)]
        for response in stalled:
            self.addCleanup(response.close)
        self.assertIn("already sending 4 snapshots", store.try_call("maintenance/snapshot")["message"])
        hashed = store.call("maintenance/hash")  # The thread that writes snapshots is free.
        put(store, "small/0/0", "written after the snapshots began")
        stalled.pop().close()
        wait_until("a client that has gone to free its place",
                   lambda: run("etcdctl", "--endpoints", store.grpc, "snapshot", "save",
                               self.directory / "by-grpc").returncode == 0, 120)

        messages = [json.loads(line)["result"] for line in stalled[0]]
        blobs = [base64.b64decode(message["blob"]) for message in messages]
        self.assertEqual(int(messages[0]["remaining_bytes"]), sum(map(len, blobs[1:-1])))
        (self.directory / "by-gateway").write_bytes(b"".join(blobs))
        self.etcdutl("status", self.directory / "by-gateway")
        etcd = self.start_etcd(self.directory / "by-gateway")
        self.assertEqual(keys_at(etcd), keys_at(store, int(hashed["header"]["revision"])))
        # etcd can split, merge and free our pages.
        etcd.call("kv/deleterange", key=b64("large/"), range_end=b64("small/9"))
        etcd.call("kv/compaction", revision=revision_of(etcd), physical=True)
        self.etcdutl("status", self.save(etcd))
        self.assertEqual(len(keys_at(etcd)), 128)


class Accidents(SnapshotTest):
    def setUp(self) -> None:
        super().setUp()
        self.etcd = self.start_etcd()
        put(self.etcd, "a", "v" * 200_000)
        self.keys = keys_at(self.etcd)
        self.snapshot = self.save(self.etcd)
        self.node = self.make_nodes()[0]

    def restore_offline(self, file: Path, *more: str, **options: Any) -> subprocess.CompletedProcess[str]:
        return run(STORE, "restore", file, "--offline", "--data-dir", self.node.directory, *more, **options)

    def check_refused(self, done: subprocess.CompletedProcess[str], text: str) -> None:
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(text, done.stderr)

    def run_node(self, snapshot: Path | None = None, *more: str) -> subprocess.CompletedProcess[str]:
        self.node.snapshot = snapshot
        return run(*self.node.command(more))

    def check_serves(self, snapshot: Path | None = None, node: StoreNode | None = None) -> Server:
        store = (node or self.node).serve(snapshot)
        store.wait_until_healthy()
        self.assertEqual(keys_at(store), self.keys)
        return store

    def other_snapshot(self) -> Path:
        put(self.etcd, "other")
        return self.save(self.etcd)

    def test_a_failed_import_leaves_nothing(self) -> None:
        sound = self.snapshot.read_bytes()
        changed = sound.replace(b"v" * 100, b"w" * 100, 1)
        for content, cause in ((sound[:len(sound) // 2], "is truncated"), (sound[:-1], "is truncated"),
                               (sound[:-32], "--skip-hash-check"), (changed, "SHA-256 doesn't match"),
                               (sound[:8192] + bytes(len(sound) - 8192), "is damaged")):
            (self.directory / "bad").write_bytes(content)
            self.check_refused(self.run_node(self.directory / "bad"), cause)
            self.assertFalse(self.node.directory.exists())
        self.check_refused(self.restore_offline(self.directory / "bad", "--skip-hash-check"), "is damaged")
        self.check_refused(self.restore_offline(Path(__file__)), "neither an etcd snapshot nor a sound backup")
        self.check_refused(self.restore_offline(self.directory / "absent"), "no such file")
        self.assertFalse(self.node.directory.exists())
        self.node.directory.mkdir()  # The limit stands for a full disk.
        self.check_refused(self.restore_offline(self.snapshot, preexec_fn=lambda: resource.setrlimit(
            resource.RLIMIT_FSIZE, (100_000, 100_000))), "cannot write")
        self.assertEqual(list(self.node.directory.iterdir()), [])

    def test_the_directory_of_etcd_is_refused_but_its_database_can_be_imported(self) -> None:
        data = self.directory / "etcd-0"
        database = data / "member/snap/db"
        self.check_refused(self.restore_offline(database, "--skip-hash-check"), "another process has locked it")
        self.stop_etcd()
        before = files_in(data)
        self.check_refused(run(STORE, "serve", "--data", data), "etcdctl snapshot save")
        self.check_refused(run(STORE, "restore", self.snapshot, "--offline", "--data-dir", data), "etcd's files")
        self.check_refused(self.restore_offline(database), "may lack etcd's last writes")
        self.assertEqual(self.restore_offline(database, "--skip-hash-check").returncode, 0)
        self.assertEqual(files_in(data), before)
        self.check_serves()

    def test_restore_left_in_the_command_line(self) -> None:
        store = self.check_serves(self.snapshot)
        self.assertFalse((self.node.directory / "import.backup").exists())
        put(store, "later")
        self.keys = keys_at(store)
        self.node.kill()
        self.check_refused(self.run_node(self.other_snapshot()), "isn't empty")
        self.check_refused(self.restore_offline(self.snapshot), "isn't empty")
        self.check_serves(self.snapshot)
        self.node.kill()
        self.snapshot.unlink()
        self.check_serves(self.snapshot)

    def test_offline_then_a_start_that_fails_then_a_plain_start(self) -> None:
        for _ in range(2):
            self.assertEqual(self.restore_offline(self.snapshot).returncode, 0)
        self.check_refused(self.restore_offline(self.other_snapshot()), "already prepared from another file")
        self.check_refused(run(STORE, "serve", "--data", self.node.directory, "--join-at",
                               f"127.0.0.1:{free_ports(1)[0]}"), "is prepared to begin a new cluster")
        self.snapshot.unlink()
        self.assertEqual(self.run_node(None, "--listen", self.etcd.client).returncode, 1)  # That port is taken.
        prepared = (self.node.directory / "import.backup").read_bytes()
        store = self.check_serves()
        put(store, "later")
        self.keys = keys_at(store)
        self.node.kill()
        (self.node.directory / "import.backup").write_bytes(prepared)  # As if it had crashed before the removal.
        store = self.check_serves()

        backup = self.directory / "backup"  # A backup of caucus-kv can be restored offline, too.
        self.assertEqual(run(STORE, "backup", backup, "--nodes", store.client, "--timeout", 60000).returncode, 0)
        self.node = self.make_nodes()[0]
        self.assertEqual(self.restore_offline(backup).returncode, 0)
        self.assertGreater(revision_of(self.check_serves()), revision_of(store) + 1000)

    def test_offline_then_a_start_with_the_flags_of_etcd(self) -> None:
        self.assertEqual(self.restore_offline(self.snapshot).returncode, 0)
        peer = f"http://127.0.0.1:{free_ports(1)[0]}"
        client = f"http://{self.node.client}"
        with open(self.node.log, "wb") as log:
            self.node.process = subprocess.Popen(
                [STORE, "--name=one", f"--data-dir={self.node.directory}", f"--initial-cluster=one={peer}",
                 f"--initial-advertise-peer-urls={peer}", f"--listen-peer-urls={peer}",
                 f"--listen-client-urls={client}", f"--advertise-client-urls={client}"],
                stdout=log, stderr=log, env=ENVIRONMENT)
        store = Server(self.node.client, self.node.client)
        store.wait_until_healthy()
        self.assertEqual((revision_of(store), keys_at(store)), (2, self.keys))

    def test_a_crash_during_the_import(self) -> None:
        """Hashing a huge sparse file takes long enough for the kill to come in time."""
        endless = self.directory / "endless"
        with open(endless, "wb") as file:
            file.write(self.snapshot.read_bytes())
            file.truncate(1 << 40)
        with subprocess.Popen([STORE, "restore", endless, "--offline", "--data-dir", self.node.directory],
                              env=ENVIRONMENT) as process:
            try:
                wait_until("the import to begin", (self.node.directory / "import.unfinished").exists, 60)
            finally:
                process.send_signal(signal.SIGKILL)
        self.check_refused(self.run_node(), "hasn't finished")
        self.check_serves(self.snapshot)

    def test_a_node_with_another_snapshot_is_refused_and_one_without_data_catches_up(self) -> None:
        first, second, third = self.make_nodes(3)
        third.serve(self.other_snapshot())
        second.serve(self.snapshot)
        store = self.check_serves(self.snapshot, first)
        third.logged("founded", 60)
        third.kill()
        shutil.rmtree(third.directory)
        put(store, "later")
        self.keys = keys_at(store)
        self.check_serves(self.snapshot, third)


if __name__ == "__main__":
    skips.main(verbosity=2)
