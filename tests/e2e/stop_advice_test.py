#!/usr/bin/env python3
"""An operator who waits for `may-i-stop` or for /readyz loses nothing."""
from concurrent.futures import ThreadPoolExecutor

from e2e import skips, wait_until
from gateway_client import TIMEOUT_SECONDS, balance, request
from operator_case import ALICE_SHARD, CUSTOMERS, OPENING_CENTS, OperatorCase, flip_bit


class StopAdvice(OperatorCase):
    def test_each_disk_can_be_replaced_as_soon_as_the_last_node_is_ready(self) -> None:
        nodes = self.found(3, "--caucus.snapshot-bytes-per-second=100000")
        cents = self.grow_shard(nodes)
        for node in nodes:
            node.wipe()
            self.await_status(node.launch(), "/readyz")
        self.assertEqual([balance(nodes[0], x) for x in CUSTOMERS], [cents] + [OPENING_CENTS] * (len(CUSTOMERS) - 1))

    def test_the_only_node_with_a_state_may_not_stop(self) -> None:
        nodes = self.found()
        cents = self.grow_shard(nodes, 800)
        for node in nodes:
            node.kill()
        for file in [x for node in nodes[1:] for x in node.data.glob("snap-*")]:
            flip_bit(file)
        for node in nodes:
            node.launch("--caucus.snapshot-bytes-per-second=1000")
        self.await_health(nodes[0], "degraded", "state_missing")
        self.assertEqual(balance(nodes[0], "alice"), cents)
        wait_until("a no for this shard alone", lambda: ALICE_SHARD in self.may_stop(nodes[0])["why"], TIMEOUT_SECONDS)
        self.assertFalse(self.may_stop(nodes[0])["may_stop"])

    def test_only_one_of_the_nodes_that_ask_at_once_gets_a_reservation(self) -> None:
        nodes = self.found()
        for _ in range(5):
            with ThreadPoolExecutor() as pool:
                answers = list(pool.map(lambda x: request(x, "/v1/may-stop/reserve", {}).json(), nodes))
            allowed = [x["node"] for x in answers if x["may_stop"]]
            self.assertLessEqual(len(allowed), 1, answers)
            for node in allowed:
                self.bank.tool("may-i-stop", node, "--cancel")
        self.assertIn("reserved for 600 s", self.bank.tool("may-i-stop", 1, "--reserve", "--wait", "--for", 600))
        self.assertIn("node 1", self.bank.tool("may-i-stop", 2, "--reserve", status=1))
        self.await_output("node 1 has reserved a stop", "status")
        nodes[0].stop()
        nodes[0].start()
        self.bank.tool("may-i-stop", 2, "--reserve", "--wait")

    def test_nobody_waits_for_a_yes_that_cannot_come(self) -> None:
        for count in (1, 2):
            self.found(count)
            self.assertIn("No wait helps", self.bank.tool("may-i-stop", 1, "--reserve", "--wait", status=4))

    def test_a_node_follows_two_others_that_swap_their_addresses(self) -> None:
        first, second, third = self.found()
        first.stop()
        second.stop()
        first.options, second.options = second.options, first.options
        first.address, second.address = second.address, first.address
        first.launch()
        second.launch()
        self.await_all_well()
        self.bank.tool("may-i-stop", third.id, "--wait")
        wait_until("all nodes' states", lambda: {x["state"] for x in request(third, "/v1/status").json()["nodes"]}
                   == {"ready"}, TIMEOUT_SECONDS)


if __name__ == "__main__":
    skips.main(verbosity=2)
