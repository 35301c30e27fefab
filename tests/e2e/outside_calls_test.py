#!/usr/bin/env python3
"""Actors call mock services through libcurl, and operators watch and steer that."""
import base64
import hmac
import shutil
import ssl
import subprocess
import unittest
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

import browser
from checkout_cluster import CheckoutCluster, receipt_for
from e2e import BUILD, ProcessTest, wait_until
from faked_clock import FakedClock
from gateway_client import request
from mock_service import Answer, MockService

RESTORED = "it may have been executed before the restore or recovery"


class OutsideCalls(ProcessTest):
    def setUp(self):
        super().setUp()
        self.service = self.enterContext(MockService(receipt_for))
        self.payments = {"url": self.service.url, "idempotency": "stripe"}

    def start(self, *init_options, **destinations):
        self.clusters.append(CheckoutCluster(self.directory / str(len(self.clusters)),
                                             **{"payments": self.payments, **destinations}))
        return self.clusters[-1].prepare(1).init(*init_options)

    def test_a_secret_can_be_replaced_and_is_stored_nowhere(self):
        def with_secret(secret):
            return {**self.payments, "secret-headers": {"Authorization": f"Bearer {secret}"}}
        self.service.answer = lambda x: Answer(200 if "new" in x.headers["Authorization"] else 401,
                                               {"id": x.headers["Authorization"]})
        cluster = self.start(payments=with_secret("old-HIDDEN"))
        node = cluster.nodes[0]
        cluster.place("a")
        cluster.await_figures("payments", failing=1, last_failure="the answer has the status 401")
        self.assertIn(b'caucus_calls_failing{destination="payments"} 1', request(node, "/metrics").body)
        cluster.file.write_text('{"payments": "HIDDEN')
        wait_until("a warning", lambda: b"previous destinations stay valid" in request(node, "/v1/status").body, 60)
        pages = [request(node, x).body for x in ("/", "/metrics", "/v1/status", "/v1/overview")]
        cluster.configure(payments=with_secret("new-HIDDEN"))
        self.assertEqual(cluster.await_history("order/a"), ["paid: Bearer [secret]"])
        node.stop()
        for content in [*pages, *(x.read_bytes() for x in [node.log, *node.data.rglob("*")] if x.is_file())]:
            self.assertFalse(b"HIDDEN" in content)

    def test_webhooks_are_signed_and_a_retried_dead_letter_keeps_its_key(self):
        key = bytes(range(32))
        self.service.answer = lambda _: Answer(400, "no such note")
        cluster = self.start(notes={**self.payments,
                                    "signing-keys": [x + base64.b64encode(key).decode() for x in ("whsec_", "whsk_")]})
        cluster.call("messenger/a/notify", ["notes", "a b/é", ""])
        wait_until("the dead letter",
                   lambda: 'status 400: "no such note"' in cluster.tool("dead-letters", status=None), 60)
        cluster.tool("dead-letters", "--retry", "--all")
        wait_until("the retry", lambda: len(self.service.requests) >= 2, 60)
        first, second = self.service.requests[:2]
        self.assertEqual((second.path, second.headers["X-Note"]), ("/notes/a%20b%2F%C3%A9?q=a%20b%2F%C3%A9", ""))
        self.assertEqual(second.headers["webhook-id"], first.headers["Idempotency-Key"])
        content = f"{second.headers['webhook-id']}.{second.headers['webhook-timestamp']}.".encode() + second.body
        signatures = hmac.digest(key, content, "sha256"), Ed25519PrivateKey.from_private_bytes(key).sign(content)
        self.assertEqual(second.headers["webhook-signature"].encode(),
                         b"v1,%s v1a,%s" % tuple(map(base64.b64encode, signatures)))

    def test_each_receiver_verifies_with_its_own_key_alone(self):
        keys = [x + base64.b64encode(x.encode() * 8)[:43].decode() + "=" for x in ("whsec_", "whsk_")]
        cluster = self.start(hooks={"url": self.service.url, "signing-keys": keys})
        signed = {}
        for receiver in "alice", "böb/17":
            cluster.call("messenger/a/greet", ["hooks", receiver])
            sent = wait_until("the webhook", lambda: self.service.requests and self.service.requests.pop(), 60)
            content = f"{sent.headers['webhook-id']}.{sent.headers['webhook-timestamp']}.".encode() + sent.body
            own = cluster.tool("destinations", "hooks", "--receiver-keys", receiver).split()
            signatures = [hmac.digest(base64.b64decode(x.removeprefix("whsec_")), content, "sha256") for x in own]
            self.assertEqual(sent.headers["webhook-signature"].encode().split(),
                             [b"v1," + base64.b64encode(x) for x in signatures])
            signed[receiver] = own
        self.assertEqual(len({*keys, *signed["alice"], *signed["böb/17"]}), 6)
        # Receivers keep their keys, so the derivation must never change.
        derived = hmac.digest(base64.b64decode(keys[0].removeprefix("whsec_")), b"receiver alice", "sha256")
        self.assertEqual(signed["alice"][0], "whsec_" + base64.b64encode(derived).decode())
        self.assertIn("signing-keys", cluster.tool("destinations", "payments", "--receiver-keys", "alice", status=1))
        cluster.call("messenger/b/greet", ["payments", "alice"])
        self.assertIn("the destination has no signing-keys", cluster.await_history("messenger/b")[0])

    def test_a_call_in_doubt_is_not_sent_after_a_long_stop(self):
        self.service.answer = lambda _: Answer(503)
        cluster = self.start()
        cluster.place("a")
        cluster.await_figures("payments", failing=1)
        node = cluster.nodes[0]
        node.stop()
        sent = len(self.service.requests)
        FakedClock(self.directory).attach([node]).set(ahead_ms=40 * 3_600_000)
        node.start()
        self.assertRegex(cluster.await_history("order/a")[0], "^unknown: the service may have forgotten its key")
        self.assertEqual(len(self.service.requests), sent)

    def test_a_public_destination_does_not_reach_loopback_even_over_an_open_connection(self):
        cluster = self.start(hooks={"public": True})
        cluster.place("a")
        cluster.await_history("order/a")
        for name, url in enumerate([self.service.url, self.service.url.replace("127.0.0.1", "localhost")]):
            cluster.call(f"messenger/{name}/hook", ["hooks", url])
            self.assertEqual(cluster.await_history(f"messenger/{name}"), ["0 the host has no public address "])
        self.assertEqual(len(self.service.requests), 1)

    def test_redirects_large_answers_and_dropped_connections(self):
        cluster = self.start(payments={**self.payments, "answer-bytes-max": 100})
        for name, (answers, event) in enumerate([
            ([Answer(307, {}, {"Location": "/other"})], "declined: the answer has the status 307"),
            ([None, Answer(402)], "unknown: the answer has the status 402"),
            ([Answer(200, {"id": "x" * 100})], "unknown: the answer has more than 100 bytes (answer-bytes-max)"),
            ([Answer(503, {}, {"Retry-After": "Fri, 01 Jan 2100 00:00:00 GMT"})],
             "unknown: the answer has the status 503"),
        ]):
            self.service.answer = lambda _: answers.pop(0)
            cluster.place(name)
            self.assertEqual(cluster.await_history(f"order/{name}")[0].split(";")[0], event)

    def test_disabling_ends_a_call_that_is_paused_and_not_due(self):
        self.service.answer = lambda _: Answer(429, {}, {"Retry-After": 3600})
        cluster = self.start()
        cluster.place("a")
        cluster.await_figures("payments", failing=1)
        cluster.tool("destinations", "payments", "--pause")
        cluster.configure(payments={"disabled": True})
        self.assertRegex(cluster.await_history("order/a")[0], "the destination is disabled")

    def test_https_needs_the_right_authority(self):
        for words in ["ca"], ["node", "127.0.0.1"]:
            subprocess.run([BUILD / "bin/caucus", "cert", *words], cwd=self.directory, capture_output=True, check=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.directory / "node-127.0.0.1.pem", self.directory / "node-127.0.0.1-key.pem")
        service = self.enterContext(MockService(receipt_for, tls))
        cluster = self.start(payments={"url": service.url})
        cluster.place("a")
        cluster.await_figures("payments", failing=1)
        self.assertEqual(service.requests, [])
        cluster.configure(payments={"url": service.url, "ca": str(self.directory / "ca.pem")})
        self.assertRegex(cluster.await_history("order/a")[0], "^paid")

    def test_a_pause_outlasts_a_restart_and_a_restored_cluster_waits_for_its_release(self):
        original = self.start(mail={"disabled": True})
        original.call("messenger/a/flood", ["mail", 1])
        wait_until("the dead letter", lambda: "is disabled" in original.tool("dead-letters", status=None), 60)
        self.assertNotIn("in doubt", original.tool("dead-letters", status=None))
        original.tool("destinations", "paymnets", "--pause", status=1)
        original.tool("destinations", "payments", "--pause")
        original.place("a")
        original.nodes[0].stop()
        original.nodes[0].start()
        original.await_figures("payments", waiting=1, is_paused=True)
        original.tool("backup-cluster", self.directory / "backup")
        self.assertEqual(self.service.requests, [])
        original.tool("destinations", "payments", "--resume")
        original.await_history("order/a")
        original.end()

        self.service.answer = lambda _: Answer(403)
        restored = self.start("--restore", self.directory / "backup")
        wait_until("the doubt", lambda: "in doubt" in restored.tool("dead-letters", status=None), 60)
        restored.call("messenger/a/call_later", 0)
        restored.await_figures("payments", held=2)
        self.assertIn("held after a restore", restored.tool("status", status=None))
        self.assertEqual(len(self.service.requests), 1)
        restored.tool("destinations", "--release")
        self.assertEqual(restored.await_history("order/a"), [f"unknown: the answer has the status 403; {RESTORED}"])
        self.assertEqual(len({x.headers["Idempotency-Key"] for x in self.service.requests if x.method == "POST"}), 1)

    def test_a_copy_of_a_directory_holds_its_calls_once_and_a_renamed_one_does_not(self):
        cluster = self.start()
        node, = cluster.nodes

        def restart_from(replace):
            node.stop()
            replace(node.data.rename(self.directory / "aside"), node.data)
            node.start()
        restart_from(Path.rename)
        cluster.place("a")
        cluster.await_history("order/a")

        restart_from(shutil.copytree)
        wait_until("the warning", lambda: "event=directory_is_a_copy" in node.log.read_text(), 60)
        cluster.place("b")
        cluster.await_figures("payments", held=1)
        self.assertEqual(len(self.service.requests), 1)
        cluster.tool("destinations", "--release")
        self.assertRegex(cluster.await_history("order/b")[0], "^paid")

        node.stop()
        node.start()
        cluster.place("c")
        self.assertRegex(cluster.await_history("order/c")[0], "^paid")

    def test_a_release_right_after_the_start_from_a_copy_lasts(self):
        cluster = self.start()
        node, = cluster.nodes
        cluster.place("a")
        cluster.await_history("order/a")
        for order in "bcd":
            node.stop()
            shutil.copytree(node.data.rename(self.directory / f"before-{order}"), node.data)
            node.start("--caucus.tick-ms=500")  # The release then mostly comes before the node has asked for the hold.
            cluster.place(order)
            cluster.tool("destinations", "--release")
            self.assertRegex(cluster.await_history(f"order/{order}")[0], "^paid")

    def test_a_copy_of_a_directory_holds_its_calls_at_level_14_too(self):
        cluster = CheckoutCluster(self.directory / "old", payments=self.payments)
        self.clusters.append(cluster)
        node, = cluster.prepare(1).nodes
        node.launch("--caucus.feature-level=14")
        cluster.init()
        node.stop()
        shutil.copytree(node.data.rename(self.directory / "aside"), node.data)
        node.start("--caucus.feature-level=14")
        cluster.place("a")
        cluster.await_figures("payments", held=1)
        self.assertIn("is a copy", cluster.tool("destinations", "--release", status=1))

        node.stop()
        node.start()
        wait_until("the catalog's hold", lambda: (node.data / "origin").read_text()
                   != (self.directory / "aside/origin").read_text(), 60)
        cluster.await_figures("payments", held=1)
        self.assertEqual(self.service.requests, [])
        cluster.tool("destinations", "--release")
        self.assertRegex(cluster.await_history("order/a")[0], "^paid")

    def test_a_restored_call_is_not_sent_once_the_service_may_have_forgotten_its_key(self):
        original = self.start()
        original.tool("destinations", "payments", "--pause")
        original.await_figures("payments", is_paused=True)
        original.place("a")
        original.tool("backup-cluster", self.directory / "backup")
        original.end()
        restored = self.start("--restore", self.directory / "backup", payments={**self.payments, "retry-for-ms": 0})
        restored.await_figures("payments", held=1)
        restored.tool("destinations", "--release")
        self.assertEqual(restored.await_history("order/a"), [f"unknown: retry-for-ms has passed; {RESTORED}"])
        self.assertEqual(self.service.requests, [])

    def test_a_refused_file_is_loaded_once_its_authorities_are_there(self):
        cluster, authorities = self.start(), self.directory / "ca.pem"
        cluster.configure(mail={**self.payments, "ca": str(authorities)})
        wait_until("the refusal", lambda: "destinations_refused" in cluster.nodes[0].log.read_text(), 60)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test", "-out",
                        authorities, "-keyout", self.directory / "ca.key"], check=True, capture_output=True)
        cluster.await_figures("mail", waiting=0)

    def test_only_the_restored_group_of_a_running_cluster_waits(self):
        cluster = self.start()
        cluster.call("messenger/a/history")
        for number in 0, 1:
            shard, file = f"messenger/@{number}-of-2", self.directory / f"{number}.backup"
            cluster.tool("backup", shard, file)
            cluster.tool("delete", shard, "--yes")
            cluster.tool("restore", file, "--yes")
        cluster.await_figures("payments", held=0, has_held_groups=True)
        cluster.call("messenger/a/flood", ["payments", 3])
        cluster.place("a")
        cluster.await_history("order/a")
        cluster.await_figures("payments", held=3)
        cluster.tool("destinations", "--release")
        wait_until("the held calls", lambda: len(self.service.requests) >= 4, 60)

    @unittest.skipUnless(browser.PROGRAM, "there is no Chromium")
    def test_the_console_shows_calls_to_an_unknown_destination(self):
        cluster = self.start()
        cluster.call("messenger/a/flood", ["mail", 7])
        page = browser.Browser()
        self.addCleanup(page.end)
        page.open(f"http://{cluster.nodes[0].address}/")
        wait_until("the tile",
                   lambda: "Calls waiting for mail\n7\nmissing in a destinations-file" in page.text("#totals"), 60)


if __name__ == "__main__":
    unittest.main()
