#!/usr/bin/env python3
"""A node's newest log files are gone, which its directory or a snapshot shows."""
import subprocess
import unittest

from e2e import BUILD, ROOT, ProcessTest, wait_until
from placed_cluster import PlacedCluster, Refused


def tool(*words):
    return subprocess.run([BUILD / "bin/caucus", *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=60, check=False)


class MissingTail(ProcessTest):
    def node_without_newest_files(self, nodes, states_its_end=False):
        """Returns a stopped node. Its newest log files are in the test's directory. By default the node is as an
        earlier release has left it, without a statement of where its log ends."""
        cluster = PlacedCluster(self.directory, ["--caucus.segment-bytes=1048576", "--caucus.compress-bytes-min=0"])
        self.addCleanup(cluster.end)
        node = cluster.found(nodes).nodes[0]
        self.assertEqual(node.ask("begin 0 1 1"), "0")
        for _ in range(6):
            node.ask("put tally/0 300000")
        self.assertEqual(node.ask("add tally/0"), "2")
        cluster.tool("transfer", "tally/0", node.id)  # The leader makes the snapshot.
        cluster.tool("snapshot", "tally/0")
        wait_until("the snapshot file", lambda: [x for x in node.data.glob("snap-*") if x.suffix != ".tmp"], 60)
        node.stop()
        for peer in cluster.nodes[1:]:
            peer.kill()
        self.assertNotIn("newer than the log", tool("log", "verify", node.data).stdout)
        for segment in sorted(node.data.glob("wal-*.log"))[1:]:
            segment.rename(self.directory / segment.name)
        if not states_its_end:
            (node.data / "last-segment").unlink()
        return node

    def test_a_log_that_is_shorter_than_its_directory_states_is_damaged_for_every_reader(self):
        node = self.node_without_newest_files(1, states_its_end=True)
        for snapshot in node.data.glob("snap-*"):
            snapshot.rename(self.directory / snapshot.name)
        lost = max(self.directory.glob("wal-*.log")).name + ".* is missing or unreadable, so the log has lost its end"
        for has_any_segment in (True, False):
            with self.assertRaisesRegex(Refused, lost):
                node.start()
            for words in (["log", "verify", node.data], ["log", "dump", node.data], ["recover", node.data, "--yes"],
                          ["log", "repair", node.data, "--dry-run", "--id=1"]):
                done = tool(*words)
                self.assertNotEqual(done.returncode, 0, words)
                self.assertRegex(done.stdout, lost)
            read = subprocess.run([ROOT / "scripts/read_wal.py", node.data], capture_output=True, text=True,
                                  check=False)
            self.assertIn("the log has lost its end", read.stderr)
            if has_any_segment:
                repaired = self.directory / "repaired"
                self.assertEqual(tool("log", "repair", node.data, "--into", repaired).returncode, 1)
                self.assertEqual(tool("log", "repair", node.data, "--into", repaired, "--accept-loss").returncode, 0)
                self.assertEqual(tool("log", "verify", repaired).returncode, 0)
                first, = node.data.glob("wal-*.log")
                first.rename(self.directory / first.name)
        for file in [*self.directory.glob("wal-*.log"), *self.directory.glob("snap-*")]:
            file.rename(node.data / file.name)
        self.assertEqual(node.start().ask("add tally/0"), "3")

    def test_a_lone_node_refuses_to_start_until_the_files_are_back(self):
        node = self.node_without_newest_files(1)
        with self.assertRaisesRegex(Refused, "may have lost its newest part: group 'tally/0'"):
            node.start()
        verified = tool("log", "verify", node.data)
        self.assertEqual(verified.returncode, 1)
        self.assertRegex(verified.stdout, "(?s)DAMAGED snap-.*can't start")
        for segment in self.directory.glob("wal-*.log"):
            segment.rename(node.data / segment.name)
        self.assertEqual(node.start().ask("add tally/0"), "3")

    def test_a_recovery_is_refused_until_the_snapshot_is_moved_away(self):
        node = self.node_without_newest_files(3)
        self.assertRegex(tool("recover", node.data).stdout, "(?s)0 or more.*Warning: .* may have lost.*Copy ")
        self.assertEqual(tool("recover", node.data, "--yes").returncode, 1)
        node.options = ["--id=1", f"--members=1={node.address}", "--force-new-cluster"]
        with self.assertRaisesRegex(Refused, "may have lost its newest part"):
            node.start()
        snapshots = list(node.data.glob("snap-*"))
        self.assertTrue(snapshots, "a refusal has deleted the snapshot")
        for snapshot in snapshots:
            snapshot.rename(self.directory / snapshot.name)
        self.assertEqual(tool("recover", node.data, "--yes").returncode, 0)

    def test_a_node_with_peers_warns_and_keeps_the_snapshot(self):
        node = self.node_without_newest_files(3)
        self.assertEqual(tool("log", "verify", node.data).returncode, 0)
        newest = max(x for x in node.data.glob("snap-*") if x.suffix != ".tmp")
        contents, index = newest.read_bytes(), int(newest.name[-16:], 16)
        newest.with_name(f"{newest.name[:-16]}{index - 1:016x}").write_text("an older snapshot")
        node.launch()
        wait_until("the warning", lambda: f"has the newer snapshot {newest.name}" in node.log.read_text(), 60)
        kept = node.data / f"newer-{newest.name.split('-')[1]}.backup"
        self.assertEqual(kept.read_bytes(), contents)
        self.assertRegex(tool("restore", kept).stdout, "(?s)The backup is whole.*caucus init --restore")
        self.assertIn("are both of the group 'tally/0'", tool("restore", kept, kept).stdout)
        node.kill()
        self.assertIn(kept.name, tool("log", "verify", node.data).stdout)
        refused = tool("recover", node.data, "--yes")
        self.assertEqual(refused.returncode, 1)
        self.assertIn(kept.name, refused.stdout)
        kept.write_bytes(contents[:-100] + bytes(x ^ 1 for x in contents[-100:]))
        self.assertIn(f"DAMAGED {kept.name}", tool("log", "verify", node.data).stdout)
        kept.write_bytes(contents[:100])
        self.assertIn(kept.name, tool("recover", node.data, "--yes").stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
