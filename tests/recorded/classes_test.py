#!/usr/bin/env python3
"""Directories, backups and exports of class_node.cpp: collections, indexes, feeds, users, outside calls, workflows."""
from classes_scenario import answer_all, answer_some, list_changes, prepare, search
from recording import HOUR_MS, OPENING, RecordingTest, from_level, skips

from gateway_client import request
from mock_service import MockService


class Classes(RecordingTest, scenario="classes"):
    def prepare(self, directory):
        self.service = self.enterContext(MockService(answer_some))
        self.clusters.append(prepare(directory, self.service, dict.fromkeys((1, 2, 3), OPENING)))
        self.clock.attach(self.clusters[-1].nodes)
        return self.clusters[-1]

    def start(self, cluster):
        for node in cluster.nodes:
            node.launch()
        for node in cluster.nodes:
            node.await_start()

    def await_data(self, cluster, notes):
        for node in cluster.nodes:
            self.await_equal(lambda x=node: {name: request(x, f"/v1/actors/folder/{name}/read").json()
                                             for name in notes}, notes)
            self.await_equal(lambda x=node: search(x), ["alice", "bob", "imported"])

    def assert_goes_on(self, cluster):
        notes = self.facts["notes"]
        self.await_data(cluster, notes)
        self.await_equal(lambda: "status 400" in cluster.tool("dead-letters", status=None), True)
        self.assertEqual(cluster.call("errand/done/result"), "receipt:done early")
        self.assertEqual(cluster.call("errand/cancelled/status"), "cancelled")
        self.assertEqual(cluster.call("errand/sleeping/status"), "running")
        cluster.end()
        self.service.answer = answer_all
        self.set_clock(25 * HOUR_MS)
        self.start(cluster)
        for name in ("calling", "waiting"):
            cluster.call(f"errand/{name}/go_on", {"word": "late"})
        self.assertEqual([cluster.call(f"errand/{x}/result") for x in ("calling", "sleeping", "waiting")],
                         ["receipt:pending late", "receipt:sleeping early", "receipt:waiting late"])
        cluster.tool("resume", "folder/paused")
        added = {"alice": "receipt:pending", "bob": "pending-daily", "paused": "parked", "calling": "late",
                 "sleeping": "early", "waiting": "late"}
        self.await_data(cluster, {name: notes[name] + [text] for name, text in added.items()})
        self.assertEqual({x.path for x in self.service.requests}, {"/pending"})
        self.assertIn(self.facts["key"], {x.headers["Idempotency-Key"] for x in self.service.requests})

    @from_level(1)
    def directories(self):
        cluster = self.prepare(self.directory)
        self.start(cluster)
        self.await_data(cluster, self.facts["notes"])
        self.assertEqual(list_changes(cluster, self.facts["cursor"]), self.facts["changes"])
        self.assert_goes_on(cluster)

    @from_level(1)
    def backup(self):
        cluster = self.prepare(self.directory / "restored").init("--restore", self.directory / "backup")
        cluster.tool("destinations", "--release")
        self.assert_goes_on(cluster)

    @from_level(1)
    def export(self):
        cluster = self.prepare(self.directory / "imported").init()
        self.await_equal(lambda: search(cluster.nodes[0]), [])
        cluster.tool("import", "folder", self.directory / "folders.jsonl")
        self.await_data(cluster, self.facts["notes"])
        self.assertEqual(cluster.run_tool("export", "folder").stdout.splitlines()[1:-1],
                         (self.directory / "folders.jsonl").read_text().splitlines())


if __name__ == "__main__":
    skips.main(verbosity=2)
