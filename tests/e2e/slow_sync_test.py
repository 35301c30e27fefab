#!/usr/bin/env python3
"""A reply needs a sync on a majority: strace delays every sync, and records when it has returned."""
import shutil
import subprocess

from e2e import QUICK, ProcessTest, skips, wait_until

DELAY = 0.1


def strace_problem():
    """Why strace can't be used here; nothing if it can."""
    if not shutil.which("strace"):
        return "there is no strace"
    tried = subprocess.run(["strace", "-f", "-e", "inject=fdatasync:delay_enter=1", "true"],
                           capture_output=True, text=True)
    return tried.stderr.splitlines()[0] if tried.returncode else None


def syncs_file(node):
    return node.log.with_suffix(".syncs")


def count_syncs(node):
    """How many syncs have returned. strace writes the line before it lets the thread go on."""
    return syncs_file(node).read_text().count("= 0")


class SlowSync(ProcessTest):
    def slow_cluster(self, count, options):
        problem = strace_problem()
        if problem:
            self.skipTest(problem)
        cluster = self.cluster(count, options)
        for node in cluster.nodes:
            # -D: strace is the node's grandchild, so that signals reach the node itself.
            node.prefix = ["strace", "-D", "-f", "-qq", "-o", str(syncs_file(node)), "-e",
                           "trace=fdatasync,fsync,sync_file_range,msync", "-e",
                           f"inject=fdatasync,fsync:delay_enter={int(DELAY * 1e6)}"]
        cluster.start()
        cluster.leader(60)
        return cluster

    def test_a_sync_of_several_short_election_timeouts_costs_no_leadership(self):
        cluster = self.slow_cluster(1, ["--tick-ms", "4"])
        term = cluster.status_of(cluster.node(1))["term"]
        shell = cluster.shell()
        for count in range(1, 4):
            self.assertEqual(shell.ask("add 1"), f"ok {count}")
        self.assertEqual(cluster.status_of(cluster.node(1))["term"], term)

    def test_no_reply_comes_before_the_syncs_of_a_majority(self):
        cluster = self.slow_cluster(3, QUICK)
        shells = [cluster.shell(node.client) for node in cluster.nodes]
        for shell in shells:
            shell.ask("get")
        for i in range(12):
            wait_until("all logs to be durable",
                       lambda: all(x and x["persisted"] == x["last"] for x in cluster.statuses()), 60)
            before = [count_syncs(node) for node in cluster.nodes]
            answer = shells[i % 3].ask("add 1" if i % 2 == 0 else "get")
            synced = [node.id for node, count in zip(cluster.nodes, before) if count_syncs(node) > count]
            self.assertTrue(answer.startswith("ok "), answer)
            self.assertGreaterEqual(len(synced), 2, synced)


if __name__ == "__main__":
    skips.main(verbosity=2)
