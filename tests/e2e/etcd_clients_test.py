#!/usr/bin/env python3
"""What etcd's clients rely on besides the calls: lasting streams, the health service, keep-alive and metrics."""
from __future__ import annotations

import json
import queue
import re
import sys
from pathlib import Path
from typing import Any

from drop_in_case import DropInTest, Member
from e2e import skips
from etcd_members import STORE, run

try:
    import grpc
except ImportError:
    print("SKIPPED: there is no python3-grpcio")
    sys.exit(skips.SKIPPED)

LEASE_7 = b"\x08\x07"
SERVING, NOT_SERVING = b"\x08\x01", b"\x08\x02"


class Clients(DropInTest):
    def channel(self, member: Member) -> Any:
        channel = grpc.insecure_channel(member.client, [("grpc.enable_http_proxy", 0)])
        self.addCleanup(channel.close)
        return channel

    def start_with_lease(self, *flags: str) -> Member:
        one, = self.plan(1)
        self.launch_all(*flags)
        self.call(one, "lease/grant", ID=7, TTL=600)
        self.enable_users(one)
        return one

    def test_a_stream_of_renewals_outlasts_its_token_but_not_its_user(self) -> None:
        one = self.start_with_lease("--caucus-open-renewals=false")
        self.assertIn(b"user name is empty", self.ask(one.client_url, "/v3/lease/keepalive", {"ID": 7}).body)
        root, shop = self.log_in(one, "root"), self.log_in(one, "shop")
        renewals: queue.Queue[bytes | None] = queue.Queue()
        self.addCleanup(renewals.put, None)
        stream = self.channel(one).stream_stream("/etcdserverpb.Lease/LeaseKeepAlive")(
            iter(renewals.get, None), metadata=[("token", shop)], timeout=120)

        def renew() -> None:
            renewals.put(LEASE_7)
            next(stream)
        renew()
        self.call(one, "auth/user/changepw", root, name="shop", password="new")  # This ends the token.
        self.assertEqual(self.ask(one.client_url, "/v3/lease/leases", {}, token=shop).status, 401)
        renew()
        self.call(one, "auth/user/delete", root, name="shop")
        self.assertRaisesRegex(grpc.RpcError, "permission denied", renew)

    def test_a_proxy_may_renew_a_lease_without_a_user_but_not_revoke_it(self) -> None:
        one = self.start_with_lease()
        self.assertEqual(self.call(one, "lease/keepalive", ID=7)["result"]["TTL"], "600")
        self.assertIn(b"user name is empty", self.ask(one.client_url, "/v3/lease/revoke", {"ID": 7}).body)

    def test_watches_with_a_password_outlast_a_rolling_restart(self) -> None:
        one, _, _ = self.plan(3)
        self.launch_all()
        self.enable_users(one)
        root = self.log_in(one, "root")
        watchers = [self.serve(f"watcher-{x.name}", "etcdctl", "--endpoints", x.client, "--dial-timeout=60s",
                               "--user=root:root", "watch", "--rev=1", "payroll") for x in self.members]
        for watcher in watchers:
            watcher.wait_for("the first event", lambda: "only-for-root" in watcher.log.read_text())
        for member in self.members:
            self.assertEqual(member.server.stop(), 0)
            member.server.start()
            self.put(member, value=f"after {member.name}", token=root)
        for watcher in watchers:
            watcher.wait_for("the last event", lambda: "after m3" in watcher.log.read_text())

    def test_the_health_service_needs_no_user(self) -> None:
        one = self.start_with_lease()
        channel = self.channel(one)
        check = channel.unary_unary("/grpc.health.v1.Health/Check")
        self.assertEqual(check(b"", timeout=60), SERVING)
        self.assertRaisesRegex(grpc.RpcError, "NOT_FOUND", check, b"\x0a\x01x", timeout=60)
        watch = channel.unary_stream("/grpc.health.v1.Health/Watch")(b"", timeout=120)
        self.assertEqual(next(watch), SERVING)
        self.assertEqual(one.server.stop(), 0)
        self.assertEqual(next(watch), NOT_SERVING)

    def test_the_kernel_probes_a_quiet_client_within_30_seconds(self) -> None:
        one, = self.plan(1)
        self.launch_all()
        self.channel(one).unary_unary("/grpc.health.v1.Health/Check")(b"", timeout=60)
        port = int(one.client.split(":")[1])

        def timers() -> list[int]:
            """In hundredths of a second. Timer 2 is that of keep-alive (proc_net_tcp in the kernel's documents)."""
            found = re.findall(rf": 0100007F:{port:04X} \S+ 01 \S+ 02:(\w+)", Path("/proc/net/tcp").read_text())
            return [int(x, 16) for x in found]
        one.server.wait_for("a short timer", lambda: 0 < max(timers(), default=0) <= 3500)

    def test_each_status_of_a_call_is_counted_from_zero(self) -> None:
        one, = self.plan(1)
        self.launch_all()
        page = self.ask(one.client_url, "/metrics").body.decode()
        self.assertEqual(len(re.findall(r'(?m)^grpc_server_handled_total.*"Txn".* 0$', page)), 17)

    def test_keys_and_values_cannot_control_a_terminal(self) -> None:
        one, = self.plan(1)
        self.launch_all()
        text = "a\u009b\u202e"
        self.put(one, text, text)
        get = [STORE, "get", "a", "--prefix", "--nodes", one.client]
        self.assertEqual(run(*get).stdout.count(r"a\x9b\u202e"), 2)
        line = run(*get, "--json").stdout
        self.assertTrue(line.isascii())
        self.assertEqual(json.loads(line)["value"], text)


if __name__ == "__main__":
    skips.main(verbosity=2)
