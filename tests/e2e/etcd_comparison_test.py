#!/usr/bin/env python3
"""Random calls by random users get the same replies from etcd and from caucus-kv, over gRPC and the JSON gateway.

Both stores start with the same command line. CAUCUS_SEED is the first seed, CAUCUS_SEEDS their number, and
CAUCUS_OPERATIONS the number of calls for each seed.
"""
from __future__ import annotations

import itertools
import json
import os
from base64 import b64decode
from collections import Counter

from e2e import ROOT, free_ports, skips
from etcd_calls import METHODS, Client, Json, Reply, to_json
from etcd_differences import (DIFFERENCES, NEEDLESS_TOKEN, REFUSALS, REPEATED_GRANT, REPEATED_LOCK, REPLIES, Comparison,
                              without)
from etcd_members import STORE, ServerTest, etcd_version
from etcd_operations import OPERATIONS_MAX, OWN_MEMBER, OWN_PEER_URL, Operation, Operations
from store_cluster import b64

FIRST_SEED = int(os.environ.get("CAUCUS_SEED", "1"))
SEEDS = int(os.environ.get("CAUCUS_SEEDS", "10"))
OPERATIONS = int(os.environ.get("CAUCUS_OPERATIONS", "2000"))
# Fields that two etcd clusters wouldn't share either.
INCOMPARABLE = {"cluster_id", "member_id", "raft_term", "token", "hash"}


class Store:
    """One of the two stores, with the tokens that it has given out."""

    def __init__(self, test: ServerTest, program: str, name: str) -> None:
        address, peer = (f"127.0.0.1:{port}" for port in free_ports(2))
        self.url, self.peer_url = f"http://{address}", f"http://{peer}"
        self.server = test.serve(
            name, program, "--name=only", f"--data-dir={test.directory / name}", f"--listen-client-urls={self.url}",
            f"--advertise-client-urls={self.url}", f"--listen-peer-urls={self.peer_url}",
            f"--initial-advertise-peer-urls={self.peer_url}", f"--initial-cluster=only={self.peer_url}",
            "--bcrypt-cost=4", "--auth-token-ttl=3600", f"--max-txn-ops={OPERATIONS_MAX}",
            "--backend-batch-limit=1")  # Without it, etcd 3.5.16 sometimes denies root just after a change of users.
        self.client = Client(address)
        self.tokens = {"invalid token": "abcdefghijklmnop.1"}
        self.is_enabled = self.has_alarm = False
        self.server.wait_for(f"{name} to serve", lambda: self.client.call("Range", {"key": b"a"}).code == 0)
        self.member = self.client.must("Status", {})["header"]["member_id"]

    def send(self, operation: Operation) -> Reply:
        request = json.loads(to_json(operation.request).replace(OWN_MEMBER, self.member)
                             .replace(OWN_PEER_URL, self.peer_url))
        reply = self.client.call(operation.method, request, self.tokens.get(operation.caller, ""), operation.route)
        if "token" in reply.body:
            self.tokens[request["name"]] = reply.body["token"]
        if reply.code == 0 and request.get("action", "GET") != "GET":
            self.has_alarm = request["action"] == "ACTIVATE"
        if reply.code == 0 and operation.method in ("AuthEnable", "AuthDisable"):
            self.is_enabled = operation.method == "AuthEnable"
        return reply._replace(body=self.comparable(operation.method, reply.body)) if reply.code == 0 else reply

    def comparable(self, method: str, body: Json) -> Json:
        if method == "Snapshot":
            return {"has_data": bool(body["blob"])}
        if method == "Status":
            body = {"header": body["header"], "is_leader": body["leader"] == self.member}
        if method == "LeaseTimeToLive" and int(body["TTL"]) > 0:
            body |= {"TTL": int(body["TTL"]) <= int(body["grantedTTL"]), "keys": sorted(body.get("keys", []))}
        if method == "LeaseLeases":
            body["leases"] = sorted(lease["ID"] for lease in body.get("leases", []))
        if "perm" in body:  # etcd leaves the order open among those with the same key.
            body["perm"].sort(key=lambda permission: sorted(permission.items()))
        for member in body.get("members", []):
            member |= {"ID": member["ID"] == self.member, "peerURLs": member["peerURLs"] == [self.peer_url],
                       "clientURLs": member.get("clientURLs") == [self.url]}
        result: Json = without(body, INCOMPARABLE)
        return result

    def lease_has_other_keys(self, operation: Operation) -> bool:
        if operation.method not in ("Lock", "Campaign", "Proclaim"):
            return False
        holder = json.loads(to_json(operation.request.get("leader", operation.request)))
        lease = self.send(Operation("root", "LeaseTimeToLive", {"ID": holder.get("lease", 0), "keys": True}))
        return any(not b64decode(key).startswith(b64decode(holder["name"])) for key in lease.body.get("keys", []))

    def end(self) -> None:
        self.client.close()
        self.server.end()


class EtcdComparison(ServerTest):
    def setUp(self) -> None:
        super().setUp()
        self.require("etcd")
        self.version = etcd_version()
        self.tolerated: Counter[str] = Counter()
        self.succeeded: Counter[str] = Counter()

    def would_wait(self, ours: Store, operation: Operation) -> bool:
        """Whether another lease has the lock, or that can't be found out."""
        if operation.method not in ("Lock", "Campaign"):
            return False
        name, lease = operation.request["name"], operation.request["lease"]
        queue = ours.send(Operation("root", "Range", {"key": name + b"/", "range_end": name + b"0"}))
        keys = [record["key"] for record in queue.body.get("kvs", [])]
        if keys == [b64(b"%s/%x" % (name, lease))]:
            self.tolerated[REPEATED_LOCK.name] += 1
        return queue.code != 0 or bool(keys)

    def would_duplicate(self, ours: Store, operation: Operation) -> bool:
        """If several permissions of a role begin at the same key, etcd may add a second one for the same range."""
        if operation.method != "RoleGrantPermission" or "key" not in operation.request.get("perm", {}):
            return False
        new = json.loads(to_json(operation.request["perm"]))
        role = ours.send(Operation("root", "RoleGet", {"role": operation.request["name"]}))
        ends = [old.get("range_end") for old in role.body.get("perm", []) if old.get("key") == new["key"]]
        if len(ends) > 1 and new.get("range_end") in ends:
            self.tolerated[REPEATED_GRANT.name] += 1
            return True
        return role.code in (3, 16) or operation.request["name"] == "root"  # The permissions are unknown.

    def compare(self, ours: Store, etcd: Store, operation: Operation, history: list[str]) -> Reply:
        """A call that only etcd would execute isn't sent there, so that the stores keep the same state."""
        before = (ours.is_enabled, ours.has_alarm, ours.lease_has_other_keys(operation))
        our_reply = ours.send(operation)
        history.append(f"{len(history) + 1:5} {operation.caller}, {operation.route}: {operation.method} "
                       f"{operation.request} -> {our_reply.text or 'OK'}")
        case = Comparison(self.version, *before, operation, our_reply)
        known = next((x for x in REFUSALS if x.applies(case)), None)
        if not known:
            if NEEDLESS_TOKEN.applies(case):
                self.tolerated[NEEDLESS_TOKEN.name] += 1
                operation = operation._replace(caller="no token")
            case = case._replace(etcd=etcd.send(operation))
            self.succeeded[operation.method] += our_reply.code == case.etcd.code == 0
            if case.etcd == our_reply:
                return our_reply
            known = next((x for x in REPLIES if x.applies(case)), None)
        if not known:
            print(*history, sep="\n")
            self.fail(f"the replies differ:\n{history[-1]}\ncaucus-kv: {our_reply}\netcd {self.version}: {case.etcd}")
        self.tolerated[known.name] += 1
        return our_reply

    def run_seed(self, seed: int) -> None:
        ours, etcd = Store(self, STORE, f"caucus-{seed}"), Store(self, "etcd", f"etcd-{seed}")
        operations = Operations(seed)
        history: list[str] = []
        try:
            for operation in itertools.islice(operations, OPERATIONS):
                if not self.would_wait(ours, operation) and not self.would_duplicate(ours, operation):
                    reply = self.compare(ours, etcd, operation, history)
                    if reply.code == 0:
                        operations.observe(operation, reply.body)
        finally:
            ours.end()
            etcd.end()

    def test_replies_are_the_same(self) -> None:
        for seed in range(FIRST_SEED, FIRST_SEED + SEEDS):
            print(f"seed {seed}, etcd {self.version}", flush=True)
            self.run_seed(seed)
        for name, count in self.tolerated.most_common():
            print(f"{count:6} times: {name}")
        print(f"{self.succeeded.total()} calls have succeeded at both stores")
        if SEEDS * OPERATIONS >= 10000:  # A generator whose calls are all refused would prove nothing.
            never = {"Observe", "MemberAdd", "MemberRemove", "MemberPromote", "AuthStatus"}
            self.assertEqual(METHODS.keys() - never - (+self.succeeded).keys(), set())

    def test_the_manual_lists_each_difference(self) -> None:
        page = (ROOT / "docs" / "store" / "reference.md").read_text()
        table = page.partition("# Differences from etcd\n")[2].partition("\n#")[0]
        self.assertEqual([x.name for x in DIFFERENCES if x.in_manual not in table], [])


if __name__ == "__main__":
    skips.main()
