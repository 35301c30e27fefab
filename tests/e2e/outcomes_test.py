#!/usr/bin/env python3
"""A named actor's handler runs once, on its shard's leader: it may be random, change, block or crash."""
import json
import re
import resource
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from checkout_cluster import CheckoutCluster
from e2e import HAS_SANITIZER, HAS_THREAD_SANITIZER, ProcessTest, wait_until
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS, request
from mock_service import Answer, MockService

IS_SANITIZED = HAS_SANITIZER or HAS_THREAD_SANITIZER


class Gate:
    """Blocks the handlers that get its path, until it is opened."""

    def __init__(self, path):
        self.path = str(path)

    def runs(self):
        """The id of the process of each handler that has come to it."""
        file = Path(self.path + ".runs")
        return [int(x) for x in file.read_text().split()] if file.exists() else []

    def await_run(self):
        wait_until("a run at the gate", self.runs, TIMEOUT_SECONDS)

    def open(self):
        Path(self.path + ".open").touch()


def restart(node, *variables):
    node.prefix = ["env", *variables]
    node.start()


class OutcomesTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.service = self.enterContext(MockService(lambda _: Answer()))
        self.callers = ThreadPoolExecutor()
        self.addCleanup(self.callers.shutdown, wait=False)
        self.gate = Gate(self.directory / "gate")

    def prepare(self, count, *options):
        cluster = CheckoutCluster(self.directory / str(len(self.clusters)), *options, program="outcome_node",
                                  payments={"url": self.service.url, "idempotency": "stripe"})
        self.clusters.append(cluster)
        return cluster.prepare(count)


class Handlers(OutcomesTest):
    def test_a_new_fee_after_a_kill_changes_no_acknowledged_balance(self):
        cluster = self.prepare(1).init()
        node, balance = cluster.nodes[0], 0
        for fee in 0, 1, 2:
            balance += 1000 - fee
            self.assertEqual(int(cluster.call("tenant/ann/deposit", 1000)), balance)
            node.kill()
            restart(node, f"FEE={fee + 1}")
            self.assertEqual(int(cluster.call("tenant/ann/balance")), balance)

    def test_a_random_code_stays_whichever_node_stops(self):
        cluster = self.prepare(3).init()
        code = cluster.call("tenant/ann/draw_code", {})
        for node in cluster.nodes:
            cluster.tool("may-i-stop", node.id, "--wait")
            node.stop()
            self.assertEqual(cluster.call("tenant/ann/history"), [code])
            node.start()

    def test_the_feed_is_like_the_export_on_nodes_whose_handlers_differ(self):
        cluster = self.prepare(3)
        for number, node in enumerate(cluster.nodes):
            node.prefix = ["env", f"REGION=region {number}"]
        cluster.init().call("tenant/0/history")
        cluster.tool("configure", "tenant", "--feed", "on")

        def follow(node, cursor):
            """The states on one page of the feed, and its cursor."""
            def read():
                page = request(node, f"/v1/kinds/tenant/changes?cursor={cursor}")
                return page.status not in (503, 504) and page
            page = wait_until("a page of the feed", read, TIMEOUT_SECONDS)
            self.assertEqual(page.status, 200, page)
            *changes, end = map(json.loads, page.body.splitlines())
            return {x["name"]: x["state"] for x in changes}, end["cursor"]
        _, start = follow(cluster.nodes[0], "now")
        for name in range(10):
            cluster.call(f"tenant/{name}/note_region", {})
        for node in cluster.nodes:
            lines = cluster.run_tool("export", "tenant", nodes=[node]).stdout.splitlines()
            exported = {x["name"]: x["state"] for x in map(json.loads, lines[1:-1])}
            self.assertEqual(len(exported), 10)
            for other in cluster.nodes:
                self.assertEqual(follow(other, start)[0], exported)

    def test_a_new_field_in_an_argument_is_not_dropped_by_a_rolling_upgrade(self):
        cluster = self.prepare(3, "--caucus.proposal-timeout-ms=2000").init()
        cluster.call("tenant/ann/move_to", {"house": "Mill"})
        room = {"house": "Yard", "floor": "3"}

        def upgrade(node):
            cluster.tool("may-i-stop", node.id, "--wait")
            node.stop()
            restart(node, "HAS_FLOOR=1")

        def is_refused_for_now():
            response = request(cluster.nodes[0], "/v1/actors/tenant/ann/move_to", room, "early")
            self.assertIn(response.status, (503, 504), response)
            return response.json()["outcome"] == "not_executed" and b"version" in response.body
        upgrade(cluster.nodes[0])
        upgrade(cluster.nodes[1])
        wait_until("the refusal", is_refused_for_now, TIMEOUT_SECONDS)
        self.assertEqual(cluster.call("tenant/ann/address"), "Mill/")
        upgrade(cluster.nodes[2])
        cluster.call("tenant/ann/move_to", room)
        self.assertEqual(cluster.call("tenant/ann/address"), "Yard/3")

    @unittest.skipIf(IS_SANITIZED, "a sanitizer's memory counts as the node's")
    def test_a_command_that_would_write_a_gigabyte_is_stopped_early(self):
        cluster = self.prepare(1).init()
        status = Path(f"/proc/{cluster.nodes[0].process.pid}/status")

        def peak_mib():
            return int(re.search(r"VmHWM:\s*(\d+)", status.read_text())[1]) / 1024
        cluster.call("tenant/ann/copy_letter", [1, "first"])
        before = peak_mib()
        self.assertIn(b"bytes of elements", cluster.respond("tenant/ann/copy_letter", [5000, "x" * 200_000]).body)
        self.assertLess(peak_mib() - before, 100)
        self.assertEqual(cluster.call("tenant/ann/count_letters"), 1)


class Restores(OutcomesTest):
    def end_after_payments(self, cluster, *payers):
        """Returns the one key with which each has paid. The service then forgets its requests."""
        def keys_of(payer):
            return {x.headers["Idempotency-Key"] for x in self.service.requests if x.path == f"/{payer}"}
        wait_until(f"payments of {payers}", lambda: all(map(keys_of, payers)), TIMEOUT_SECONDS)
        cluster.end()
        keys = [keys_of(x) for x in payers]
        self.assertEqual([len(x) for x in keys], [1] * len(payers))
        self.service.requests.clear()
        return [x.pop() for x in keys]

    def restore(self):
        return self.prepare(1).init("--restore", self.directory / "backup")

    def release(self, cluster, calls):
        cluster.await_figures("payments", held=calls)
        cluster.tool("destinations", "--release")

    def pay(self, cluster, name, key):
        path = f"/v1/actors/tenant/{name}/pay"
        wait_until("the payment", lambda: request(cluster.nodes[0], path, 100, key).status == 200, TIMEOUT_SECONDS)

    def test_a_restored_timer_and_a_repeated_request_pay_with_their_keys_and_a_new_request_does_not(self):
        original = self.prepare(1).init()
        original.call("tenant/ann/pay_by_timer", self.gate.path)  # So the timer can't end before the backup.
        self.gate.await_run()
        original.tool("backup-cluster", self.directory / "backup")
        self.gate.open()
        self.pay(original, "bob", "invoice 1")
        self.pay(original, "eve", "invoice 2")
        ann, bob, eve = self.end_after_payments(original, "ann", "bob", "eve")

        restored = self.restore()
        self.pay(restored, "eve", "invoice 3")
        self.pay(restored, "bob", "invoice 1")
        self.release(restored, 3)
        keys = self.end_after_payments(restored, "ann", "bob", "eve")
        self.assertEqual(keys[:2], [ann, bob])
        self.assertNotIn(keys[2], (ann, bob, eve))

    def test_the_repeating_timer_of_a_repeated_request_pays_with_its_keys(self):
        def subscribe(cluster):
            path = "/v1/actors/tenant/ann/subscribe"
            wait_until("the timer", lambda: request(cluster.nodes[0], path, {}, "once").status == 200, TIMEOUT_SECONDS)

        def end_after_two_fees(cluster):
            def keys():
                return [*dict.fromkeys(x.headers["Idempotency-Key"] for x in list(self.service.requests))]
            wait_until("two fees", lambda: len(keys()) == 2, TIMEOUT_SECONDS)
            cluster.end()
            paid = keys()
            self.service.requests.clear()
            return paid
        original = self.prepare(1).init()
        original.call("tenant/ann/note", "before")
        original.tool("backup-cluster", self.directory / "backup")
        subscribe(original)
        paid = end_after_two_fees(original)

        restored = self.restore()
        subscribe(restored)
        self.release(restored, 2)
        self.assertIn(paid[0], end_after_two_fees(restored))  # A late firing skips periods, so the second may differ.

    def test_a_workflow_that_is_started_again_after_a_restore_pays_with_its_key(self):
        original = self.prepare(1).init()
        original.call("booking/first/start", {"cents": 100})
        wait_until("the first payment", lambda: self.service.requests, TIMEOUT_SECONDS)
        original.await_figures("payments", waiting=0)
        original.tool("backup-cluster", self.directory / "backup")
        original.call("booking/ann/start", {"cents": 100})
        first, ann = self.end_after_payments(original, "first", "ann")

        restored = self.restore()
        for name in "bob", "ann":
            restored.call(f"booking/{name}/start", {"cents": 100})
        self.release(restored, 2)
        keys = self.end_after_payments(restored, "ann", "bob")
        self.assertEqual(keys[0], ann)
        self.assertNotIn(keys[1], (first, ann))


class SlowHandlers(OutcomesTest):
    """All tenants are in one shard. Its only node stays the leader, and no call reaches its deadline."""

    def setUp(self):
        super().setUp()
        self.nodes = self.prepare(1, f"--caucus.proposal-timeout-ms={2000 * TIMEOUT_SECONDS}").init()

    def await_history(self, name, length):
        def read():
            events = self.nodes.call(f"tenant/{name}/history")
            return len(events) >= length and [events]
        return wait_until(f"{length} events of {name}", read, TIMEOUT_SECONDS)[0]

    def check_that_only_ann_waits(self, message):
        self.gate.await_run()
        self.nodes.call("tenant/bob/note_later", {})
        self.assertCountEqual(self.await_history("bob", 2), ["timer", "message"])
        for number in range(12):  # Connections share a few sessions, so some of these share the one of ann's call.
            self.nodes.call(f"tenant/{number}/note", "served")
            self.assertEqual(self.nodes.call(f"tenant/{number}/history"), ["served"])
        line = re.compile(rf"slow handler: {message}\b.* for tenant/ann ")
        wait_until("the handler's name", lambda: line.search(self.nodes.tool("actors", status=None)), TIMEOUT_SECONDS)

    def check_that_it_has_run_once(self, events):
        self.assertEqual(self.await_history("ann", len(events)), events)
        self.assertEqual(len(self.gate.runs()), 1)
        wait_until("the end of the report", lambda: not self.nodes.actors()["slow_calls"], TIMEOUT_SECONDS)

    def test_a_blocked_command_delays_only_its_actor(self):
        blocked = self.callers.submit(self.nodes.call, "tenant/ann/pass", self.gate.path)
        self.gate.await_run()
        behind = self.callers.submit(self.nodes.call, "tenant/ann/note", "behind")
        self.check_that_only_ann_waits("pass")
        self.assertFalse(blocked.done() or behind.done())
        self.gate.open()
        blocked.result()
        self.assertEqual(len(self.gate.runs()), 1)
        behind.result()
        self.check_that_it_has_run_once(["passed", "behind"])

    def test_a_blocked_query_delays_only_its_actor(self):
        blocked = self.callers.submit(self.nodes.call, "tenant/ann/peek", self.gate.path)
        self.check_that_only_ann_waits("peek")
        self.assertFalse(blocked.done())
        self.gate.open()
        self.assertEqual(blocked.result(), "seen")
        self.check_that_it_has_run_once([])

    def test_a_blocked_timer_delays_only_its_actor(self):
        self.nodes.call("tenant/ann/pass_by_timer", self.gate.path)
        self.check_that_only_ann_waits("pass")
        self.gate.open()
        self.check_that_it_has_run_once(["passed"])

    def test_a_blocked_message_delays_only_its_actor(self):
        self.nodes.call("tenant/ann/pass_by_message", self.gate.path)
        self.check_that_only_ann_waits("pass")
        self.gate.open()
        self.check_that_it_has_run_once(["passed", "behind"])


class Crashes(OutcomesTest):
    def setUp(self):
        super().setUp()
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        self.nodes = self.prepare(3).init()
        self.nodes.call("tenant/ann/note", "before")
        self.history = ["before"]

    def ended_nodes(self):
        return [x for x in self.nodes.nodes if x.process.poll() is not None]

    def check_failure(self, response):
        self.assertEqual((response.status, response.json()["outcome"]), (409, "not_executed"), response)
        self.assertIn(b"has crashed a node", response.body)

    def check_crash(self, message, how, status, name="ann"):
        """The caller repeats its call all the time, on any node. A negative `status` is a signal."""
        self.check_failure(self.nodes.respond(f"tenant/{name}/{message}", how))
        wait_until("the end of a node", self.ended_nodes, TIMEOUT_SECONDS)
        node, = self.ended_nodes()
        self.assertEqual(node.process.returncode, status)
        node.kill()
        node.start()
        self.check_failure(self.nodes.respond(f"tenant/{name}/{message}", how))
        self.nodes.call("tenant/ann/note", "after")
        self.history.append("after")
        self.assertEqual(self.nodes.call("tenant/ann/history"), self.history)
        self.assertEqual(self.ended_nodes(), [])

    @unittest.skipIf(IS_SANITIZED, "a sanitizer would report it")
    def test_a_null_pointer_ends_one_node(self):
        self.check_crash("crash", "null", -signal.SIGSEGV)

    @unittest.skipIf(IS_SANITIZED, "a sanitizer would report it")
    def test_an_endless_recursion_ends_one_node(self):
        self.check_crash("crash", "recursion", -signal.SIGSEGV)

    def test_an_abort_ends_one_node(self):
        self.check_crash("crash", "abort", -signal.SIGABRT)

    def test_an_abort_in_a_query_ends_one_node(self):
        self.check_crash("crash_in_query", "abort", -signal.SIGABRT)

    def test_an_abort_in_a_thread_of_the_handler_ends_one_node(self):
        self.check_crash("crash", "thread", -signal.SIGABRT)

    @unittest.skipIf(IS_SANITIZED, "a sanitizer would report leaks and running threads")
    def test_an_exit_with_status_0_ends_one_node_as_a_failure(self):
        self.check_crash("crash", "exit", 1)

    def test_a_crashed_call_of_the_longest_name_is_listed_until_it_is_resumed(self):
        name = "x" * 512
        self.check_crash("crash", "abort", -signal.SIGABRT, name)
        wait_until("the list", lambda: f"crashed call: crash(text) for tenant/{name}\n"
                   in self.nodes.tool("actors", status=None), TIMEOUT_SECONDS)
        wait_until("the warning", lambda: "have crashed a node" in self.nodes.tool("status", status=None),
                   TIMEOUT_SECONDS)
        wait_until("the report", lambda: not any((x.data / "crashed-calls").exists() for x in self.nodes.nodes),
                   TIMEOUT_SECONDS)
        self.nodes.tool("resume", f"tenant/{name}")
        wait_until("an empty list", lambda: not self.nodes.actors()["crashed_calls"], TIMEOUT_SECONDS)
        self.check_crash("crash", "abort", -signal.SIGABRT, name)

    def test_after_two_crashes_an_actors_message_fails_with_any_arguments(self):
        for how in "first", "second":
            self.check_crash("crash", how, -signal.SIGABRT)
        self.check_failure(self.nodes.respond("tenant/ann/crash", "third"))
        self.assertEqual(self.ended_nodes(), [])

    def test_a_slow_handler_that_crashes_after_its_shard_has_fallen_asleep_ends_one_node(self):
        self.assertEqual(request(self.nodes.nodes[0], "/v1/actors/tenant/ann/crash_at", self.gate.path).status, 503)
        self.gate.await_run()
        wait_until("sleep", lambda: all(b"caucus_groups_awake 0" in request(x, "/metrics").body
                                        for x in self.nodes.nodes), TIMEOUT_SECONDS)
        self.gate.open()
        wait_until("the end of a node", self.ended_nodes, TIMEOUT_SECONDS)
        self.check_failure(self.nodes.respond("tenant/ann/crash_at", self.gate.path))
        self.assertEqual(len(self.ended_nodes()), 1)

    def test_a_kill_during_a_handler_blames_nobody(self):
        call = self.callers.submit(self.nodes.call, "tenant/ann/pass", self.gate.path)

        def running_node():
            return next((x for x in self.nodes.nodes if x.process.pid in self.gate.runs()), None)
        for _ in range(2):
            node = wait_until("a run at the gate", running_node, TIMEOUT_SECONDS)
            node.kill()
            self.assertFalse((node.data / "crashed-calls").exists())
            node.start()
        self.gate.open()
        call.result()
        self.assertEqual(self.nodes.call("tenant/ann/history"), ["before", "passed"])
        for node in self.nodes.nodes:
            self.assertNotIn("call_crashed", node.log.read_text())


class CrashesOfManyActors(OutcomesTest):
    def test_timers_that_crash_for_all_actors_of_many_shards_end_three_processes(self):
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        cluster = self.prepare(1)
        node, crashes, actors = cluster.nodes[0], [], 24
        node.prefix = ["env", "HAS_SHARDS=1"]
        cluster.init()

        def supervised(attempt):
            def step():
                if node.process.poll() is not None:
                    crashes.append(node.process.returncode)
                    node.kill()
                    node.start()
                try:
                    return attempt()
                except CONNECTION_ERRORS:
                    return False
            wait_until("a supervised step", step, TIMEOUT_SECONDS)

        def count_dead_letters():
            return sum(x["dead_letters"] for x in request(node, "/v1/actor-stats").json()["groups"])
        for name in range(actors):
            supervised(lambda: request(node, f"/v1/actors/tenant/{name}/crash_by_timer", {}, "once").status == 200)
            supervised(lambda: count_dead_letters() == name + 1)
        self.assertEqual(crashes, [-signal.SIGABRT] * 3)
        self.assertIn(b"has crashed a node", cluster.respond("tenant/new/crash", "abort").body)
        cluster.call("tenant/new/note", "served")
        self.assertEqual([x["actor"] for x in cluster.actors()["crashed_calls"]], ["tenant/0", "tenant/1", "tenant/2"])
        self.assertIn("crash(text) fails for all actors of the kind tenant", cluster.tool("actors"))
        self.assertIn(b"caucus_crashed_calls 3", request(node, "/metrics").body)
        self.assertIn("still blocked after crashes: crash(text)", cluster.tool("resume", "tenant/new"))
        wait_until("the reports", lambda: not (node.data / "crashed-calls").exists(), TIMEOUT_SECONDS)
        self.assertNotIn("blocked", cluster.tool("resume", "tenant/0"))
        self.assertNotIn("blocked", cluster.tool("inspect", "tenant/new"))
        self.assertIn("blocked after crashes: crash(text)", cluster.tool("inspect", "tenant/1"))


if __name__ == "__main__":
    unittest.main()
