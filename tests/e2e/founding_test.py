#!/usr/bin/env python3
"""A cluster is founded by one command, and lost disks found nothing again: with real processes and the tool."""
import json
import re
import signal
import subprocess
import unittest
import urllib.error
import urllib.request

from accounts_cluster import AccountsCluster
from e2e import BUILD, PROGRAM, ProcessTest, free_ports, wait_until
from gateway_client import balance, call, path_of, request, wait_until_serving
from placed_cluster import PlacedCluster, Refused

QUICK = ["--caucus.tick-ms=50", "--caucus.election-ticks=20", "--caucus.quiesce-ticks=20",
         "--caucus.segment-bytes=1048576"]


def page(node, path):
    """Its status and text; status 0 if nobody answers."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                f"http://{node.address}{path}", timeout=10) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as refusal:
        with refusal:
            return refusal.code, refusal.read().decode()
    except OSError:
        return 0, ""


def start_again(node, *options):
    """The nodes that it asks may be electing a leader, or still count its last process as connected."""
    def attempt():
        try:
            return node.start(*options)
        except Refused:
            return None
    return wait_until("a start", attempt, 60)


def add(node, group):
    """Repeats what wasn't executed."""
    return wait_until(f"an answer of {group}", lambda: not (told := node.ask(f"add {group}")).startswith("refused")
                      and told, 60, poll=0.1)


class Founding(ProcessTest):
    def cluster(self):
        self.clusters.append(PlacedCluster(self.directory / str(len(self.clusters)), QUICK))
        return self.clusters[-1]

    def test_nodes_wait_for_init_which_needs_all_of_them_and_works_once(self):
        x = self.cluster().prepare(3)
        for node in x.nodes[:2]:
            node.launch()
            wait_until("a live node", lambda: page(node, "/livez")[0] == 200, 60)
            self.assertEqual(page(node, "/readyz")[0], 503)
        self.assertIn("caucus init", x.tool("status", status=1))
        self.assertIn(f"nothing was founded: {x.nodes[2].address}", x.tool("init", status=1))
        x.init()
        self.assertEqual([node.id for node in x.nodes], [1, 2, 3])
        self.assertIn("belongs to a cluster already", x.tool("init", status=1))

    def test_a_cluster_that_loses_all_disks_waits_and_begins_with_its_backup(self):
        x = self.cluster().prepare(3).init()
        self.assertEqual(x.nodes[0].ask("begin 0 2 1"), "0")
        x.tool("backup-cluster", self.directory / "backup")
        for node in x.nodes:
            node.wipe()
        for node in x.nodes:
            node.launch()
            wait_until("its refusal", lambda: "caucus init" in page(node, "/readyz")[1], 60)
        x.init("--restore", self.directory / "backup")
        self.assertEqual(add(x.nodes[1], "tally/1"), "2")

    def test_the_catalog_and_a_group_go_on_after_two_of_three_disks_are_lost(self):
        x = self.cluster().prepare(3).init()
        one, two, three = x.nodes
        self.assertEqual(three.ask("begin 0 1 1"), "0")
        one.wipe()
        two.wipe()
        for node in (one, two):
            start_again(node)
        self.assertEqual((one.id, two.id), (1, 2))
        wait_until("the dry run", lambda: "Node 3 has the newest" in x.tool("recover", "--catalog", status=None), 60)
        self.assertIn("caucus_catalog_has_majority 0", page(three, "/metrics")[1])
        x.tool("recover", "--catalog", "--yes")
        wait_until("the loss", lambda: "is lost" in x.tool("why", "tally/0", status=None), 60)
        wait_until("its metric", lambda: 'troubled{trouble="lost"} 1' in page(three, "/metrics")[1], 60)
        self.assertRegex(three.ask("add tally/0"), "^refused .*is lost")
        wait_until("the dry run", lambda: "add --yes" in x.tool("recover", "--group", "tally/0", status=None), 60)
        x.tool("recover", "--group", "tally/0", "--yes")
        self.assertEqual(add(one, "tally/0"), "2")
        wait_until("three replicas", lambda: x.groups()["tally/0"]["nodes"] == [1, 2, 3], 60)

    def test_no_group_is_restored_if_one_of_them_is_in_use(self):
        x = self.cluster().prepare(1).init()
        self.assertEqual(x.nodes[0].ask("begin 0 2 1"), "0")
        backups = [self.directory / f"{i}.backup" for i in range(2)]
        for i, backup in enumerate(backups):
            x.tool("backup", f"tally/{i}", backup)
        x.tool("delete", "tally/0", "--yes")
        self.assertIn("1.backup: the cluster has the group 'tally/1'", x.tool("restore", *backups, "--yes", status=1))
        self.assertEqual(list(x.groups()), ["tally/1"])

    def test_a_deleted_group_is_restored_into_the_cluster_that_runs(self):
        x = self.cluster().prepare(3).init()
        backup = self.directory / "a.backup"
        self.assertEqual(x.nodes[0].ask("begin 0 1 1"), "0")
        x.nodes[0].ask("put tally/0 700000")  # Several parts.
        x.tool("backup", "tally/0", backup)
        self.assertIn("delete its group first", x.tool("restore", backup, "--yes", status=1))
        x.tool("delete", "tally/0", "--yes")
        self.assertIn("Nothing was changed", x.tool("restore", backup, "--dry-run"))
        self.assertIn("name only one", x.tool("restore", backup, backup, "--yes", status=2))
        self.assertEqual(x.groups(), {})
        self.assertIn("restored tally/0", x.tool("restore", backup, "--yes"))
        self.assertEqual(add(x.nodes[1], "tally/0"), "2")
        wait_until("three replicas", lambda: x.groups()["tally/0"]["nodes"] == [1, 2, 3], 60)

    def test_a_cluster_moves_from_members_to_join_at(self):
        x = self.cluster().found(3)
        self.assertEqual(x.nodes[0].ask("begin 0 1 1"), "0")
        addresses = ",".join(node.address for node in x.nodes)
        for node in x.nodes:
            node.stop()
            node.options = [*QUICK, f"--join-at={addresses}", f"--listen={node.address}"]
            node.start()
        wait_until("all replicas", x.is_repaired, 60)
        x.nodes[0].wipe()
        self.assertEqual(start_again(x.nodes[0]).id, 1)
        self.assertEqual(add(x.nodes[0], "tally/0"), "2")

    def test_a_founder_that_has_lost_its_disk_founds_no_second_cluster(self):
        x = self.cluster().found(1)
        founder = x.nodes[0]
        for _ in range(2):
            start_again(x.add(f"--join-at={founder.address}"))
        x.wait_until_active(3)
        self.assertEqual(founder.ask("begin 0 1 1"), "0")
        founder.wipe()
        start_again(founder)
        self.assertEqual(add(founder, "tally/0"), "2")

    def test_named_actors_begin_without_a_founder_and_grow_when_it_comes(self):
        x = AccountsCluster(self.directory / "accounts", QUICK)
        self.clusters.append(x)
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(free_ports(3)))
        late, *early = (x.add(f"--id={i}", f"--members={members}") for i in (1, 2, 3))
        wait_until_serving([node.start() for node in early])
        self.assertEqual(call(early[0], "alice", "deposit", {"cents": 100}, "first").status, 200)
        self.assertIn("event=feature_level level=15", early[0].log.read_text())
        wait_until_serving([late.start()])
        x.tool("may-i-stop", early[0].id, "--wait")
        early[0].kill()
        self.assertEqual(call(late, "alice", "deposit", {"cents": 1}, "second").status, 200)
        self.assertEqual(balance(late, "alice"), 101)

    def test_two_clusters_of_the_same_founders_wait_until_one_is_stopped(self):
        x = AccountsCluster(self.directory / "accounts", [*QUICK, "--caucus.proposal-timeout-ms=3000"])
        self.clusters.append(x)
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(free_ports(5)))
        nodes = [x.add(f"--id={i}", f"--members={members}") for i in range(1, 6)]
        older, wiped, second = nodes[:2], nodes[2], nodes[3:]
        wait_until_serving([node.start() for node in (*older, wiped)])
        self.assertEqual(call(wiped, "alice", "deposit", {"cents": 100}, "first").status, 200)
        for node in (*older, wiped):
            node.kill()
        wiped.wipe()
        wait_until_serving([node.start() for node in (wiped, *second)])
        wiped.kill()
        for node in older:
            node.launch()
        for node in (*older, *second):
            wait_until("the refusal", lambda: "cluster of their own" in page(node, "/readyz")[1], 60)
        refused = request(second[0], path_of("alice", "deposit"), {"cents": 1})
        self.assertEqual((refused.status, b"cluster of their own" in refused.body), (503, True), refused)
        for node in second:
            node.kill()
        wait_until("the older cluster", lambda: "cluster of their own" not in page(older[0], "/readyz")[1], 60)
        self.assertEqual(balance(older[0], "alice"), 100)

    def test_a_restore_that_stays_in_the_options_serves_no_old_backup(self):
        x = self.cluster().found(1)
        self.assertEqual(x.nodes[0].ask("begin 0 1 1"), "0")
        x.tool("backup-cluster", self.directory / "backup")
        x.end()
        restore = f"--restore={self.directory / 'backup'}"
        y = self.cluster().found(3, restore)
        self.assertEqual(add(y.nodes[0], "tally/0"), "2")
        for count, node in enumerate(y.nodes[:2], 3):
            wait_until("all replicas", y.is_repaired, 60)
            node.wipe()
            self.assertEqual(add(start_again(node, restore), "tally/0"), str(count))

    def test_clusters_with_the_same_name_and_founders_refuse_each_other(self):
        x, y = self.cluster().found(1), self.cluster().found(1)
        stranger = start_again(y.add(f"--join-at={y.nodes[0].address}"))
        y.wait_until_active(2)
        x.nodes[0].ask("own ledger")
        self.assertEqual(add(x.nodes[0], "ledger"), "1")
        x.tool("add-member", "ledger", f"2={stranger.address}")
        log = x.directory / "node-1.log"
        wait_until("the refusal", lambda: "founded separately" in log.read_text(), 60)

    def test_a_counter_that_joins_adds_itself_and_may_be_added_again(self):
        first, second, *clients = (f"127.0.0.1:{port}" for port in free_ports(4))

        def serve(name, client, *options):
            with open(self.directory / f"node-{name}.log", "w") as log:
                process = subprocess.Popen([PROGRAM, "serve", "--data", self.directory / name, "--client", client,
                                            "--segment-bytes", "1048576", *options], stdout=log, stderr=log)
            self.addCleanup(lambda: (process.kill(), process.wait()))
            return process

        def tool(*words):
            return subprocess.run([BUILD / "bin/caucus", *words, "--nodes", first], capture_output=True, text=True)
        serve("1", clients[0], "--join-at", first, "--listen", first)
        wait_until("the founding", lambda: tool("init").returncode == 0, 60)
        serve("2", clients[1], "--join-at", f"{first},{second}", "--listen", second)
        voter = re.compile(rf"(\d+) +{second} +voter")
        member = wait_until("its vote", lambda: voter.search(tool("members", "counter").stdout), 60)[1] + f"={second}"
        wait_until("the tool's yes", lambda: tool("add-member", "counter", member).returncode == 0, 60)
        wait_until("the counter's yes", lambda: subprocess.run(
            [PROGRAM, "add-member", member, "--nodes", ",".join(clients)], capture_output=True).returncode == 0, 60)

    def test_may_i_stop_counts_the_catalog(self):
        x = self.cluster().found(3)
        x.nodes[2].kill()
        self.assertIn("catalog would lose its majority", wait_until(
            "a no", lambda: not (told := x.tool("may-i-stop", 2, status=None)).startswith("yes") and told, 60))

    def test_why_names_the_silent_node_without_which_a_wiped_one_gets_no_replica(self):
        x = self.cluster().found(3)
        x.tool("begin", "tally/a")
        add(x.nodes[2], "tally/a")
        x.nodes[0].kill()
        x.nodes[1].wipe()
        x.nodes[1].launch()
        why = wait_until("the loss to be noticed", lambda: "node 2 has lost its data" in (
            told := page(x.nodes[2], "/v1/groups/tally%2Fa/why")[1]) and told, 60)
        self.assertIn("Start node 1 again", why)

    def test_leave_says_removed_only_when_the_catalog_has_recorded_it(self):
        x = self.cluster().found(4)  # Without node 3 the catalog must still survive the loss of a disk.
        x.tool("begin", "tally/a", "--on", 3)
        x.nodes[2].process.send_signal(signal.SIGSTOP)  # It counts as connected for a moment, and moves nothing.
        self.assertNotIn("is removed", x.tool("leave", 3, "--no-wait", status=None))
        x.nodes[3].process.send_signal(signal.SIGSTOP)  # Without a majority nobody gives node 1 the catalog.
        x.nodes[0].wipe()
        x.nodes[0].start()  # The tool asks this node first, whose empty copy of the catalog lists no node.
        self.assertNotIn("is removed", x.tool("leave", 3, "--no-wait", "--timeout", 3000, status=None))
        for node in x.nodes[2:]:
            node.process.send_signal(signal.SIGCONT)
        wait_until("the removal", lambda: "node 3 is removed" in x.tool("leave", 3, status=None), 60)
        self.assertEqual(json.loads(x.tool("nodes", "--json"))["removed"], [3])

    def test_a_line_end_in_a_name_stays_on_its_line(self):
        x = self.cluster().found(1)
        name = "tally/a\nSECOND"
        told = "".join(x.tool(*words, status=None) for words in (
            ["begin", name], ["groups", "--all"], ["why", name], ["close", name], ["members", name],
            ["delete", name, "--yes"], ["delete", name, "--yes"], ["recover", "--group", name]))
        with self.assertRaises(Refused):
            x.add(f"--join-at={x.nodes[0].address}", f"--listen=127.0.0.1:{free_ports(1)[0]}",
                  "--cluster=shop\nSECOND").start()
        self.assertIn("SECOND", told)
        self.assertNotIn("\nSECOND", told + "".join(log.read_text() for log in x.directory.glob("*.log")))


if __name__ == "__main__":
    unittest.main(verbosity=2)
