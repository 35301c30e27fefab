#!/usr/bin/env python3
"""What an export carries besides small states, and what it says of the rest."""
import json
import time
import unittest

from document_case import DocumentCase
from e2e import wait_until
from gateway_client import TIMEOUT_SECONDS, request

HOUR_MS = 3_600_000


class Exports(DocumentCase):
    def export(self, cluster):
        done = cluster.run_tool("export", "document")
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(x) for x in done.stdout.splitlines()]

    def load(self, cluster, lines, *options, status=0):
        file = self.directory / "documents.jsonl"
        file.write_text("".join(json.dumps(x, separators=(",", ":")) + "\n" for x in lines))
        return cluster.tool("import", "document", file, *options, status=status)

    def test_timers_travel_with_their_actors(self):
        old, new = self.start(8), self.start(1)
        self.call_each(old, 20, "view_later", {"milliseconds": HOUR_MS})
        self.call_each(old, 2, "view_each", {"milliseconds": HOUR_MS})
        for _ in range(1200):  # More than a page.
            old.call("document/many/view_later", {"milliseconds": HOUR_MS})
        lines = self.export(old)
        self.load(new, lines)
        self.assertTrue(self.export(new) == lines)
        new.call("document/0/stop", {})
        new.call("document/1/view_later", {"milliseconds": HOUR_MS})
        timers = [x for x in self.export(new) if "timer" in x]
        self.assertEqual([x["name"] for x in timers if "timer_name" in x], ["1"])
        self.assertEqual(len({x["timer"] for x in timers if x["name"] == "1"}), 3)

        # Several shards have given the same ids, and now these timers also have the same time.
        now = str(time.time_ns())
        self.load(new, [{**x, "due_ns": now} if "timer" in x else x for x in lines], "--replace")
        wait_until("the timers", lambda: self.call_each(new, 20, "count") == [2, 2] + [1] * 18
                   and new.call("document/many/count") == 1200, TIMEOUT_SECONDS)
        self.assertEqual([x["name"] for x in self.export(new) if "timer" in x], ["0", "1"])
        self.load(new, [x for x in lines if "timer" not in x], "--replace", "--partial")
        self.assertEqual([x for x in self.export(new) if "timer" in x], [])

    def test_timers_are_not_imported_unasked_where_they_can_pay_again(self):
        destinations = self.directory / "destinations.json"
        destinations.write_text('{"payments": {"url": "http://127.0.0.1:1"}}')
        old, new = self.start(1), self.start(1, f"--destinations-file={destinations}")
        old.call("document/a/view", {"times": 1})
        self.load(new, self.export(old))
        old.call("document/b/view_later", {"milliseconds": HOUR_MS})
        lines, before = self.export(old), self.export(new)
        self.assertIn("may repeat outside calls", self.load(new, lines, status=1))
        new.tool("destinations", "payments", "--pause")
        self.assertIn("may repeat outside calls", self.load(new, lines, status=1))
        posted = request(new.nodes[0], "/v1/kinds/document/import?mode=replace&run=1",
                         "".join(json.dumps(x) + "\n" for x in lines).encode())
        self.assertIn(b"may repeat outside calls", posted.body)
        self.assertEqual(self.export(new), before)
        self.load(new, lines, "--yes")
        self.assertEqual(self.export(new), lines)

    def test_timers_are_not_imported_through_the_one_node_that_has_no_destination(self):
        destinations = self.directory / "destinations.json"
        destinations.write_text('{"payments": {"url": "http://127.0.0.1:1"}}')
        old, new = self.start(1), self.prepare_documents(1, count=2)
        new.nodes[1].options = [*new.nodes[1].options, f"--destinations-file={destinations}"]
        new.init()
        wait_until("both nodes", lambda: "payments" in new.run_tool("destinations", nodes=new.nodes[:1]).stdout,
                   TIMEOUT_SECONDS)
        new.call("document/nobody/count")
        old.call("document/b/view_later", {"milliseconds": HOUR_MS})
        file = self.directory / "documents.jsonl"
        file.write_text(old.run_tool("export", "document").stdout)
        self.assertIn("may repeat outside calls", new.run_tool("import", "document", file, nodes=new.nodes[:1]).stderr)
        route = "/v1/kinds/document/import?mode=replace&run=1"
        self.assertIn(b"may repeat outside calls", request(new.nodes[0], route, file.read_bytes()).body)
        self.assertEqual([x for x in self.export(new) if "timer" in x], [])
        self.assertEqual(request(new.nodes[0], route + "&timers=true", file.read_bytes()).status, 200)
        self.assertEqual(len([x for x in self.export(new) if "timer" in x]), 1)

    def test_the_largest_states_travel(self):
        old, new = self.start(2), self.start(1)
        old.call("document/a/measure", {"count": 100_000})
        old.call("document/b/measure", {"count": 200_000})
        lines = self.export(old)
        self.assertEqual(len(lines[1]["state"]["readings"]), 100_000)
        self.assertIn("stored", lines[2])
        self.load(new, lines)
        self.assertTrue(self.export(new) == lines)

    def test_an_export_that_lacks_something_is_refused(self):
        old, new = self.start(2), self.start(1)
        old.call("document/a/refuse_later", {})
        old.call("document/b/view", {"times": 7})
        wait_until("the dead letter", lambda: self.export(old)[-1]["left_out"] == {"dead_letters": 1}, TIMEOUT_SECONDS)
        lines = self.export(old)
        self.assertIn("--partial", self.load(new, lines, status=1))
        self.assertIn("it is cut", self.load(new, lines[:-1], "--partial", status=1))
        self.assertEqual(new.call("document/b/count"), 0)
        self.load(new, lines, "--partial")
        self.assertEqual(new.call("document/b/count"), 7)


if __name__ == "__main__":
    unittest.main()
