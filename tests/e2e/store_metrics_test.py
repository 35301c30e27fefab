#!/usr/bin/env python3
"""What probes and Prometheus get from the client ports: etcd's health pages, hashes and metrics."""
import json
import re
import shutil
import subprocess

from e2e import ROOT, skips, wait_until
from etcdctl_test import WithEtcdctl
from store_cluster import ask

PUT = 'grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"'
WATCH = 'grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"'


def metrics_of(client: str) -> dict[str, float]:
    lines = ask(client, "GET", "/metrics").body.decode().splitlines()
    return {name: float(value) for name, value in (x.rsplit(" ", 1) for x in lines if not x.startswith("#"))}


class Monitoring(WithEtcdctl):
    def test_metrics_follow_the_calls_and_match_the_manual(self) -> None:
        node = self.store.nodes[0]
        self.etcdctl("put", "a", "x" * 5000, at=0)
        self.run_etcdctl("put", "a", "1", "--lease", "7", at=0)
        with subprocess.Popen(self.command(["watch", "a"], 0), stdout=subprocess.DEVNULL) as watcher:
            try:
                wait_until("the watch", lambda: metrics_of(node.client)[f"grpc_server_started_total{{{WATCH}}}"], 30)
            finally:
                watcher.kill()
        ended = f'grpc_server_handled_total{{grpc_code="Canceled",{WATCH}}}'
        wait_until("the end of the watch", lambda: metrics_of(node.client).get(ended) == 1, 30)
        found = metrics_of(node.client)
        self.assertEqual(found[f"grpc_server_started_total{{{PUT}}}"], 2)
        self.assertEqual(found[f'grpc_server_handled_total{{grpc_code="OK",{PUT}}}'], 1)
        self.assertEqual(found[f'grpc_server_handled_total{{grpc_code="NotFound",{PUT}}}'], 1)
        self.assertEqual(found[f"grpc_server_handling_seconds_count{{{PUT}}}"], 2)
        self.assertEqual(found["etcd_debugging_mvcc_keys_total"], 1)
        self.assertEqual(found["etcd_server_quota_backend_bytes"], 2 << 30)
        for name in ("etcd_network_client_grpc_received_bytes_total", "etcd_mvcc_db_total_size_in_bytes"):
            self.assertGreater(found[name], 5000, name)
        for name in ("etcd_disk_wal_fsync_duration_seconds_count", 'etcd_network_peer_sent_bytes_total{To="2"}',
                     'etcd_network_peer_received_bytes_total{From="3"}', "process_resident_memory_bytes",
                     'etcd_network_peer_round_trip_time_seconds_sum{To="2"}'):
            self.assertGreater(found[name], 0, name)

        page = ask(node.client, "GET", "/metrics").body.decode()
        manual = (ROOT / "docs/store/monitoring.md").read_text()
        self.assertEqual(set(re.findall(r"^# TYPE ((?:etcd|grpc)_\w+)", page, re.M)),
                         set(re.findall(r"^\| `((?:etcd|grpc)_\w+)`", manual, re.M)))
        if shutil.which("promtool"):  # Status 3 is for names that it dislikes, such as etcd's gauge `keys_total`.
            checked = subprocess.run(["promtool", "check", "metrics"], input=page, capture_output=True, text=True,
                                     check=False)
            self.assertIn(checked.returncode, (0, 3), checked.stderr)

    def test_probes_and_metrics_follow_the_leader(self) -> None:
        leader = self.store.wait_for_leader()
        one, other = (node for node in self.store.nodes if node is not leader)
        self.assertEqual(ask(one.client, "GET", "/readyz").body, b"ok\n")
        self.assertIn(b"[+]linearizable_read ok\n", ask(one.client, "GET", "/readyz?verbose").body)
        self.assertEqual(ask(one.client, "GET", "/readyz/nothing").status, 404)
        changes = metrics_of(one.client)["etcd_server_leader_changes_seen_total"]
        leader.kill()
        wait_until("a new leader",
                   lambda: metrics_of(one.client)["etcd_server_leader_changes_seen_total"] > changes, 60)
        wait_until("one leader",
                   lambda: sum(metrics_of(x.client)["etcd_server_is_leader"] for x in (one, other)) == 1, 60)
        other.kill()
        wait_until("no leader", lambda: metrics_of(one.client)["etcd_server_has_leader"] == 0, 60)
        failed = ask(one.client, "GET", "/readyz")
        self.assertEqual(failed.status, 503)
        self.assertIn(b"[-]linearizable_read failed", failed.body)
        for path in ("/livez", "/readyz?exclude=linearizable_read", "/readyz/serializable_read",
                     "/health?serializable=true"):
            self.assertEqual(ask(one.client, "GET", path).status, 200, path)
        self.assertEqual(ask(one.client, "GET", "/health").status, 503)

    def test_alarms_and_hashes(self) -> None:
        def hashes(*flags: str) -> set[int]:
            listed = json.loads(self.etcdctl("endpoint", "hashkv", "-w", "json", *flags))
            self.assertEqual(len(listed), 3)
            return {x["HashKV"]["hash"] for x in listed}
        self.etcdctl("put", "a", "1")
        first = hashes()
        self.etcdctl("put", "a", "2")
        self.assertEqual(len(first), 1)
        self.assertEqual(len(hashes() | first), 2)
        self.assertEqual(hashes("--rev", "2"), first)

        one, two, _ = (node.client for node in self.store.nodes)
        ask(one, "POST", "/v3/maintenance/alarm", {"action": "ACTIVATE", "memberID": 2, "alarm": "CORRUPT"})
        self.assertIn("memberID:2 alarm:CORRUPT", self.etcdctl("alarm", "list", at=1))
        self.assertIn("corrupt cluster", self.run_etcdctl("get", "a").stderr)
        self.assertEqual([ask(two, "GET", x).status for x in ("/health", "/readyz", "/livez")], [503, 503, 200])
        self.etcdctl("alarm", "disarm", at=2)
        self.assertEqual(self.etcdctl("get", "a"), "a\n2\n")


if __name__ == "__main__":
    skips.main(verbosity=2)
