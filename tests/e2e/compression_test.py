#!/usr/bin/env python3
"""Large values of real nodes: compressed in the log, whole after a kill, and readable by the tools."""
import json
import subprocess
import sys
import unittest
from typing import Any

from e2e import BUILD, QUICK, ROOT, ProcessTest, wait_until
from store_cluster import StoreCluster, ask

VALUE = b"the same words again, " * 10_000


def lines_of(*command: Any) -> list[dict[str, Any]]:
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=True)
    return [json.loads(line) for line in done.stdout.splitlines()]


class Compression(ProcessTest):
    def store_with_value(self) -> StoreCluster:
        cluster = StoreCluster(BUILD / "bin" / "caucus-kv", self.directory, 3, QUICK)
        self.clusters.append(cluster)
        cluster.start()
        node = cluster.nodes[0]
        wait_until("a put", lambda: ask(node.client, "PUT", "/v1/data/a", VALUE).status == 200, 30)
        self.assert_all_have_value(cluster)
        cluster.end()
        return cluster

    def assert_all_have_value(self, cluster: StoreCluster) -> None:
        for node in cluster.nodes:
            wait_until("the value", lambda: ask(node.client, "GET", "/v1/data/a?raw").body == VALUE, 30)

    def stored_entries(self, directory: Any) -> list[dict[str, Any]]:
        records = lines_of(BUILD / "bin" / "caucus", "log", "dump", directory, "--json", "--payloads")
        self.assertEqual(records, lines_of(sys.executable, ROOT / "scripts" / "read_wal.py", "--payloads", directory))
        return [entry for record in records for entry in record.get("entries", [])]

    def test_a_large_value_is_small_in_each_log_and_whole_after_a_kill(self) -> None:
        cluster = self.store_with_value()
        for node in cluster.nodes:
            stored = self.stored_entries(node.directory)
            self.assertIn("compressed", {x["kind"] for x in stored})
            self.assertLess(max(x["bytes"] for x in stored), len(VALUE) / 20)
            exported = lines_of(BUILD / "bin" / "caucus", "log", "export", node.directory, "--group", "kv",
                                "--payloads")
            self.assertEqual({x["kind"] for x in exported if VALUE.hex() in x["payload"]}, {"command"})
        for node in cluster.nodes:
            node.start()
        self.assert_all_have_value(cluster)


if __name__ == "__main__":
    unittest.main(verbosity=2)
