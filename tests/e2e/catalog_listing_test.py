#!/usr/bin/env python3
"""`caucus nodes` and `caucus groups --all` ask a node whose copy of the catalog is behind."""
import json
import threading
import unittest

from tool_test import FakeNodes, run

PAST = {"nodes": [{"node": 1, "state": "draining"}], "problem": ""}
CURRENT = {"nodes": [{"node": 1, "state": "active"}], "problem": ""}
REFRESH = "/v1/cluster?fresh=true"
GROUPS = "/v1/cluster/groups?limit=1000"


class CatalogListing(FakeNodes):
    def setUp(self):
        super().setUp()
        self.behind = self.node()
        self.behind.answers.update({"/v1/cluster": (200, PAST), REFRESH: (200, CURRENT),
                                    GROUPS: (200, {"groups": [{"group": "tally/4", "state": "open"}]})})

    def listing(self, *words):
        return json.loads(self.done(*words, "--json", "--nodes", self.behind.address))

    def test_the_node_catches_up_first(self):
        self.assertEqual(self.listing("groups", "--all")["problem"], "")
        self.assertEqual(self.behind.paths()[-2:], [REFRESH, GROUPS])
        self.assertEqual(self.listing("nodes"), CURRENT)

    def test_a_list_that_may_be_out_of_date_says_so(self):
        self.behind.answers[REFRESH] = (503, {"error": "no_leader", "message": "the catalog has no leader"})
        for words in (["nodes"], ["groups", "--all"]):
            self.assertRegex(self.listing(*words)["problem"], "current catalog failed.*has no leader")
        printed = run("groups", "--all", "--nodes", self.behind.address)
        self.assertIn("tally/4", printed.stdout)
        self.assertIn("may be out of date", printed.stderr)

    def test_a_catalog_without_a_majority_is_not_waited_for(self):
        self.behind.answers["/v1/cluster"] = (200, {**PAST, "problem": "the catalog needs a majority"})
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
            self.behind.answers["/v1/cluster"] = (200, {**PAST, "problem": "the catalog needs a majority"})
            return ended.wait(60)
        self.behind.serve = hang_in_refresh
        self.assertEqual(self.listing("nodes")["problem"], "the catalog needs a majority")
        self.assertEqual(len(refreshes), 1)

    def test_dead_letters_reports_a_loss_that_the_catalog_has_not_recorded(self):
        self.behind.answers[GROUPS] = (200, {"groups": [{"group": "tally/4", "state": "open", "health": "lost"}]})
        printed = run("dead-letters", "--nodes", self.behind.address)
        self.assertEqual(printed.returncode, 1)
        self.assertIn("incomplete", printed.stderr)


if __name__ == "__main__":
    unittest.main()
