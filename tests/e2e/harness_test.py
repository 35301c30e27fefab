#!/usr/bin/env python3
"""What the tests of processes stand on: `e2e.py` and `scripts/counter_cluster.py`."""
import json
import os
import subprocess
import sys
import unittest

from e2e import ROOT, ProcessTest


class Harness(ProcessTest):
    def test_a_relative_build_directory_becomes_absolute_also_for_child_processes(self):
        script = "import e2e, os; print(e2e.BUILD); print(os.environ['CAUCUS_BUILD_DIR'])"
        environment = {**os.environ, "CAUCUS_BUILD_DIR": "build/release", "PYTHONPATH": str(ROOT / "tests/e2e")}
        output = subprocess.check_output([sys.executable, "-B", "-c", script], cwd=self.directory, env=environment,
                                         text=True)
        self.assertEqual(output.splitlines(), [str(self.directory.resolve() / "build/release")] * 2)

    def test_a_node_shares_the_time_of_its_test_and_not_its_ctrl_c(self):
        cluster = self.cluster(1)
        cluster.start()
        node = cluster.nodes[0].process.pid
        self.assertEqual(os.getsid(node), os.getsid(0), "another session gets its time apart")
        self.assertNotEqual(os.getpgid(node), os.getpgid(0))

    def cluster_with_late_founder(self):
        """Node 3 first starts when the other two have elected a leader and the cluster has answered one command.
        So whoever asks only once doesn't see it vote."""
        cluster = self.cluster()
        late = cluster.node(3)

        def answer_then_start(*words, **options):
            del cluster.command, late.start
            cluster.leader()
            result = cluster.command(*words, **options)
            late.start()
            return result
        late.start = lambda: None
        cluster.command = answer_then_start
        return cluster

    def test_a_start_waits_until_a_late_founder_votes(self):
        cluster = self.cluster_with_late_founder()
        cluster.start()
        group = json.loads(cluster.ask("members", "--json"))
        self.assertGreater(group["configuration"], 0)
        self.assertEqual([x["role"] for x in group["members"]], ["voter"] * 3)

    def test_a_start_with_all_founders_founds_again_after_a_late_one(self):
        cluster = self.cluster_with_late_founder()
        cluster.start_with_all_founders()
        self.assertTrue(cluster.node(3).is_running())
        self.assertEqual(json.loads(cluster.ask("members", "--json"))["configuration"], 0)


if __name__ == "__main__":
    unittest.main()
