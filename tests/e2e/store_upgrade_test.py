#!/usr/bin/env python3
"""The store beside nodes of release 0.3.0, while replicas compare their states."""
import itertools
import random

from e2e import released_program, skips, wait_until
from store_cluster import StoreCluster, ask, b64
from store_test import OPTIONS, PROGRAM, StoreTest


class Upgrade(StoreTest):
    def work(self, cluster, dice):
        """Commands of each kind, through all nodes."""
        for node in itertools.islice(itertools.cycle(cluster.nodes), 300):
            key, lease = b64(f"key {dice.randrange(20)}"), dice.randrange(1, 6)
            path, fields = dice.choice([
                ("kv/put", {"key": key, "value": b64("x" * dice.choice([1, 100_000])), "prev_kv": True}),
                ("kv/put", {"key": key, "lease": lease}), ("kv/deleterange", {"key": key, "prev_kv": True}),
                ("kv/txn", {"success": [{"request_range": {"key": key}}]}), ("lease/grant", {"ID": lease, "TTL": 2}),
                ("lease/timetolive", {"ID": lease, "keys": dice.random() < 0.5}), ("lease/keepalive", {"ID": lease}),
                ("kv/compaction", {"revision": int(cluster.status(node)["header"]["revision"]) - 40})])
            wait_until("an answer", lambda: ask(node.client, "POST", f"/v3/{path}", fields).status != 503, 60)

    def test_members_go_to_the_new_release_and_back_and_then_upgrade_for_good(self):
        old = released_program("caucus-kv")
        options = [*OPTIONS, "--compare-entries", "10", "--snapshot-entries", "200", "--history-seconds", "1",
                   "--history-mib", "1"]
        cluster = StoreCluster(old, self.directory, 3, options)
        self.clusters.append(cluster)
        cluster.start()
        dice = random.Random(1)
        one = cluster.nodes[0]
        wait_until("a role", lambda: ask(one.client, "POST", "/v3/auth/role/add", {"name": "old"}).status == 200, 60)
        self.put(one, "kept", "1")
        cluster_id = cluster.status(one)["header"]["cluster_id"]
        for program, more in ((PROGRAM, ["--defer-upgrades", "true"]), (old, []), (PROGRAM, [])):
            for node in cluster.nodes:
                self.assertNotIn("event=feature_level level=15", node.log.read_text())
                node.stop()
                node.program, node.options = str(program), [*options, *more]
                node.start()
                self.work(cluster, dice)
        for node in cluster.nodes:  # Each replays entries of both releases.
            node.logged("event=feature_level level=15", 60)
            node.kill()
            node.start()
            self.work(cluster, dice)
            self.assertEqual(ask(node.client, "GET", "/v1/data/kept?raw").body, b"1")
            self.assertEqual(ask(node.client, "POST", "/v3/auth/role/list").json()["roles"], ["old"])
            self.assertEqual(cluster.status(node)["header"]["cluster_id"], cluster_id)
        for node in cluster.nodes:
            self.assertNotIn("quarantined", node.log.read_text())


if __name__ == "__main__":
    skips.main(verbosity=2)
