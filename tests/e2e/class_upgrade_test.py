#!/usr/bin/env python3
"""A cluster of accounts changes from the form with atoms to the class, node by node and under load."""
import tempfile
import unittest
from pathlib import Path

from accounts_cluster import AccountsCluster, Client
from e2e import BUILD, QUICK_CAF, released_program, skips, wait_until
from gateway_client import balance, call, request, wait_until_serving
from placed_cluster import Refused

ACCOUNTS, OPENING_CENTS = 300, 100


class ClassUpgrade(unittest.TestCase):
    def test_from_this_build(self):
        self.upgrade_from(BUILD / "bin/example-accounts_with_atoms")

    def test_from_the_release(self):
        self.upgrade_from(released_program("example-accounts_with_atoms"))

    def upgrade_from(self, old_program):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="caucus-classes-")))
        cluster = AccountsCluster(directory, [*QUICK_CAF, "--caucus.compare-entries=50"], old_program)
        self.addCleanup(cluster.end)
        cluster.prepare(3).init()
        wait_until_serving(cluster.nodes)
        first = cluster.nodes[0]
        load = Client("accounts_load", cluster)
        self.assertEqual(load.ask(f"open {ACCOUNTS} {OPENING_CENTS}"), "0")
        self.assertEqual(load.ask(f"start {ACCOUNTS} 4"), "started")
        call(first, "alice", "deposit", {"cents": 100}, "opening")
        cheque = call(first, "alice", "cheque", {"to": "bob", "cents": 30, "seconds": 9999}, "long").json()

        def overdraw(name, key):
            return call(first, name, "transfer", {"to": "bob", "cents": 1}, key).json()["code"]

        for node in cluster.nodes:
            self.assertIsInstance(overdraw("early", f"before {node.id}"), int)
            cluster.tool("may-i-stop", node.id, "--wait")
            short = call(first, "alice", "cheque", {"to": "eve", "cents": 1, "seconds": 5}, f"short {node.id}")
            self.assertEqual(short.status, 200)
            node.stop()
            node.program = BUILD / "bin/example-accounts"
            node.start()
            wait_until_serving([node])
        keys = map(str, range(1_000_000))
        wait_until("the switch", lambda: overdraw("early", next(keys)) == "low_balance", 120, poll=0.1)
        self.assertGreater(int(load.ask("stop").split()[0]), 0)
        self.assertEqual(cluster.total(ACCOUNTS), ACCOUNTS * OPENING_CENTS)
        self.assertEqual([overdraw("late", "same key") for _ in range(2)], ["low_balance"] * 2)
        self.assertEqual(Client("example-accounts_client", cluster).ask("list la"), "")
        self.assertIn(b'"low_balance"', request(first, "/v1/openapi.json").body)

        for node in cluster.nodes:
            node.kill()
        first.program = old_program
        self.assertRaises(Refused, first.start)
        first.program = BUILD / "bin/example-accounts"
        for node in cluster.nodes:
            node.start()
        call(first, "bob", "cash", {"from": "alice", "id": cheque}, "cash")
        wait_until("the cheques", lambda: (balance(first, "alice"), balance(first, "bob")) == (70, 30), 120, poll=0.1)
        self.assertEqual(Client("example-accounts_client", cluster).ask("list ea"), "early")
        self.assertEqual(cluster.total(ACCOUNTS), ACCOUNTS * OPENING_CENTS)
        self.assertEqual(cluster.actors()["dead_letters"], 0)
        for log in directory.glob("node-*.log"):
            self.assertNotIn("event=quarantined", log.read_text(errors="replace"))


if __name__ == "__main__":
    skips.main()
