#!/usr/bin/env python3
"""A node's newest log files are gone, and only a snapshot shows it."""
import subprocess
import unittest

from e2e import BUILD, ProcessTest, wait_until
from placed_cluster import PlacedCluster, Refused


def tool(*words):
    return subprocess.run([BUILD / "bin/caucus", *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=60, check=False)


class MissingTail(ProcessTest):
    def node_without_newest_files(self, nodes):
        """Returns a stopped node. Its newest log files are in the test's directory."""
        cluster = PlacedCluster(self.directory, ["--caucus.segment-bytes=1048576", "--caucus.compress-bytes-min=0"])
        self.addCleanup(cluster.end)
        node = cluster.found(nodes).nodes[0]
        self.assertEqual(node.ask("begin 0 1 1"), "0")
        for _ in range(6):
            node.ask("put tally/0 300000")
        self.assertEqual(node.ask("add tally/0"), "2")
        cluster.tool("snapshot", "tally/0")
        wait_until("the snapshot file", lambda: [x for x in node.data.glob("snap-*") if x.suffix != ".tmp"], 60)
        node.stop()
        for peer in cluster.nodes[1:]:
            peer.kill()
        self.assertNotIn("newer than the log", tool("log", "verify", node.data).stdout)
        for segment in sorted(node.data.glob("wal-*.log"))[1:]:
            segment.rename(self.directory / segment.name)
        return node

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
        kept.write_bytes(contents[:100])
        self.assertIn(kept.name, tool("recover", node.data, "--yes").stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
