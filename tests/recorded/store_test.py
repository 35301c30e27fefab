#!/usr/bin/env python3
"""Directories and backups of caucus-kv under each version of its rules, with history, leases and users."""
from recording import OPENING, RecordingTest, flags, from_level, skips
from store_scenario import KEPT_LEASE, PROGRAM, Client, read

from store_cluster import StoreCluster, b64


class Store(RecordingTest, scenario="store"):
    def start(self, directory, *options):
        cluster = StoreCluster(PROGRAM, directory, 3, flags(OPENING))
        self.clusters.append(cluster)
        self.clock.attach(cluster.nodes)
        for node in cluster.nodes:
            node.start(options)
        clients = [Client(x) for x in cluster.nodes]
        return [x.log_in("root") for x in clients] if self.level >= 10 else clients

    @from_level(1)
    def directories(self):
        clients = self.start(self.directory)
        for client in clients:
            self.assertEqual(read(client, self.facts["earlier"]), self.facts["read"])
        clients[0].call("lease/revoke", ID=KEPT_LEASE)
        for client in clients:
            self.assertNotIn("kvs", client.call("kv/range", key=b64("user/kept")))
        if self.level >= 10:
            self.assert_rights(clients[1].node)
        self.assert_newest_rules(clients[2])

    @from_level(1)
    def backup(self):
        (self.directory / "restored").mkdir()
        client = self.start(self.directory / "restored", "--restore", str(self.directory / "store.backup"))[0]
        found, expected = read(client, 0), self.facts["read"]
        self.assertEqual((found["keys"], found["lease"]), (expected["keys"], expected["lease"]))
        if self.level >= 10:
            self.assert_rights(client.node)
        self.assert_newest_rules(client)

    def assert_newest_rules(self, client):
        client.call("auth/role/add", name="raised")
        self.assertIn("raised", client.call("auth/role/list")["roles"])

    def assert_rights(self, node):
        anna = Client(node).log_in("anna")
        self.assertEqual([anna.try_call("kv/range", key=b64(x)).status for x in ("user/key", "anonymous/key")],
                         [200, 403])
        self.assertEqual(Client(node).log_in("root").call("auth/user/list")["users"], ["anna", "root"])


if __name__ == "__main__":
    skips.main(verbosity=2)
