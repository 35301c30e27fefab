#!/usr/bin/env python3
"""Groups that go on from one replica, after a restore or a recovery: their time, their past, and the old cluster."""
import json
import shutil
from typing import Any

from accounts_cluster import AccountsNode
from e2e import skips, wait_until
from faked_clock import FakedClock
from gateway_client import TIMEOUT_SECONDS, balance, call, request
from operator_case import ALICE_SHARD, OPENING_CENTS, OperatorCase, metric, run_offline

YEAR_MS = 365 * 24 * 3600 * 1000


def warnings_of(node: AccountsNode) -> str:
    return " ".join(request(node, "/v1/status").json()["warnings"])


class LoneVoter(OperatorCase):
    def found_with_clock(self) -> tuple[list[AccountsNode], FakedClock]:
        """The clock is that of the first node, which the tool asks."""
        nodes = self.prepare()
        clock = FakedClock(self.directory).attach(nodes[:1])
        self.open_bank()
        return nodes, clock

    def deposit_once(self, node: AccountsNode, key: str) -> int:
        """Returns Alice's balance."""
        wait_until("a deposit", lambda: call(node, "alice", "deposit", {"cents": 1}, key).status == 200,
                   TIMEOUT_SECONDS, poll=0.1)
        return int(balance(node, "alice"))

    def restore_shard(self) -> None:
        file = self.directory / "shard.backup"
        self.bank.tool("backup", ALICE_SHARD, file, "--force")
        self.bank.tool("delete", ALICE_SHARD, "--yes")
        self.bank.tool("restore", file, "--yes")

    def test_a_wrong_clock_is_reported_and_ends_no_key_of_a_restored_shard(self) -> None:
        nodes, clock = self.found_with_clock()
        self.assertEqual(self.deposit_once(nodes[1], "once"), OPENING_CENTS + 1)
        for error_ms, words in ((YEAR_MS, "365 days ahead of"), (-YEAR_MS, "365 days behind")):
            clock.set(ahead_ms=error_ms + error_ms // 1000)
            for node in nodes:
                wait_until("a warning", lambda x=node, y=words: f"clock of node 1 is {y}" in warnings_of(x),
                           TIMEOUT_SECONDS)
            self.assertIn(f"Warning: the clock of node 1 is {words}", self.bank.tool("status"))
            self.restore_shard()
            self.assertEqual(self.deposit_once(nodes[1], "once"), OPENING_CENTS + 1)
            self.await_all_well()
        nodes[2].stop()
        wait_until("doubt", lambda: "either may be wrong" in warnings_of(nodes[1]), TIMEOUT_SECONDS)
        clock.set()
        for node in nodes[:2]:
            wait_until("no warning", lambda x=node: not warnings_of(x), TIMEOUT_SECONDS)

    def test_a_wrong_clock_ends_no_key_of_a_recovered_shard(self) -> None:
        nodes, clock = self.found_with_clock()
        self.assertEqual(self.deposit_once(nodes[0], "once"), OPENING_CENTS + 1)
        clock.set(ahead_ms=YEAR_MS)
        for node in nodes[1:]:
            node.kill()
        for node in nodes[1:]:
            node.wipe()
            node.launch()
        self.await_health(nodes[0], "lost", "majority_lost")
        wait_until("a warning", lambda: "clock of node 1" in warnings_of(nodes[0]), TIMEOUT_SECONDS)
        for what in (["--catalog"], ["--group", ALICE_SHARD]):
            wait_until("the recovery", lambda x=what: self.bank.succeeds("recover", *x, "--yes"), TIMEOUT_SECONDS,
                       poll=0.2)
        self.assertEqual(self.deposit_once(nodes[0], "once"), OPENING_CENTS + 1)

    def test_a_replica_from_before_a_restore_is_not_the_newest(self) -> None:
        nodes = self.found()
        self.bank.tool("backup", ALICE_SHARD, self.directory / "old.backup")
        for leader in nodes * 2:  # The old group gets a later term than the restored one will have.
            self.make_leader(leader)
        self.deposit_once(nodes[2], "before")
        nodes[2].stop()
        self.bank.tool("delete", ALICE_SHARD, "--yes")
        self.bank.tool("restore", self.directory / "old.backup", "--yes")
        self.deposit_once(nodes[0], "after")
        self.bank.end()

        compared = json.loads(run_offline("recover", nodes[2].data, nodes[0].data, "--json", check=False))

        def losses(node: AccountsNode) -> list[Any]:
            return [(loss["is_replaced"], loss["newest_on"]) for survivor in compared["survivors"]
                    for loss in survivor["losses"] if survivor["node"] == node.id and loss["group"] == ALICE_SHARD]
        self.assertEqual((losses(nodes[0]), losses(nodes[2])), ([], [(True, nodes[0].id)]))
        self.assertFalse(compared["has_several_clusters"])

    def test_a_survivor_reports_the_old_cluster_that_still_runs(self) -> None:
        nodes = self.found()
        nodes[0].stop()
        run_offline("recover", nodes[0].data, "--yes")
        copy = shutil.copytree(nodes[0].data, self.directory / "survivor")
        self.await_status(nodes[0].launch(), "/readyz")
        wait_until("both old nodes", lambda: metric(nodes[0], "caucus_foreign_nodes") == 2, TIMEOUT_SECONDS)
        self.await_output("a second cluster runs, and may accept writes. Its nodes 2 and 3 tried", "status")
        self.assertIn("Keep its old directory", warnings_of(nodes[0]))
        nodes[1].stop()
        self.assertIn("belong to several clusters", run_offline("recover", copy, nodes[1].data, check=False))


if __name__ == "__main__":
    skips.main(verbosity=2)
