#!/usr/bin/env python3
"""A node's memory and disk while its actors grow, shrink, or meet a limit."""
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
