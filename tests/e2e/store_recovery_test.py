#!/usr/bin/env python3
"""caucus-kv after its majority was lost, by the steps in docs/how-to/recover-a-lost-group.md."""
import re
import shutil

from e2e import skips, wait_until
from store_cluster import ask
from store_test import StoreTest
from tool_test import run


class LostMajority(StoreTest):
    def wait_for_value(self, node, value):
        wait_until(f"node {node.id} to have the value",
                   lambda: ask(node.client, "GET", "/v1/data/a?raw").body == value, 30)

    def test_a_survivor_grows_to_three_nodes_and_may_lose_its_own_directory_then(self):
        cluster = self.cluster()
        *lost, survivor = cluster.nodes
        everybody = survivor.members
        members = everybody.split(",")
        self.put(survivor, "a", "before")
        for node in lost:
            node.kill()
        survivor.stop()
        done = run("recover", survivor.directory, "--yes")
        self.assertEqual(done.returncode, 0, done)
        survivor.members = members[2]
        survivor.start()
        self.wait_for_value(survivor, b"before")

        at = ["--nodes", members[2].split("=")[1]]
        for node, member in zip(lost, members):
            shutil.rmtree(node.directory)
            node.start(["--join"])
            done = run("add-member", "kv", member, *at)
            self.assertEqual(done.returncode, 0, done)
            wait_until(f"node {node.id} to vote",
                       lambda: re.search(rf"(?m)^{node.id} .* voter", run("members", "kv", *at).stdout), 30)
            self.wait_for_value(node, b"before")

        survivor.stop()
        survivor.members = everybody
        survivor.start()
        self.put(cluster.wait_for_leader(), "a", "after")
        wait_until("the others to know how to heal",
                   lambda: all("event=feature_level" in x.log.read_text().rsplit("event=node_started")[-1]
                               for x in lost), 30)
        survivor.kill()
        shutil.rmtree(survivor.directory)
        survivor.start(["--join"])
        survivor.logged("event=votes_again")
        self.wait_for_value(survivor, b"after")


if __name__ == "__main__":
    skips.main(verbosity=2)
