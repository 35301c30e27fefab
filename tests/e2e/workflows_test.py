#!/usr/bin/env python3
"""What operators do with workflows that can't go on."""
import json
from concurrent.futures import ThreadPoolExecutor

from checkout_cluster import CheckoutCluster
from e2e import BUILD, QUICK_CAF, ProcessTest, skips, wait_until
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS, request
from mock_service import Answer, MockService
from placed_cluster import Refused
from service_cluster import ServiceCluster


class TroubledOrders(ProcessTest):
    def setUp(self):
        super().setUp()
        self.service = self.enterContext(MockService(lambda _: None))
        self.shop = CheckoutCluster(self.directory, program="example-shop",
                                    payments={"url": self.service.url, "retry-for-ms": 1000})
        self.clusters.append(self.shop)
        self.shop.prepare(1).init().call("product/tea/offer", {"category": "tea", "cents": 5, "pieces": 1})
        self.shop.call("cart/alice/put", {"product": "tea", "pieces": 1})

    def order(self, *words):
        done = self.shop.run_tool("workflow", "order/alice:1", *words)
        return done.stdout + done.stderr

    def await_text(self, text):
        wait_until(text, lambda: text in self.order(), TIMEOUT_SECONDS, poll=0.1)

    def test_a_stop_answers_a_waiting_caller(self):
        with ThreadPoolExecutor() as callers:
            waiting = callers.submit(request, self.shop.nodes[0], "/v1/actors/order/alice:1/run", {})
            self.await_text("waits for step")
            self.assertIn("hadn't finished", self.shop.run_tool("call", "order/alice:1", "result").stderr)
            self.shop.nodes[0].stop()
        self.assertEqual((waiting.result().status, waiting.result().json()["outcome"]), (504, "unknown"))

    def test_an_unknown_charge_is_retried_with_its_key_and_settled(self):
        response = request(self.shop.nodes[0], "/v1/actors/order/alice:1/run", {}, headers={"Prefer": "wait=1"})
        self.assertEqual((response.status, response.json()["error"]), (504, "workflow_unfinished"))
        self.await_text("reason: step 3 (POST /charges to payments): its outcome is unknown")
        self.assertIn("attempt 1 may have been executed", self.order())
        self.assertRegex(self.shop.tool("workflows"), r"paused +order/alice:1")
        self.assertIn("--step 3 with --retry", self.order("--resume"))
        self.assertIn("isn't waiting", self.order("--step", 2, "--fail"))
        self.service.answer = lambda _: Answer(403)
        self.assertIn("add --force", self.order("--step", 3, "--retry"))
        self.order("--step", 3, "--retry", "--force")
        self.await_text("says nothing about the first attempt")
        self.assertEqual(len({x.headers["Idempotency-Key"] for x in self.service.requests}), 1)
        self.order("--step", 3, "--succeed", '{"id": 7}')
        self.await_text("can't read the result of step 3")
        self.assertIn("only its result is unreadable", self.order("--step", 3, "--fail"))
        self.order("--step", 3, "--succeed", '{"id": "seven"}')
        self.await_text("waits for step 4: signal shipped, until")
        self.order("--cancel")
        self.assertEqual(self.shop.respond("order/alice:1/result").json()["code"], "compensation_failed")
        self.assertEqual(self.service.requests[-1].path, "/charges/seven/refund")
        self.assertEqual(self.shop.call("product/tea/show")["stock"], 1)
        self.assertIn(b'caucus_troubled_workflows{kind="order"} 1', request(self.shop.nodes[0], "/metrics").body)
        self.order("--dismiss")
        self.assertIn("status: cancelled", self.order())
        self.assertIn(b'caucus_troubled_workflows{kind="order"} 0', request(self.shop.nodes[0], "/metrics").body)


class Crashes(ProcessTest):
    def test_a_function_that_hangs_is_named_and_can_be_paused(self):
        cluster = ServiceCluster(self.directory, QUICK_CAF, BUILD / "bin/workflow_node")
        self.clusters.append(cluster)
        cluster.prepare(3).init().call("errand/stuck/start", {"deposits": 0, "seconds": -1})

        def is_named_by(node):
            return 'event=handler_slow actor="errand/stuck"' in node.log.read_text()
        wait_until("the warning", lambda: any(map(is_named_by, cluster.nodes)), 120, poll=0.2)
        for number in range(20):
            cluster.call(f"errand/other-{number}/run", {"deposits": 1, "seconds": 0})
        self.assertEqual(cluster.run_tool("pause", "errand/stuck").returncode, 0)
        wait_until("the pause", lambda: "status: paused" in cluster.run_tool("workflow", "errand/stuck").stdout, 120)

    def test_a_function_that_ends_the_process_is_paused(self):
        cluster = ServiceCluster(self.directory, QUICK_CAF, BUILD / "bin/workflow_node")
        self.clusters.append(cluster)
        node = cluster.prepare(1).nodes[0]
        node.prefix = ["env", "ASAN_OPTIONS=handle_segv=0"]  # The fault is wanted.
        cluster.init().call("errand/first/run", {"deposits": 1, "seconds": 0})

        def is_paused():
            try:
                if node.process is None or node.process.poll() is not None:
                    node.kill()
                    node.start()
                request(node, "/v1/actors/errand/fatal/start", {"deposits": -1, "seconds": 0})
                return request(node, "/v1/kinds/errand/workflow?name=fatal").json().get("status") == "paused"
            except (Refused, *CONNECTION_ERRORS):
                return False
        wait_until("the pause", is_paused, 2 * TIMEOUT_SECONDS, poll=0.1)
        self.assertIn("may crash", json.loads(cluster.tool("workflow", "errand/fatal", "--json"))["pause_reason"])
        self.assertIn('event=workflow_stack_overflow workflow="errand/fatal"', node.log.read_text())
        for name in range(10):
            cluster.call(f"errand/{name}/run", {"deposits": 1, "seconds": 0})


if __name__ == "__main__":
    skips.main()
