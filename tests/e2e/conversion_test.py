#!/usr/bin/env python3
"""A large shard of release 0.3.0 moves into the database, while its nodes are killed."""
import hashlib
from pathlib import Path

from document_case import MIB, DocumentCase, disk_bytes
from e2e import BUILD, skips, wait_until
from outside_programs import compile_program, released_library

SOURCE = Path(__file__).with_name("document_node.cpp")
COUNT, BYTES, SECONDS = 600, 500_000, 300


class Conversion(DocumentCase):
    def digest(self):
        """Of all states and their collections."""
        done = self.documents.run_tool("export", "document", seconds=SECONDS)
        self.assertEqual(done.returncode, 0, done.stderr)
        lines = [x for x in done.stdout.splitlines() if x.startswith('{"name"')]
        return len(lines), hashlib.sha256("".join(lines).encode()).hexdigest()

    def kill_at(self, node, what, has_come):
        wait_until(what, has_come, SECONDS, poll=0.005)
        node.kill()
        node.launch()

    def await_ready(self, node):
        wait_until("readiness", lambda: self.documents.run_tool("may-i-stop", node.id).returncode == 0, SECONDS, 0.2)
        self.await_status(node, "/readyz")

    def test_all_states_survive_kills_at_each_step(self):
        old = compile_program(SOURCE, self.directory / "old", released_library(), "g++", "-include", "cstdint")
        self.documents = self.prepare_documents(1, count=3)
        nodes = self.documents.nodes
        for node in nodes:
            node.program = old
        self.call_each(self.documents.init(), COUNT, "write", {"bytes": BYTES})
        self.documents.tool("snapshot", "document/@0-of-1")
        self.call_each(self.documents, 50, "note", {"count": 100, "bytes": 1000})
        before = self.digest()
        self.assertEqual(before[0], COUNT + 5000)
        for node in nodes:
            self.await_ready(node)
            node.kill()
            node.program = BUILD / "bin/document_node"
            node.launch()
            self.kill_at(node, "a part of the copy", lambda x=node: disk_bytes(x, "db-*.sst") > 100 * MIB)
            self.await_ready(node)
        self.assertIn("event=loading_snapshot", "".join(x.log.read_text() for x in nodes))
        for node in nodes:
            self.kill_at(node, "level 15", lambda x=node: "event=feature_level level=15" in x.log.read_text())
        self.documents.call("document/0/view", {"times": 0})
        for node in nodes:
            self.kill_at(node, "the end of the files", lambda x=node: not list(x.data.glob("snap-*")))
        self.documents.call("document/0/count")
        self.assertEqual(self.digest(), before)
        for node in nodes:
            self.await_ready(node)
            wait_until("one copy", lambda x=node: disk_bytes(x, "db-*") < 1.5 * COUNT * BYTES, SECONDS, poll=0.2)
            self.assertNotRegex(node.log.read_text(), "snapshot_damaged|state_lost|state_differs")


if __name__ == "__main__":
    skips.main()
