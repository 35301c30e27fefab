#!/usr/bin/env python3
"""What nodes tell over HTTP about each other while they die and come back; over TLS with CAUCUS_TEST_TLS=1."""
import json
import os
import ssl
import time
import unittest
from typing import Any

from e2e import ProcessTest, wait_until
from web import fetch

ROUNDING_MS = 2


class Status(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = self.cluster()
        self.nodes.start()

    def certificate(self) -> ssl.SSLContext | None:
        if "CAUCUS_TEST_TLS" not in os.environ:
            return None
        files = self.nodes.directory
        shown = ssl.create_default_context(cafile=files / "ca.pem")
        shown.load_cert_chain(files / "node-127.0.0.1.pem", files / "node-127.0.0.1-key.pem")
        return shown

    def read(self, node: int, path: str) -> Any:
        members = dict(x.split("=") for x in self.nodes.member_list)
        status, text = fetch(int(members[str(node)].split(":")[1]), path, tls=self.certificate())
        self.assertEqual(status, 200, text)
        return json.loads(text)

    def wait_for_states(self, *expected: str) -> None:
        """Until all that run say the same of all."""
        running = [x.id for x in self.nodes.nodes if x.is_running()]

        def agree() -> bool:
            told = [[x["state"] for x in self.read(node, "/v1/status")["nodes"]] for node in running]
            return all(x == list(expected) for x in told)
        wait_until(f"{expected}", agree, 30)

    def test_nodes_tell_who_has_died_and_since_when(self) -> None:
        self.wait_for_states("ready", "ready", "ready")
        killed = time.time() * 1000
        self.nodes.node(3).kill()
        self.wait_for_states("ready", "ready", "silent")
        lost = self.read(1, "/v1/status")["nodes"][2]
        self.assertFalse(lost["is_connected"])
        self.assertTrue(killed - ROUNDING_MS <= lost["since_ms"] <= time.time() * 1000 + ROUNDING_MS, (killed, lost))
        self.assertRegex(lost["problems"][0], r"^node 3 has been silent for \d+ s: .")
        wait_until("a degraded group", lambda: [x["problem"] for x in self.read(1, "/v1/groups?only=trouble")["groups"]]
                   == ["is degraded: node_disconnected"], 20)
        self.nodes.node(3).start()
        self.wait_for_states("ready", "ready", "ready")
        self.assertGreater(self.read(1, "/v1/status")["nodes"][2]["since_ms"], lost["since_ms"])

    def test_a_node_without_its_majority_names_the_groups_in_trouble(self) -> None:
        wait_until("a leader's first entry", lambda: self.read(1, "/v1/status")["executed"] > 0, 20)
        self.assertGreater(self.read(1, "/v1/groups")["groups"][0]["executed"], 0)
        wait_until("its applied index", lambda: self.read(1, "/v1/groups")["groups"][0]["applied"] > 0, 20)
        wait_until("the disk's size", lambda: self.read(1, "/v1/status")["disk"]["size_bytes"] > 0, 20)
        for node in (2, 3):
            self.nodes.node(node).kill()
        self.wait_for_states("not_ready", "silent", "silent")
        trouble = wait_until("a group without a leader", lambda: self.read(1, "/v1/groups?only=trouble")["groups"], 20)
        self.assertEqual([x["group"] for x in trouble], [x["group"] for x in self.read(1, "/v1/groups")["groups"]])
        wait_until("the count", lambda: self.read(1, "/v1/status")["groups"]["without_leader"] == 1, 20)


if __name__ == "__main__":
    unittest.main(verbosity=2)
