#!/usr/bin/env python3
"""What a directory is worth: nothing is lost by a crash of all, and a wiped one doesn't vote."""
import shutil
import unittest

from e2e import PROGRAM, ProcessTest, QUICK, Node, free_ports, wait_until


class Directories(ProcessTest):
    def test_nothing_is_lost_when_all_nodes_are_killed_at_once(self):
        cluster = self.cluster()
        cluster.start()
        shell = cluster.shell(timeout_ms=20000)
        count = 0
        for _ in range(3):
            for _ in range(300):
                shell.send("add 1")
            for _ in range(300):
                count += 1
                self.assertEqual(shell.read(), f"ok {count}")
            cluster.kill_all()
            cluster.start()
        self.assertEqual(shell.ask("get"), f"ok {count}")
        self.assertEqual([x["count"] for x in cluster.wait_for_equal_replicas()], [count] * 3)

    def test_members_may_be_listed_in_any_order(self):
        cluster = self.cluster()
        for i, node in enumerate(cluster.nodes):
            node.members = ",".join(cluster.member_list[i:] + cluster.member_list[:i])
        cluster.start()
        shell = cluster.shell()
        self.assertEqual(shell.ask("add 3"), "ok 3")
        for node in cluster.nodes:
            node.stop()
            node.members = ",".join(reversed(node.members.split(",")))
        cluster.start()
        self.assertEqual(shell.ask("add 3"), "ok 6")
        cluster.wait_for_equal_replicas()

    def test_one_cluster_file_serves_all_members(self):
        cluster = self.cluster(options=[])
        members = ",".join('"%s": "%s"' % tuple(x.split("=")) for x in cluster.member_list)
        file = self.directory / "cluster.json"
        file.write_text('{"cluster": "filed", "members": {%s}, "options": {"tick-ms": 80}}' % members)
        for node in cluster.nodes:
            node.command = lambda extra=(), node=node: [
                node.program, "serve", "--cluster", str(file), "--id", str(node.id), "--client",
                node.client, "--data", str(node.directory), *extra]
            self.assertIn("of cluster filed", node.start())
        self.assertEqual(cluster.shell().ask("add 3"), "ok 3")

    def test_a_node_that_lost_its_directory_votes_again_by_itself(self):
        cluster = self.cluster()
        cluster.start()
        shell = cluster.shell()
        self.assertEqual(shell.ask("add 5"), "ok 5")
        cluster.wait_for_equal_replicas()
        wiped = cluster.node(3)
        wiped.kill()
        shutil.rmtree(wiped.directory)
        wiped.start()
        self.wait_for_vote(cluster, wiped)
        self.assertIn("event=directory_replaced", wiped.log.read_text())
        # By its vote the group goes on without one of the others.
        cluster.node(1).kill()
        self.assertEqual(self.ask_until(shell, "get", lambda x: x.startswith("ok ")), "ok 5")
        cluster.node(1).start()

    def wait_for_vote(self, cluster, node):
        wait_until(f"node {node.id} to vote again",
                   lambda: "event=votes_again" in node.log.read_text()
                   and cluster.members().get(node.id) == "voter", 30)

    def test_without_a_majority_that_has_its_data_the_group_waits_and_says_for_whom(self):
        cluster = self.cluster()
        cluster.start()
        self.assertEqual(cluster.shell().ask("add 5"), "ok 5")
        cluster.wait_for_equal_replicas()
        cluster.kill_all()
        shutil.rmtree(cluster.node(1).directory)
        cluster.node(1).start()
        cluster.node(3).start()

        def told():
            status = cluster.status_of(cluster.node(3))
            return status and status["fault"]
        text = "no majority of the voters is here; waits for node 2; node 1 began with an empty directory"
        wait_until("the group to say for whom it waits", lambda: text in (told() or ""), 30)
        self.assertFalse(cluster.shell(timeout_ms=2000).ask("add 1000").startswith("ok"))
        cluster.node(2).start()
        self.wait_for_vote(cluster, cluster.node(1))
        self.assertEqual(cluster.shell().ask("get"), "ok 5")

    def test_a_removed_node_can_be_added_again_with_an_empty_directory(self):
        cluster = self.cluster()
        cluster.start()
        self.assertEqual(cluster.shell().ask("add 5"), "ok 5")
        node = cluster.node(3)
        cluster.ask("remove-member", "3")
        node.stop()
        shutil.rmtree(node.directory)
        node.start(["--join"])
        cluster.ask("add-member", cluster.member_list[2])
        wait_until("node 3 to vote", lambda: cluster.members().get(3) == "voter", 30)
        cluster.wait_for_equal_replicas()

    def test_a_node_that_joined_later_votes_again_as_well(self):
        cluster = self.cluster()
        cluster.start()
        cluster.leader()
        peer, client = (f"127.0.0.1:{port}" for port in free_ports(2))
        joined = Node(PROGRAM, 4, ",".join([*cluster.member_list, f"4={peer}"]), client,
                      cluster.directory / "node-4", QUICK)
        cluster.nodes.append(joined)
        joined.start(["--join"])
        cluster.ask("add-member", f"4={peer}")
        wait_until("node 4 to vote", lambda: cluster.members().get(4) == "voter", 30)
        cluster.wait_for_equal_replicas()
        joined.kill()
        shutil.rmtree(joined.directory)
        joined.start(["--join"])
        self.wait_for_vote(cluster, joined)
        cluster.wait_for_equal_replicas()

    def test_a_second_node_with_the_same_id_never_takes_the_place_of_one_that_restarts(self):
        cluster = self.cluster()
        cluster.start()
        shell = cluster.shell()
        self.assertEqual(shell.ask("add 5"), "ok 5")
        cluster.wait_for_equal_replicas()
        node = cluster.node(3)
        peer, client = (f"127.0.0.1:{port}" for port in free_ports(2))
        second = Node(PROGRAM, 3, ",".join([*cluster.member_list[:2], f"3={peer}"]), client,
                      cluster.directory / "second", QUICK)
        cluster.nodes.append(second)
        second.start()
        for log in (second.log, cluster.node(1).log, cluster.node(2).log):
            wait_until("the second node 3 to be noticed",
                       lambda: "are there two nodes 3?" in log.read_text(), 20)
        node.stop()
        wait_until("the second node 3 to be refused while the first is away",
                   lambda: "stop one of the two" in cluster.node(1).log.read_text(), 20)
        node.start()
        cluster.nodes.remove(second)
        cluster.wait_for_equal_replicas()
        cluster.node(1).stop()  # Now the first node 3 is needed.
        self.assertEqual(self.ask_until(shell, "add 1", lambda x: x.startswith("ok ")), "ok 6")
        second.stop()

    def test_a_deleted_lock_lets_nobody_in_and_the_node_leaves_service(self):
        cluster = self.cluster(1)
        node = cluster.node(1)
        node.start()
        self.assertEqual(cluster.shell().ask("add 1"), "ok 1")
        node.pause()  # So that it notices only after the second one has tried.
        (node.directory / "lock").unlink()
        peer, client = (f"127.0.0.1:{port}" for port in free_ports(2))
        second = Node(PROGRAM, 1, f"1={peer}", client, node.directory, QUICK)
        second.log = self.directory / "second.log"
        with self.assertRaisesRegex(RuntimeError, f"in use by another process .pid {node.process.pid}."):
            second.start()
        second.stop()
        node.resume()
        self.assertEqual(node.process.wait(timeout=20), 1)
        self.assertIn("lock was deleted while it was in use", node.log.read_text())
        node.start()
        self.assertEqual(cluster.shell().ask("add 1"), "ok 2")

    def test_a_node_whose_directory_was_deleted_leaves_service_and_the_others_go_on(self):
        cluster = self.cluster()
        cluster.start()
        node = cluster.leader()
        node.pause()  # So that it adds nothing meanwhile.
        shutil.rmtree(node.directory)
        node.resume()
        self.assertEqual(node.process.wait(timeout=20), 1)
        self.assertRegex(node.log.read_text(), "event=node_failed .* was deleted while it was in use")
        others = ",".join(x.client for x in cluster.nodes if x is not node)
        self.ask_until(cluster.shell(others), "add 1", lambda x: x.startswith("ok "))


if __name__ == "__main__":
    unittest.main(verbosity=2)
