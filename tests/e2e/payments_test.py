#!/usr/bin/env python3
"""A payment is made once, over HTTP/1.1 and HTTP/2. The mocks behave as the providers' documents say."""
import gzip
import json
import os
import re
import ssl
import subprocess
from pathlib import Path
from urllib.parse import parse_qs

from checkout_cluster import CheckoutCluster
from e2e import BUILD, ROOT, ProcessTest, skips, wait_until
from mock_http2_service import FALL_SILENT, GO_AWAY, REFUSE_STREAM, MockHttp2Service
from mock_service import Answer, MockService

PAID = Answer(body={"id": "r1"})
SYSTEM_AUTHORITIES = Path("/etc/ssl/certs/ca-certificates.crt")


def settings_of_the_manual():
    page = (ROOT / "docs/how-to/call-other-services.md").read_text()
    return json.loads(re.search(r'(?s)```json\n(\{\s*"stripe".*?)```', page)[1])


class Provider:
    """Loses its first answer, and charges once for each key."""

    def __init__(self, key_header, key_length_max, read_cents):
        self.key_header, self.key_length_max, self.read_cents = key_header, key_length_max, read_cents
        self.charges, self.has_lost_an_answer = {}, False

    def __call__(self, request):
        key = request.headers[self.key_header] or len(self.charges)
        if len(str(key)) > self.key_length_max:
            return Answer(400)
        self.charges.setdefault(key, self.read_cents(request))
        answer, self.has_lost_an_answer = PAID if self.has_lost_an_answer else None, True
        return answer


def cents_in_form(request):
    assert request.headers["Content-Type"] == "application/x-www-form-urlencoded"
    return int(parse_qs(request.body)[b"cents"][0])


def cents_in_json(request):
    return json.loads(request.body)["cents"]


class Payments:
    def setUp(self):
        super().setUp()
        for words in ["ca"], ["node", "127.0.0.1"]:
            subprocess.run([BUILD / "bin/caucus", "cert", *words], cwd=self.directory, capture_output=True, check=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.directory / "node-127.0.0.1.pem", self.directory / "node-127.0.0.1-key.pem")
        self.service = self.enterContext(self.service_class(None, tls))
        self.orders = 0

    def start(self, **settings):
        self.shop = CheckoutCluster(self.directory / str(len(self.clusters)), payments={
            **settings, "url": self.service.url, "ca": str(self.directory / "ca.pem")})
        self.clusters.append(self.shop)
        self.shop.prepare(1).init()

    def script(self, *answers):
        left = list(answers)
        self.service.requests.clear()
        self.service.answer = lambda _: left.pop(0)
        self.orders += 1

    def outcome_of(self, *answers):
        """Each of the answers must be asked for."""
        self.script(*answers)
        self.shop.place(self.orders)
        outcome, = self.shop.await_history(f"order/{self.orders}")
        self.assertEqual(len(self.service.requests), len(answers), outcome)
        return outcome

    def text_of(self, *answers):
        self.script(*answers)
        self.shop.call(f"messenger/{self.orders}/fetch_text", "POST")
        return self.shop.await_history(f"messenger/{self.orders}")[0]

    def test_the_manuals_settings_pay_once_although_an_answer_is_lost(self):
        for name, provider in (("stripe", Provider("Idempotency-Key", 255, cents_in_form)),
                               ("paypal", Provider("PayPal-Request-Id", 38, cents_in_json)),
                               ("adyen", Provider("Idempotency-Key", 64, cents_in_json))):
            with self.subTest(name):
                self.service.answer = provider
                self.start(**settings_of_the_manual()[name])
                self.shop.call("messenger/a/pay", "a long key " * 7)
                self.assertEqual(self.shop.await_history("messenger/a"), ["paid"])
                self.assertEqual(list(provider.charges.values()), [5])
                self.shop.end()

    def test_without_keys_not_even_a_reused_connection_repeats_a_post(self):
        self.start()
        self.assertEqual(self.outcome_of(PAID), "paid: r1")
        self.assertRegex(self.outcome_of(None), "^unknown: .*attempt 1 may have been executed, and the call isn't")

    def test_a_failure_names_the_attempt_that_is_in_doubt(self):
        self.start(idempotency="stripe")
        self.assertEqual(self.outcome_of(Answer(429), Answer(502), Answer(402)),
                         "unknown: the answer has the status 402; "
                         "attempt 2 may have been executed (the answer has the status 502)")
        self.assertRegex(self.outcome_of(Answer(500, {}, {"Stripe-Should-Retry": "false"})), "^unknown")

    def test_a_rate_limit_is_no_refusal(self):
        self.start(**{"retry-statuses": [404], "retry-for-ms": 3_600_000})
        self.assertEqual(self.outcome_of(Answer(403, {}, {"Retry-After": "0.5"}), Answer(404), PAID), "paid: r1")
        self.assertRegex(self.outcome_of(Answer(429, {}, {"Retry-After": "3601.0"})), "^declined")

    def test_compressed_answers_text_and_named_headers_are_read(self):
        self.start()
        packed = Answer(201, gzip.compress(b'{"id": "r1", "note": "\\ud83d"}'), {"Content-Encoding": "gzip"})
        self.assertEqual(self.outcome_of(packed), "paid: r1")
        self.assertRegex(self.outcome_of(packed._replace(body=gzip.compress(b" " * 10_000_000))), "answer-bytes-max")
        self.assertRegex(self.outcome_of(packed._replace(body=b"damaged")), "^unknown: .*Content-Encoding")
        self.assertEqual(self.text_of(Answer(202, b'OK "7"\xff', {"Location": "/7", "X-Other": "UNNAMED"})),
                         '202 OK "7"\ufffd|location=/7')
        self.shop.nodes[0].stop()
        for file in self.shop.nodes[0].data.rglob("*"):
            self.assertFalse(file.is_file() and b"UNNAMED" in file.read_bytes())


class OverHttp1(Payments, ProcessTest):
    service_class = MockService

    def test_a_success_counts_although_a_body_that_nobody_reads_breaks_off(self):
        self.start(idempotency="stripe")
        broken = Answer(200, b"thanks", {"Content-Length": 20, "Connection": "close"})
        self.assertEqual(self.outcome_of(broken, PAID), "paid: r1")
        self.script(broken)
        self.shop.call("messenger/a/pay", "key")
        self.assertEqual((self.shop.await_history("messenger/a"), len(self.service.requests)), (["paid"], 1))

    def test_a_call_in_doubt_does_not_follow_its_destination_to_another_url(self):
        self.start(idempotency="stripe")
        self.service.answer = lambda request: PAID if request.path.startswith("/other") else Answer(503)
        self.shop.place("a")
        self.shop.await_figures("payments", failing=1)
        self.shop.configure(payments={"url": self.service.url + "/other", "ca": str(self.directory / "ca.pem"),
                                      "idempotency": "stripe"})
        self.assertRegex(self.shop.await_history("order/a")[0], "^unknown: the destination's 'url'.*; attempt 1 may")

    def test_a_new_authority_of_the_system_needs_no_restart(self):
        bundle = self.directory / "bundle.pem"
        bundle.write_bytes(SYSTEM_AUTHORITIES.read_bytes())
        as_root = [] if os.geteuid() == 0 else ["--map-root-user"]  # A chroot allows no user namespace.
        prefix = ["unshare", "--mount", *as_root, "sh", "-c",
                  f'mount --bind "$0" {SYSTEM_AUTHORITIES} && exec "$@"', str(bundle)]
        if subprocess.run([*prefix, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("it needs mounts of its own")
        shop = CheckoutCluster(self.directory / "shop", payments={"url": self.service.url})
        self.clusters.append(shop)
        shop.prepare(1).nodes[0].prefix = prefix
        self.script(PAID)
        shop.init().place("a")
        shop.await_figures("payments", failing=1)
        bundle.write_bytes((self.directory / "ca.pem").read_bytes())
        self.assertEqual(shop.await_history("order/a"), ["paid: r1"])

    def test_only_a_confirmation_with_its_id_retries_a_dead_letter_in_doubt(self):
        self.start()
        for number, status in enumerate([400, 503, 400], 1):
            self.script(Answer(status))
            self.shop.call("messenger/a/notify", ["payments", str(number), ""])
            wait_until("the dead letter", lambda: f"/notes/{number}" in self.shop.tool("dead-letters", status=None), 60)
        group = json.loads(self.shop.tool("dead-letters", "--json"))["dead_letters"][0]["group"]
        self.script(PAID, PAID, PAID)
        self.assertIn("in doubt, and not sent: 1", self.shop.tool("dead-letters", "--retry", "--all", status=1))
        self.assertIn("confirm with --yes", self.shop.tool("dead-letters", group, 2, "--retry", status=1))
        self.shop.tool("dead-letters", "--retry", "--all", "--yes", status=2)
        wait_until("the retries", lambda: len(self.service.requests) == 2, 60)
        self.assertEqual(sorted(x.path[:8] for x in self.service.requests), ["/notes/1", "/notes/3"])
        self.assertEqual(self.shop.tool("dead-letters", group, 2, "--retry", "--yes"), "sent again: 1\n")
        wait_until("the confirmed retry", lambda: self.service.requests[-1].path.startswith("/notes/2"), 60)


class OverHttp2(Payments, ProcessTest):
    service_class = MockHttp2Service

    def test_a_stream_that_was_not_processed_leaves_no_doubt(self):
        self.start()
        for _ in "a new connection", "a reused one":
            self.assertEqual(self.outcome_of(REFUSE_STREAM, Answer(402)), "declined: the answer has the status 402")

    def test_a_call_goes_on_after_its_connection_was_closed_in_order(self):
        self.start(idempotency="stripe")
        self.assertEqual(self.outcome_of(PAID), "paid: r1")
        self.assertEqual(self.outcome_of(GO_AWAY, PAID), "paid: r1")

    def test_a_dead_connection_gets_no_call_after_its_first_timeout(self):
        self.start(**{"idempotency": "stripe", "timeout-ms": 2000, "retry-for-ms": 30_000})
        self.assertEqual(self.outcome_of(PAID), "paid: r1")
        self.assertEqual(self.outcome_of(FALL_SILENT, PAID), "paid: r1")


if __name__ == "__main__":
    skips.main()
