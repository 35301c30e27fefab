#!/usr/bin/env python3
"""Zones, balancing and changes of groups, with real processes and the tool."""
import json
import unittest
import urllib.request

from e2e import QUICK_CAF, ProcessTest, wait_until
from placed_cluster import PlacedCluster, Refused


class Balance(ProcessTest):
    def found(self, zones):
        x = PlacedCluster(self.directory / "nodes", QUICK_CAF)
        self.clusters.append(x)
        for node, zone in zip(x.prepare(len(zones)).nodes, zones):
            node.options.append(f"--zone={zone}")
        return x.init()

    def wait_for(self, x, words, *command):
        return wait_until(f"'{words}'", lambda: words in (said := x.tool(*command, status=None)) and said, 90, poll=0.2)

    def test_groups_spread_to_a_third_zone(self):
        x = self.found("aab")
        self.assertEqual(x.nodes[0].ask("begin 0 12 1"), "0")
        self.assertRegex(x.tool("nodes"), r"ZONE(?s:.*)groups that lose their majority with one zone: 13")
        self.assertEqual(x.tool("groups", "--all").count("loses its majority with the zone a"), 12)
        with urllib.request.urlopen(f"http://{x.nodes[0].address}/metrics") as page:
            self.assertIn('caucus_group_at_zone_risk{group="tally/0",critical_zone="a"} 1', page.read().decode())
        self.assertRegex(x.tool("may-i-stop", "--zone", "a", status=1), "no: .* too many of its 3 voters in the zone a")
        self.wait_for(x, "yes: all groups keep their majority without the zone b", "may-i-stop", "--zone", "b")
        self.assertIn("knows no zone 'c'", x.tool("may-i-stop", "--zone", "c", status=2))

        x.tool("balance", "--pause")
        new = x.add(f"--join-at={x.nodes[0].address}", "--zone=C")

        def join():
            try:
                return new.start()
            except Refused:  # A busy machine may not answer within the second that a start waits.
                return None
        wait_until("an id", join, 60)
        plan = self.wait_for(x, "Next round: 12 replicas", "balance", "--dry-run")
        self.assertRegex(plan, rf"tally/0 +replica +\d +{new.id} +zones(?s:.*)balancing is paused")
        x.tool("balance", "--resume")
        wait_until("an even cluster", lambda: "nothing to even out" in (said := x.tool("balance"))
                   and "lose their majority" not in said, 120, poll=0.2)
        shares = json.loads(x.tool("balance", "--json"))["nodes"]
        self.assertEqual(sorted(n["replicas"] for n in shares), [6, 6, 12, 12])
        self.assertEqual({n["zone"] for n in shares}, set("abc"))

        self.wait_for(x, "yes: ", "may-i-stop", "--zone", "a")
        x.nodes[2].kill()
        self.wait_for(x, "would lose its majority", "may-i-stop", "--zone", "a")
        x.nodes[2].start()
        self.wait_for(x, "yes: ", "may-i-stop", "--zone", "a")
        for node in x.nodes[:2]:
            node.kill()
        self.assertEqual(new.ask("probe 12"), "0")

    def test_a_group_and_a_kind_are_configured(self):
        x = self.found("abc")
        x.tool("begin", "tally/a", "--set", "sessions-max=50")
        self.assertIn("add --yes", x.tool("configure", "tally/a", "--replicas", "1", status=2))
        self.assertEqual(x.tool("configure", "tally/a", "--replicas", "1", "--on", "2", "--unset", "sessions-max",
                                "--set", "snapshot-entries=7", "--yes"),
                         "replicas: 1\nchosen nodes: 2\nsnapshot-entries: 7\n")
        wait_until("one replica", lambda: x.groups()["tally/a"]["nodes"] == [2], 60, poll=0.2)
        self.assertEqual(x.tool("configure", "tally", "--replicas", "3"), "replicas: 3\n")
        wait_until("three replicas", lambda: x.groups()["tally/a"]["nodes"] == [1, 2, 3], 60, poll=0.2)
        x.tool("configure", "tally/a", "--anywhere")
        self.assertEqual(x.groups()["tally/a"]["chosen"], [])
        x.tool("configure", "tally/a", "--replicas", "5")
        self.wait_for(x, "has 3 of its 5 replicas", "groups", "--all")
        self.assertIn("both set and unset", x.tool("configure", "tally/a", "--set", "sessions-max=5", "--unset",
                                                   "sessions-max", status=1))
        self.assertIn("nothing to change", x.tool("configure", "tally/a", status=1))
        self.assertIn("no group 'tally/b'", x.tool("configure", "tally/b", "--replicas", "3", status=1))
        with self.assertRaisesRegex(Refused, "--zone has at most 63 letters"):
            x.add("--zone=a/b").start()


if __name__ == "__main__":
    unittest.main()
