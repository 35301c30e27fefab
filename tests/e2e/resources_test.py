#!/usr/bin/env python3
"""A node's memory and disk while its actors grow, shrink, or meet a limit."""
import json
import re
import socket
import unittest
from contextlib import ExitStack
from pathlib import Path

from document_case import MIB, SMALL_MEMORY, DocumentCase, disk_bytes
from e2e import wait_until
from gateway_client import TIMEOUT_SECONDS, request
from operator_case import status_of


def peak_bytes(node):
    return 1024 * int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[1])


def bytes_read_for(node, path):
    """From files. The least of some attempts, because compactions read too."""
    def total():
        return int(re.search(r"rchar: (\d+)", Path(f"/proc/{node.process.pid}/io").read_text())[1])

    def attempt():
        before = total()
        assert request(node, path).status == 200
        return total() - before
    return min(attempt() for _ in range(10))


def make_snapshots(cluster):
    for shard in range(2):
        cluster.tool("snapshot", f"document/@{shard}-of-2")


class Resources(DocumentCase):
    def await_shrinking(self, cluster, fill, empty):
        node = cluster.nodes[0]
        self.call_each(cluster, 300, *fill)
        make_snapshots(cluster)
        self.assertGreater(disk_bytes(node), 50_000_000)
        self.call_each(cluster, 300, empty, {})
        wait_until("the disk", lambda: disk_bytes(node) < 12_000_000, TIMEOUT_SECONDS, poll=0.2)

    def test_erased_actors_leave_the_disk(self):
        self.await_shrinking(self.start(2, SMALL_MEMORY), ("write", {"bytes": 100_000}), "remove")

    def test_cleared_collections_leave_the_disk(self):
        self.await_shrinking(self.start(2, SMALL_MEMORY), ("note", {"count": 100, "bytes": 1000}), "clear")

    def test_ten_names_are_found_without_reading_the_others(self):
        cluster, file = self.start(2, SMALL_MEMORY), self.directory / "documents.jsonl"
        state = json.dumps({"folder": 0, "views": 0, "text": "x" * 200, "readings": []})
        file.write_text("".join(f'{{"name":"{x}","state":{state}}}\n' for x in range(30_000)))
        cluster.tool("import", "document", file)
        self.assertGreater(disk_bytes(cluster.nodes[0], "db-*.sst"), 4 * MIB)
        self.assertLess(bytes_read_for(cluster.nodes[0], "/v1/kinds/document/actors?limit=10"), MIB / 4)

    def test_the_first_elements_are_found_without_passing_the_erased_ones(self):
        cluster = self.start(1, SMALL_MEMORY)
        self.call_each(cluster, 600, "write", {"bytes": 100_000})  # So the erased ones aren't worth a compaction.
        cluster.call("document/queue/note", {"count": 8000, "bytes": 500})
        cluster.tool("snapshot", "document/@0-of-1")
        cluster.call("document/queue/drop", {"first": 1, "count": 7900})
        cluster.tool("snapshot", "document/@0-of-1")
        self.assertEqual(cluster.call("document/queue/oldest"), 10)
        self.assertLess(bytes_read_for(cluster.nodes[0], "/v1/actors/document/queue/oldest"), MIB / 4)

    def test_idle_shards_leave_their_memory_to_a_busy_one(self):
        cluster = self.start(64, f"--caucus.actor-memory-bytes={8 * MIB}")
        cluster.call("document/busy/write", {"bytes": 800_000})
        for _ in range(20):
            cluster.call("document/busy/view", {"times": 1})
        self.assertEqual(disk_bytes(cluster.nodes[0], "db-*"), 0)

    def test_states_beyond_the_memory_survive_a_kill(self):
        cluster = self.start(2, SMALL_MEMORY)
        self.call_each(cluster, 200, "write", {"bytes": 50_000})
        make_snapshots(cluster)
        self.call_each(cluster, 100, "write", {"bytes": 50_000})
        texts = self.call_each(cluster, 200, "read")
        cluster.nodes[0].kill()
        cluster.nodes[0].start()
        self.assertTrue(self.call_each(cluster, 200, "read") == texts)

    def test_without_memory_and_disk_a_node_refuses_commands_until_there_is_room(self):
        cluster = self.prepare_documents(1, SMALL_MEMORY)
        node = cluster.nodes[0]
        self.give_small_disk(node)
        cluster.init()
        cluster.call("document/a/write", {"bytes": 100_000})
        cluster.tool("configure", "document", "--feed", "on")
        self.fill_disk(node)
        statuses = []
        while len(statuses) < 500 and 503 not in statuses:  # The log has room for them, but the feed hasn't.
            statuses.append(request(node, "/v1/actors/document/a/view", {"times": 1}).status)
        self.assertEqual(statuses[-1], 503)
        self.assertEqual(status_of(node, "/readyz"), 503)
        self.assertIn(b"actor-memory-bytes is used up", request(node, "/readyz").body)
        self.free_disk(node)
        self.await_status(node, "/readyz")
        self.assertIn("1000000 bytes", cluster.tool("configure", "document", "--feed", "on", "--feed-bytes", 1000000))
        views = cluster.call("document/a/view", {"times": 0})
        self.assertTrue(statuses.count(200) <= views <= statuses.count(200) + statuses.count(504), (views, statuses))

    def test_slow_readers_of_large_pages_share_one_budget(self):
        cluster, search = self.start(4), "/v1/search/document/folder?query="
        node = cluster.nodes[0]
        self.call_each(cluster, 100, "write", {"bytes": 300_000})
        self.assertEqual(request(node, search + "count").status, 200)
        before = peak_bytes(node)
        with ExitStack() as stack:
            host, port = node.address.split(":")
            readers = [stack.enter_context(socket.create_connection((host, port), TIMEOUT_SECONDS)) for _ in range(40)]
            for reader in readers:
                reader.sendall(f"GET {search}read HTTP/1.1\r\nHost: {node.address}\r\n\r\n".encode())
            statuses = [reader.recv(12).split()[1] for reader in readers]
            self.assertEqual(request(node, search + "count").status, 200)
        self.assertEqual(set(statuses), {b"200", b"503"})
        self.assertLess(peak_bytes(node) - before, 768 * MIB)
        self.await_status(node, search + "read")


if __name__ == "__main__":
    unittest.main()
