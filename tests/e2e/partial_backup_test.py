#!/usr/bin/env python3
"""A backup that lacks shards fails unless the operator asks for it, and a cluster that is restored from it says so."""
import json

from e2e import skips, wait_until
from gateway_client import TIMEOUT_SECONDS, balance, path_of, request
from operator_case import ALICE_SHARD, OPENING_CENTS, OperatorCase, metric, run_offline


class PartialBackup(OperatorCase):
    def test_a_backup_without_lost_shards_fails(self) -> None:
        nodes = self.found(5)
        for node in nodes[3:]:
            node.wipe()
        for node in nodes[3:]:
            node.launch()
        wait_until("lost shards", lambda: metric(nodes[0], "caucus_groups_lost"), TIMEOUT_SECONDS)
        wait_until("the catalog to know", lambda: any(x["state"] == "lost" for x in self.bank.groups().values()),
                   TIMEOUT_SECONDS)
        refused, partial = self.directory / "refused", self.directory / "partial"
        self.assertIn("--partial", self.bank.tool("backup-cluster", refused, status=1))
        self.assertFalse((refused / "cluster.json").exists())
        self.bank.tool("backup-cluster", partial, "--partial")
        self.assertEqual(json.loads((partial / "cluster.json").read_text())["format"], 2)
        self.assertIn("account/@", self.bank.tool("restore", partial, status=1))
        self.assertIn("account/@", run_offline("restore", partial, "--partial"))

    def test_a_restored_cluster_keeps_saying_that_a_shard_is_missing(self) -> None:
        nodes = self.found()
        self.bank.tool("delete", ALICE_SHARD, "--yes")
        self.await_health(nodes[0], "lost", "shard_missing")
        self.assertRegex(self.bank.tool("groups", "--all"), f"(?m)^{ALICE_SHARD} +missing ")
        self.assertNotIn("missing", self.bank.tool("begin", "account/@0-of-32"))
        folder = self.directory / "backup"
        self.assertIn(ALICE_SHARD, self.bank.tool("backup-cluster", folder, status=1))
        self.bank.tool("backup-cluster", folder, "--partial")
        self.bank.end()

        nodes = self.prepare()
        for node in nodes:
            self.await_status(node.launch(), "/livez")
        self.assertIn(ALICE_SHARD, self.bank.tool("init", "--restore", folder))
        self.assertEqual(balance(nodes[0], "customer-0"), OPENING_CENTS)
        for _ in range(2):
            for node in nodes:
                wait_until("a lost shard", lambda x=node: metric(x, "caucus_groups_lost") == 1, TIMEOUT_SECONDS)
            self.await_output(ALICE_SHARD, "status")
            self.assertNotEqual(request(nodes[0], path_of("alice", "balance")).status, 200)
            self.bank.end()
            for node in nodes:
                self.await_status(node.launch(), "/livez")


if __name__ == "__main__":
    skips.main(verbosity=2)
