#!/usr/bin/env python3
"""The lock and election services of three nodes, through the JSON gateway."""
import concurrent.futures
import http.client
import json

from e2e import HAS_SANITIZER, skips, wait_until
from grpc_cluster import GrpcTest
from store_cluster import Answer, ask, b64


class Locks(GrpcTest):
    def setUp(self) -> None:
        super().setUp()
        self.store = self.cluster()
        self.clients = [node.client for node in self.store.nodes]

    def call(self, path: str, body: dict, at: int = 0) -> dict:
        answer = ask(self.clients[at], "POST", f"/v3/{path}", body, timeout=60)
        self.assertEqual(answer.status, 200, answer.body)
        return answer.json()

    def begin(self, path: str, body: dict, at: int = 0) -> http.client.HTTPConnection:
        """Sends a request without waiting for its response."""
        link = http.client.HTTPConnection(self.clients[at], timeout=60)
        self.addCleanup(link.close)
        link.request("POST", f"/v3/{path}", json.dumps(body))
        return link

    def grant(self, *ids: int) -> None:
        for lease in ids:
            self.call("lease/grant", {"ID": lease, "TTL": 600})

    def await_queue(self, name: str, *leases: int) -> None:
        query = {"key": b64(name + "/"), "range_end": b64(name + "0"), "sort_target": "CREATE"}
        wait_until(f"the queue {leases}",
                   lambda: tuple(int(x["lease"]) for x in self.call("kv/range", query).get("kvs", [])) == leases, 30)

    def test_holders_on_all_nodes_exclude_each_other(self) -> None:
        def count_up(worker: int) -> None:
            at = worker % 3
            for _ in range(5):
                key = self.call("lock/lock", {"name": b64("counter"), "lease": worker}, at)["key"]
                found = self.call("kv/range", {"key": b64("count")}, at).get("kvs", [{"version": 0}])[0]
                self.call("kv/put", {"key": b64("count"), "value": b64(str(int(found["version"]) + 1))}, at)
                self.assertEqual(self.call("kv/range", {"key": b64("count")}, at)["kvs"][0]["version"],
                                 str(int(found["version"]) + 1))
                self.call("lock/unlock", {"key": key}, at)

        self.grant(*range(1, 7))
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            list(pool.map(count_up, range(1, 7)))
        self.assertEqual(ask(self.clients[0], "GET", "/v1/data/count?raw").body, b"30")

    def test_waiters_leave_the_queue_with_their_connection_or_their_lease(self) -> None:
        self.grant(1, 2, 3, 26)
        self.call("lock/lock", {"name": b64("l"), "lease": 1})
        waiters = {}
        for count, lease in enumerate((2, 3, 26), 2):
            waiters[lease] = self.begin("lock/lock", {"name": b64("l"), "lease": lease}, lease % 3)
            self.await_queue("l", *(1, 2, 3, 26)[:count])
        waiters[2].close()
        self.await_queue("l", 1, 3, 26)
        self.call("lease/revoke", {"ID": 3})
        self.call("lease/revoke", {"ID": 1})
        self.assertEqual(Answer(waiters[3].getresponse()).json()["message"], "mutex: session is expired")
        self.assertEqual(Answer(waiters[26].getresponse()).json()["key"], b64("l/1a"))

    def test_a_waiter_outlasts_the_leader(self) -> None:
        self.grant(1, 2)
        leader = self.store.wait_for_leader()
        self.clients = [node.client for node in self.store.nodes if node is not leader]
        key = self.call("lock/lock", {"name": b64("l"), "lease": 1})["key"]
        waiter = self.begin("lock/lock", {"name": b64("l"), "lease": 2}, 1)
        self.await_queue("l", 1, 2)
        self.call("kv/range", {"key": key}, 1)  # The waiter's own read came before this one.
        leader.kill()
        wait_until("the unlock",
                   lambda: ask(self.clients[0], "POST", "/v3/lock/unlock", {"key": key}).status == 200, 60)
        self.assertEqual(Answer(waiter.getresponse()).json()["key"], b64("l/2"))

    def test_an_observer_sees_each_leader_and_value(self) -> None:
        self.grant(1, 2)
        name = {"name": b64("e")}
        self.assertEqual(ask(self.clients[0], "POST", "/v3/election/leader", name).json()["message"],
                         "election: no leader")
        observer = self.begin("election/observe", name, 2)
        first = self.call("election/campaign", {**name, "lease": 1, "value": b64("one")})["leader"]
        stream = observer.getresponse()

        def observed() -> str:
            return json.loads(stream.readline())["result"]["kv"]["value"]
        self.assertEqual(observed(), b64("one"))
        second = self.begin("election/campaign", {**name, "lease": 2, "value": b64("two")}, 1)
        self.await_queue("e", 1, 2)
        self.call("election/proclaim", {"leader": first, "value": b64("still one")})
        self.assertEqual(observed(), b64("still one"))
        self.call("election/resign", {"leader": first})
        self.assertEqual(observed(), b64("two"))
        self.assertEqual(Answer(second.getresponse()).json()["leader"]["key"], b64("e/2"))
        self.assertEqual(self.call("election/leader", name)["kv"]["value"], b64("two"))
        refused = ask(self.clients[0], "POST", "/v3/election/proclaim", {"leader": first, "value": b64("again")})
        self.assertEqual(refused.json()["message"], "election: not leader")

    def test_invalid_requests_are_refused(self) -> None:
        nested = b"[" * 500_000 + b"]" * 500_000
        for path, body in (("lock/lock", b'{"name":' + nested + b"}"), ("lock/lock", nested),
                           ("lock/lock", b'{"lease":"x"}'), ("lock/lock", b'{"name":"!"}'),
                           ("auth/role/grant", b'{"name":"r","perm":{"permType":"WRIT","key":"YQ=="}}')):
            answer = ask(self.clients[0], "POST", f"/v3/{path}", body, timeout=60 if HAS_SANITIZER else 15)
            self.assertEqual((answer.status, answer.json()["code"]), (400, 3), body[:40])
        self.assertIn("key", self.call("lock/lock", {"name": b64("l"), "unknown": [{}]}))


if __name__ == "__main__":
    skips.main(verbosity=2)
