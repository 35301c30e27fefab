#!/usr/bin/env python3
"""Calls and subscriptions over HTTP, on three processes of example-accounts."""
import itertools

from accounts_cluster import AccountsCluster
from e2e import QUICK_CAF, ProcessTest, skips, wait_until
from gateway_client import (Response, Subscription, balance, call, connect, led_shards, path_of, request,
                            wait_until_serving)

ALICES_SHARD = "account/@24-of-32"


def call_unknown_kind(node):
    """A node that hasn't read the catalog lately can't rule the kind out, and answers 503."""
    def attempt():
        response = request(node, "/v1/actors/nothing/alice/balance")
        return response.status != 503 and response
    return wait_until("the node to read the catalog", attempt, 120, poll=0.1)


class GatewayTest(ProcessTest):
    def start(self, *options):
        self.accounts = AccountsCluster(self.directory / "cluster", [*QUICK_CAF, *options])
        self.clusters.append(self.accounts)
        self.nodes = self.accounts.found(3).nodes
        self.keys = (f"key-{x}" for x in itertools.count())
        wait_until_serving(self.nodes)

    def command(self, node, name, message, **arguments):
        """With a new key, so that an election on a busy machine doesn't leave the outcome unknown."""
        return call(node, name, message, arguments, next(self.keys))

    def subscribe(self, *arguments, **options):
        subscription = Subscription(*arguments, **options)
        self.addCleanup(subscription.close)
        return subscription

    def leader_of_alice(self):
        return wait_until("a leader of alice's shard", lambda: next(
            (x for x in self.accounts.running() if ALICES_SHARD in led_shards(x)), None), 120, poll=0.1)

    def assert_result(self, response, result):
        self.assertEqual((response.status, response.json()), (200, result))

    def assert_failure(self, response, status, outcome="not_executed", **fields):
        self.assertEqual(response.status, status, response)
        expected = {"outcome": outcome, **fields}
        self.assertEqual({x: response.json().get(x) for x in expected}, expected)
        self.assertTrue(response.json()["message"])


class Calls(GatewayTest):
    def test_every_node_serves_every_actor(self):
        self.start()
        for count, node in enumerate(self.nodes, 1):
            self.assert_result(self.command(node, "alice", "deposit", cents=100), str(100 * count))
            self.assertEqual([balance(x, "alice") for x in self.nodes], [100 * count] * 3)
        name = "<b>ö/ ?%"
        self.assert_result(self.command(self.nodes[0], "alice", "transfer", to=name, cents="30"), "270")
        wait_until("the payment", lambda: balance(self.nodes[1], name) == 30, 120)
        self.assert_result(call(self.nodes[2], "alice", "balance", {}), "270")
        for node in self.nodes:
            state = wait_until("the state", lambda: request(
                node, "/v1/kinds/account/state?name=alice").json().get("state"), 120)
            self.assertEqual(state, {"cents": "270", "cheques": {}})

    def test_a_wrong_request_is_refused_with_its_reason_and_executes_nothing(self):
        self.start()
        node, deposit = self.nodes[1], path_of("alice", "deposit")
        self.assert_failure(self.command(node, "alice", "transfer", to="bob", cents=1), 422, "committed",
                            error="handler_error")
        for body in ({"cents": "many"}, {"cents": 1.5}, {"cents": 1 << 63}, {}):
            self.assert_failure(request(node, deposit, body), 400, path="cents")
        self.assert_failure(request(node, deposit, b'{"cents": 1'), 400)
        self.assert_failure(request(node, deposit, {"cents": 1}, key="k" * 256), 400)
        self.assert_failure(request(node, path_of("alice", "refund"), [1, "not exposed"]), 404)
        self.assert_failure(call_unknown_kind(node), 404)
        self.assert_failure(request(node, deposit + "?cents=1"), 405)
        self.assert_failure(request(node, deposit, {"cents": 1}, headers={"Content-Type": "text/plain"}), 415)
        self.assert_failure(request(node, deposit, b'{"cents": 1' + b" " * (1 << 20) + b"}"), 413)
        too_deep = request(node, deposit, b"[" * 100_000 + b"]" * 100_000)
        self.assert_failure(too_deep, 413)
        self.assertIn("levels deep", too_deep.json()["message"])

        # The refusal of a huge body doesn't wait for the body: none is sent here.
        connection = connect(node.address)
        self.addCleanup(connection.close)
        connection.request("POST", deposit, headers={"Content-Type": "application/json", "Content-Length": 1 << 30})
        self.assertEqual(Response(connection.getresponse()).status, 413)
        self.assertEqual(balance(node, "alice"), 0)

    def test_without_a_majority_the_status_says_whether_a_command_may_have_been_executed(self):
        self.start("--caucus.proposal-timeout-ms=3000")
        survivor = self.leader_of_alice()
        others = [x for x in self.nodes if x is not survivor]
        for node in others:
            node.kill()
        # The first command is usually still appended to the log, but the leader may have stepped down already.
        unknown = []
        for key in itertools.islice(self.keys, 40):
            response = request(survivor, path_of("alice", "deposit"), {"cents": 1}, key)
            if response.status != 504:
                break
            self.assert_failure(response, 504, "unknown")
            unknown.append(key)
        self.assert_failure(response, 503)
        self.assertEqual(response.headers["Retry-After"], "1")
        for node in others:
            node.start()
        for key in unknown:
            self.assertEqual(call(others[0], "alice", "deposit", {"cents": 1}, key).status, 200)
        self.assertEqual(balance(survivor, "alice"), len(unknown))

    def test_a_key_outlives_the_leader_and_a_restart_of_all_nodes(self):
        self.start()
        leader = self.leader_of_alice()

        def check_replays(node):
            replay = call(node, "alice", "deposit", {"cents": 100}, "first")
            self.assert_result(replay, "100")
            self.assertTrue(replay.is_replay)
            # The balance would be high enough by now.
            refusal = call(node, "alice", "transfer", {"to": "bob", "cents": 101}, "refused")
            self.assertEqual((refusal.status, refusal.is_replay), (422, True))
            self.assert_failure(call(node, "alice", "deposit", {"cents": 99}, "first"), 409,
                                error="idempotency_key_reused")
            self.assertEqual(balance(node, "alice"), 105)

        self.assert_result(call(leader, "alice", "deposit", {"cents": 100}, "first"), "100")
        self.assertEqual(call(leader, "alice", "transfer", {"to": "bob", "cents": 101}, "refused").status, 422)
        self.assert_result(self.command(leader, "alice", "deposit", cents=5), "105")
        leader.kill()
        for node in self.accounts.running():
            check_replays(node)
        self.accounts.end()
        for node in self.nodes:
            node.start()
        for node in self.nodes:
            check_replays(node)
        self.assert_result(call(leader, "bob", "deposit", {"cents": 7}, "first"), "7")  # Each actor has its own keys.


class Subscriptions(GatewayTest):
    def test_a_node_that_stops_ends_its_streams_and_the_others_go_on(self):
        # A stop that waited for the streams until this timeout would miss the test's deadline.
        self.start("--caucus.drain-timeout-ms=600000")
        stopping = self.leader_of_alice()
        other = next(x for x in self.nodes if x is not stopping)
        ending = [self.subscribe(stopping, name) for name in ["alice", *(f"idle-{i}" for i in range(50))]]
        staying = self.subscribe(other, "alice")
        self.subscribe(stopping, "alice")  # Never read.
        for subscription in [*ending, staying]:
            self.assertEqual(subscription.balances_until(0), [0])
        self.command(other, "alice", "deposit", cents=1)
        self.assertEqual(ending[0].balances_until(1), [1])

        stopping.stop()
        for subscription in ending:
            self.assertEqual([x for x in iter(subscription.next_event, None) if x.name != "failure"], [])
        self.command(other, "alice", "deposit", cents=1)
        self.assertEqual(staying.balances_until(2)[-1], 2)

    def test_a_subscriber_that_stops_reading_holds_nobody_up_and_gets_the_newest_value_later(self):
        self.start()
        node = self.nodes[0]
        stalled = self.subscribe(node, "alice", receive_buffer_bytes=1)
        reading = self.subscribe(node, "alice")
        # Each value is awaited, so that none is skipped and the stalled subscriber's receive buffer fills up.
        for cents in range(1, 101):
            self.command(self.nodes[cents % 3], "alice", "deposit", cents=1)
            self.assertEqual(reading.balances_until(cents)[-1], cents)
        seen = stalled.balances_until(100)
        self.assertEqual((seen, seen[-1]), (sorted(seen), 100))

    def test_a_node_that_is_behind_does_not_begin_with_an_old_value(self):
        self.start()
        behind, other = self.nodes[:2]
        behind.kill()
        for _ in range(20):
            self.command(other, "alice", "deposit", cents=1)
        behind.start()

        def first_value():
            event = self.subscribe(behind, "alice").next_event()
            return event and event.name == "message" and event.data
        self.assertEqual(wait_until("a first value", first_value, 120, poll=0.1), "20")


if __name__ == "__main__":
    skips.main(verbosity=2)
