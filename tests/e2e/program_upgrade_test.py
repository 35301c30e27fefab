#!/usr/bin/env python3
"""Two real builds of one program take turns on the nodes, while nodes and clients of both order."""
import json
import os
import unittest
from unittest import mock

from e2e import BUILD, QUICK_CAF, ProcessTest, wait_until
from placed_cluster import PlacedCluster, PlacedNode, Refused

OLD, NEW = BUILD / "bin/shop_node_1", BUILD / "bin/shop_node_2"
# Logs are short, so a replica that is behind needs a snapshot. A busy machine may need long for an election.
OPTIONS = [*QUICK_CAF, "--caucus.snapshot-entries=50", "--caucus.snapshot-interval-ms=200",
           "--caucus.compare-entries=40", "--caucus.segment-bytes=262144", "--caucus.proposal-timeout-ms=60000",
           "--caucus.defer-upgrades=true"]


class ProgramUpgrade(ProcessTest):
    def setUp(self):
        super().setUp()
        self.x = PlacedCluster(self.directory / "nodes", OPTIONS)
        self.clusters.append(self.x)
        for node in self.x.prepare(4).nodes:
            node.program = OLD
        self.x.init()

    def client(self, program):
        client = PlacedNode(self.x.directory / f"node-client-{program.name}", [])
        client.program = program
        self.addCleanup(client.kill)
        with mock.patch.dict(os.environ, CAUCUS_NODES=",".join(x.address for x in self.x.nodes)):
            return client.start()

    def end_load(self, process):
        orders, failures = map(int, process.ask("report").split())
        failed = [x for x in process.data.with_suffix(".log").read_text().splitlines() if "failure:" in x]
        self.assertEqual(failures, 0, failed[:5])
        self.assertGreater(orders, 0)

    def restart(self, node, program, loses_disk=False):
        self.x.tool("may-i-stop", node.id, "--wait")
        self.end_load(node)
        node.stop()
        if loses_disk:
            node.wipe()
        node.program = program
        node.start()
        wait_until("its replicas", lambda: "is ready" in self.readiness(node), 60, poll=0.2)
        node.ask("load")

    def readiness(self, node):
        states = {x["node"]: x["state"] for x in json.loads(self.x.tool("status", "--json", status=None))["nodes"]}
        return f"is {states.get(node.id)}" if not self.x.books()["unreachable"] else "lacks replicas"

    def kinds(self):
        return {x["kind"]: x for x in json.loads(self.x.tool("kinds", "--json"))["kinds"]}

    def wait_for_version(self, version):
        def is_reached():
            kinds = self.kinds()
            return [(x["version"], x["unswitched"]) for x in kinds.values()] == [(version, 0)] * 2
        wait_until(f"version {version}", is_reached, 60, poll=0.2)

    def test_upgrade_rollback_drain_and_lost_disks_under_load(self):
        one, two, three, four = self.x.nodes
        self.wait_for_version(1)
        clients = [self.client(OLD), self.client(NEW)]
        for process in (*self.x.nodes, *clients):
            process.ask("load")
        self.assertRegex(clients[1].ask("audit alice"), "^refused .*audit")

        for node in (two, three, four):
            self.restart(node, NEW)
        for name in ("alice", "_"):
            self.assertRegex(two.ask(f"audit {name}"), "^refused .*all nodes run")
        # A node tells the others of a new program only once that has replayed its replicas.
        wait_until("all programs", lambda: all(x["state"] != "not_offered" for x in self.kinds()["shop"]["programs"]),
                   60, poll=0.2)
        self.assertRegex(self.x.tool("kinds"), rf"(?s)shop +version 1 +{one.id}: version 1; .*: version 2 \(new\)"
                                               rf".*waits: node {one.id} still runs the old program")
        self.assertIn("still runs the old program", self.x.tool("upgrade", "shop", status=1))
        self.restart(one, OLD, loses_disk=True)
        self.restart(four, OLD)
        self.x.tool("drain", three.id, "--no-wait")
        wait_until("the drain", lambda: all(three.id not in x["nodes"] for x in self.x.groups().values()
                                            if x["is_placed"]), 120, poll=0.2)
        self.x.tool("keep", three.id)

        for node in (one, four):
            self.restart(node, NEW)
        wait_until("the deferral", lambda: "defer-upgrades" in self.kinds()["shop"]["waits_for"], 30, poll=0.2)
        self.assertEqual(self.x.tool("upgrade", "--all"),
                         "shop: version 2 is in force\n_/main: version 2 is in force\n")
        self.wait_for_version(2)
        self.assertEqual([two.ask("audit alice"), clients[1].ask("audit alice"), clients[1].ask("audit _")],
                         ["1", "2", "1"])
        self.restart(two, NEW)  # Meanwhile the old client reads results of version 2.
        for process in (*self.x.nodes, *clients):
            self.end_load(process)

        four.stop()
        four.program = OLD
        with self.assertRaisesRegex(Refused, "too old for the kind 'shop': it has version 1, and the cluster has "
                                             "switched to version 2"):
            four.start()
        logs = "".join(x.read_text() for x in self.x.directory.glob("*.log"))
        self.assertNotIn("quarantined", logs)
        self.assertIn("event=snapshot_received", one.data.with_suffix(".log").read_text())


if __name__ == "__main__":
    unittest.main()
