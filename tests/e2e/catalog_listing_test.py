#!/usr/bin/env python3
"""The commands that list from the catalog ask a node whose copy of it is stale."""
import json
import threading
import unittest

from tool_test import FakeNodes, run

STALE = {"node": 1, "nodes": [{"node": 1, "state": "draining", "is_connected": True}], "problem": ""}
CURRENT = {"node": 1, "nodes": [{"node": 1, "state": "active", "is_connected": True}], "problem": ""}
REFRESH = "/v1/cluster?fresh=true"
GROUPS = "/v1/cluster/groups?limit=1000"
NO_LEADER = (503, {"error": "no_leader", "message": "the catalog has no leader"})


class CatalogListing(FakeNodes):
    def setUp(self):
        super().setUp()
        self.behind = self.node()
        self.behind.answers.update({"/v1/cluster": (200, STALE), REFRESH: (200, CURRENT),
                                    "/v1/actor-stats": (200, {"node": 1, "groups": []}),
                                    GROUPS: (200, {"groups": [{"group": "tally/4", "state": "open"}]})})

    def listing(self, *words):
        return json.loads(self.done(*words, "--json", "--nodes", self.behind.address))

    def dead_letters_warning(self):
        printed = run("dead-letters", "--nodes", self.behind.address)
        self.assertEqual(printed.returncode, 1)
        self.assertIn("may be incomplete", printed.stderr)
        return printed.stderr

    def add_node_to_current_catalog(self):
        joined = self.node()
        record = {"node": 2, "address": joined.address, "is_connected": True}
        self.behind.answers[REFRESH] = (200, {**CURRENT, "nodes": [*CURRENT["nodes"], record]})
        return joined

    def test_the_node_catches_up_first(self):
        self.assertEqual(self.listing("groups", "--all")["problem"], "")
        self.assertEqual(self.behind.paths()[-2:], [REFRESH, GROUPS])
        self.assertEqual(self.listing("nodes"), CURRENT)

    def test_a_list_that_may_be_out_of_date_says_so(self):
        self.behind.answers[REFRESH] = NO_LEADER
        for words in (["nodes"], ["groups", "--all"], ["actors"]):
            self.assertRegex(self.listing(*words)["problem"], "current catalog failed.*has no leader")
        printed = run("groups", "--all", "--nodes", self.behind.address)
        self.assertIn("tally/4", printed.stdout)
        self.assertIn("may be out of date", printed.stderr)
        self.assertIn("has no leader", self.dead_letters_warning())

    def test_a_catalog_without_a_majority_is_not_waited_for(self):
        self.behind.answers["/v1/cluster"] = (200, {**STALE, "problem": "the catalog needs a majority"})
        self.assertEqual(self.listing("groups", "--all")["problem"], "the catalog needs a majority")
        self.assertNotIn(REFRESH, self.behind.paths())

    def test_a_refresh_that_hangs_is_not_repeated(self):
        serve, ended = self.behind.serve, threading.Event()
        self.addCleanup(ended.set)
        refreshes = []

        def hang_in_refresh(request, body):
            if request.path != REFRESH:
                return serve(request, body)
            refreshes.append(request.path)
            self.behind.answers["/v1/cluster"] = (200, {**STALE, "problem": "the catalog needs a majority"})
            return ended.wait(60)
        self.behind.serve = hang_in_refresh
        self.assertEqual(self.listing("nodes")["problem"], "the catalog needs a majority")
        self.assertEqual(len(refreshes), 1)

    def test_dead_letters_reports_a_loss_that_the_catalog_has_not_recorded(self):
        self.behind.answers[GROUPS] = (200, {"groups": [{"group": "tally/4", "state": "open", "health": "lost"}]})
        self.assertIn("1 group is lost", self.dead_letters_warning())

    def test_a_node_that_the_stale_copy_lacks_is_asked(self):
        joined = self.add_node_to_current_catalog()
        joined.answers["/v1/actor-stats"] = (200, {"node": 2, "groups": [{"group": "tally/4", "dead_letters": 3}]})
        summary = self.listing("actors")
        self.assertEqual((summary["dead_letters"], summary["problem"]), (3, ""))
        self.assertEqual(self.behind.paths().count(REFRESH), 1)

    def test_dead_letters_reports_groups_whose_nodes_do_not_answer(self):
        self.add_node_to_current_catalog().hangs_up = True
        groups = [{"group": "tally/4", "state": "open", "nodes": [1, 2]},
                  {"group": "tally/5", "state": "closed", "nodes": [2]}]
        self.behind.answers[GROUPS] = (200, {"groups": groups})
        self.assertEqual(self.listing("dead-letters")["dead_letters"], [])
        groups.append({"group": "tally/6", "state": "open", "nodes": [2]})
        self.assertIn("1 group is not open on any node that has answered", self.dead_letters_warning())

    def test_dead_letters_reports_shards_that_their_node_has_not_opened_yet(self):
        shards = [{"group": f"tally/@{i}-of-3", "state": "open", "nodes": [1], "has_begun": True} for i in range(3)]
        self.behind.answers[GROUPS] = (200, {"groups": shards})
        self.behind.answers["/v1/actor-stats"] = (200, {"node": 1, "groups": [{"group": "tally/@0-of-3"}]})
        self.assertIn("2 groups are not open", self.dead_letters_warning())
        shards[1]["has_begun"] = False
        shards[2]["state"] = "closed"
        self.assertEqual(self.listing("dead-letters")["dead_letters"], [])

    def test_commands_for_a_kind_refresh_the_catalog_once(self):
        self.behind.answers[GROUPS] = (200, {"groups": [{"group": "tally/4", "state": "open", "is_placed": True}]})
        self.assertIn("would delete", self.done("delete-kind", "tally", "--dry-run", "--nodes", self.behind.address))
        self.assertEqual(self.behind.paths().count(REFRESH), 1)
        self.assertIn("groups: 1", self.done("snapshot-kind", "tally", "--nodes", self.behind.address))
        self.assertEqual(self.behind.paths().count(REFRESH), 2)

    def test_commands_for_a_kind_refuse_a_stale_catalog(self):
        # Unlike a missing leader, this error isn't retried until the timeout.
        self.behind.answers[REFRESH] = (500, {"error": "machine_failed", "message": "the catalog has failed"})
        for words in (["delete-kind", "tally", "--yes"], ["snapshot-kind", "tally"]):
            printed = run(*words, "--nodes", self.behind.address)
            self.assertNotEqual(printed.returncode, 0)
            self.assertIn("the catalog has failed", printed.stderr)
        self.assertNotIn(GROUPS, self.behind.paths())

    def test_snapshot_kind_tries_a_node_that_does_not_answer_only_once(self):
        joined = self.add_node_to_current_catalog()
        joined.hangs_up = True
        groups = [{"group": f"tally/{i}", "state": "open", "is_placed": True, "nodes": [2]} for i in range(3)]
        self.behind.answers[GROUPS] = (200, {"groups": groups})
        printed = run("snapshot-kind", "tally", "--nodes", self.behind.address)
        self.assertEqual(printed.returncode, 1)
        self.assertIn("may execute old commands again: 3", printed.stderr)
        self.assertEqual(sum(x.endswith("/execution") for x in joined.paths()), 1)

    def test_skip_names_the_members_that_are_not_connected(self):
        self.behind.answers["/v1/groups/orders/execution"] = (200, {
            "node": 1, "members": [1, 2], "configuration": 1, "finished": 5, "unknown_until": 0, "since_ns": 0,
            "stopped_in": {"index": 0, "time_ns": 0, "position": 0}, "promised": [], "decided": [], "problem": "",
            "needs_restart": False})
        warning = self.refused(1, "skip", "orders", "--dry-run", "--nodes", self.behind.address)
        self.assertIn("node 2 isn't connected", warning)
        self.assertNotIn("node 1 isn't connected", warning)

    def test_a_node_without_a_catalog_is_not_taken_for_an_empty_cluster(self):
        self.behind.answers["/v1/cluster"] = (200, {"nodes": [], "problem": "this node hasn't found the catalog"})
        for words in (["groups", "--all"], ["actors"], ["dead-letters"], ["skip", "tally/4", "--dry-run"]):
            self.assertIn("hasn't found the catalog", self.refused(1, *words, "--nodes", self.behind.address))


if __name__ == "__main__":
    unittest.main()
