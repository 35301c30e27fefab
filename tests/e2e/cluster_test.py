#!/usr/bin/env python3
"""Nodes join and go, groups begin and end, and a cluster is backed up: with real processes and the tool."""
import json
import re
import subprocess
import unittest

from e2e import BUILD, ProcessTest, free_ports, wait_until
from placed_cluster import PlacedCluster, Refused

QUICK = ["--caucus.tick-ms=50", "--caucus.election-ticks=20", "--caucus.quiesce-ticks=20"]


class Cluster(ProcessTest):
    def placed(self, options=(), tool_options=()):
        self.clusters.append(PlacedCluster(self.directory / str(len(self.clusters)), [*QUICK, *options], tool_options))
        return self.clusters[-1]

    def join(self, node, *options):
        """Raises the cluster's refusal. A busy machine may not answer within the second that a start waits."""
        def attempt():
            try:
                return node.start(*options)
            except Refused as why:
                if not re.search("doesn't answer|no answer within", str(why)):
                    raise
        return wait_until("an answer", attempt, 30)

    def test_a_node_joins_moves_and_leaves(self):
        x = self.placed().found(3)
        one, two, three = x.nodes
        self.assertEqual(two.ask("begin 0 6 1"), "0")
        new = self.join(x.add(f"--join-at={one.address}"))
        new_id = new.id
        self.assertGreater(new_id, 3)
        x.wait_until_active(4)
        self.assertRegex(x.tool("leave", 1), r"(?s)node 1 is leaving: \d of 6 replicas are left.*node 1 is removed")
        one.stop()
        wait_until("node 2 to hear of it", lambda: x.groups()["tally/0"]["nodes"] == [2, 3, new_id], 20)
        new.kill()
        new.start(f"--listen=127.0.0.1:{free_ports(1)[0]}")  # The node that it names is gone.
        self.assertEqual((new.id, new.ask("add tally/0")), (new_id, "2"))
        wait_until("its new address", lambda: new.address in x.tool("nodes"), 20)
        wait_until("the group to name it", lambda: new.address in x.tool("members", "tally/0"), 20)
        self.assertIn("node 3 is running", x.tool("remove", 3, status=1))
        three.kill()
        heir = x.add(f"--join-at={two.address}", f"--listen={three.address}")
        wait_until("its silence", lambda: "active, silent" in x.tool("nodes"), 20)
        self.assertIn("node 3 is removed", x.tool("remove", 3))
        self.assertGreater(self.join(heir).id, new_id)
        wait_until("three replicas", lambda: all(g["nodes"] == [2, new_id, heir.id] for g in x.groups().values()), 30)
        self.assertEqual(heir.ask("add tally/0"), "3")

    def test_a_node_tells_of_groups_that_it_doesnt_have(self):
        x = self.placed().found(3)
        x.tool("begin", "tally/a", "--on", 3)
        x.nodes[2].kill()
        wait_until("the group", lambda: re.search(r"tally/a +unavailable", x.tool("status")), 20)
        self.assertIn("node 3 has been silent", x.tool("why", "tally/a"))
        x.tool("close", "tally/a")
        self.assertIn("is closed", x.tool("why", "tally/a"))
        self.assertIn("majority of the nodes [3]", x.tool("backup-cluster", self.directory / "backup", status=1))

    def test_a_node_that_cant_join_says_why(self):
        x = self.placed().found(1)
        there = f"--join-at={x.nodes[0].address}"
        for options, words in (([f"--join-at=127.0.0.1:{free_ports(1)[0]}"], "can't join at 127.0.0.1"),
                               ([there, "--cluster=other"], "is called 'caucus', not 'other'"),
                               ([there, "--id=2"], "leave out --id"),
                               (["--join-at=nowhere"], "expected HOST:PORT")):
            with self.assertRaisesRegex(Refused, words):
                self.join(x.add(*options))

    def test_a_node_joins_with_a_certificate_and_not_without(self):
        for words in (["ca"], ["node", "127.0.0.1"]):
            subprocess.run([BUILD / "bin/caucus", "cert", *words], cwd=self.directory, check=True, capture_output=True)
        tls = [f"--tls-{option}={next(self.directory.rglob(name))}"
               for option, name in (("ca", "ca.pem"), ("cert", "*127*1.pem"), ("key", "*127*key*"))]
        x = self.placed(tool_options=tls).found(1, *tls)
        new = x.add(f"--join-at={x.nodes[0].address}")
        with self.assertRaisesRegex(Refused, "tls|TLS"):
            self.join(new)
        self.join(new, *tls)
        x.wait_until_active(2)

    def test_deleting_frees_the_disk_and_ends_the_handles_of_other_programs(self):
        x = self.placed(["--caucus.segment-bytes=1048576"]).found(3)
        one, two, three = x.nodes
        self.assertRegex(x.tool("begin", "tally/a", "--on", "1"), r"tally/a +open +1 ")
        three.ask(f"connect tally/a {two.address}")
        for _ in range(20):
            self.assertNotIn(" ", three.ask("put tally/a 900000"))
        x.tool("snapshot", "tally/a")
        self.assertTrue(list(one.data.glob("snap*")))
        self.assertIn("the cluster chooses", x.tool("add-member", "tally/a", f"2={two.address}", status=1))
        self.assertIn("add --yes", x.tool("delete", "tally/a", status=2))
        x.tool("delete", "tally/a", "--yes")
        wait_until("room", lambda: not list(one.data.glob("snap*")) and len(list(one.data.glob("wal-*.log"))) < 6, 60)
        x.tool("begin", "tally/a")
        for node in (one, two):
            node.stop()
            subprocess.run([BUILD / "bin/caucus", "log", "verify", node.data], check=True, capture_output=True)
            node.start()
        self.assertRegex(three.ask("add tally/a"), "^refused .*was deleted")
        self.assertEqual(one.ask("add tally/a"), "1")

    def test_a_cluster_is_backed_up_and_restored_on_other_nodes(self):
        x = self.placed().found(3)
        for node in x.nodes:
            node.ask("own ledger")
        one = x.nodes[0]
        self.assertEqual(one.ask("begin 0 8 1"), "0")
        x.tool("begin", "tally/<ü>/..", "--replicas", 1, "--set", "snapshot-entries=7")
        wait_until("all groups", lambda: len(x.groups()) == 10, 20)
        self.assertEqual([one.ask("add ledger"), one.ask("add tally/<ü>/..")], ["1", "1"])
        x.tool("close", "tally/7")
        folder = self.directory / "backup"
        self.assertIn("groups: 10,", x.tool("backup-cluster", folder))
        self.assertIn("isn't empty", x.tool("backup-cluster", folder, status=1))
        self.assertIn(f"--restore={folder}", x.tool("restore", folder))
        x.end()
        index = folder / "cluster.json"
        first = json.loads(index.read_text())["groups"][0]
        index.write_text("\ufeff// kept\n" + index.read_text(), newline="\r\n")
        y = self.placed().found(4, f"--restore={folder}")
        for node in y.nodes:
            node.ask("own ledger")
        groups = wait_until("all groups", lambda: len(found := y.groups()) == 10 and found, 20)
        self.assertEqual(groups["tally/<ü>/.."]["settings"], {"snapshot-entries": 7})
        self.assertEqual([len(groups[name]["nodes"]) for name in ("ledger", "tally/0", "tally/<ü>/..")], [4, 3, 1])
        self.assertIn("is closed", y.nodes[0].ask("add tally/7"))
        y.tool("begin", "tally/7")
        self.assertIn("node 2 is removed", y.tool("leave", 2))
        self.assertEqual([y.nodes[3].ask(f"add {name}") for name in groups], ["2"] * 10)
        (folder / f"{first['id']}.backup").unlink()
        self.assertIn(first["id"], y.tool("restore", folder, status=1))
        with self.assertRaisesRegex(Refused, "group 'ledger'"):
            self.placed().found(1, f"--restore={folder}")


if __name__ == "__main__":
    unittest.main(verbosity=2)
