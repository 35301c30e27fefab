#!/usr/bin/env python3
"""What caucus-kv tells its clients when a node is cut off, removed, full or restored, and when they ask too much."""
import json
import shutil
import signal
import socket
import subprocess
import urllib.error
import urllib.request

from e2e import BUILD, free_ports, skips, wait_until
from store_cluster import Node, ask, b64
from store_test import OPTIONS, PROGRAM, StoreTest, Stream

NEEDS_LEADER = {"Grpc-Metadata-hasleader": "true"}


def call(node, path, **fields):
    return ask(node.client, "POST", f"/v3/{path}", fields)


def read_own(node, key="a"):
    return call(node, "kv/range", key=b64(key), serializable=True)


def request(node, method, path, body=None, **headers):
    """The status and the ETag."""
    asked = urllib.request.Request(f"http://{node.client}{path}", body, method=method,
                                   headers={name.replace("_", "-"): value for name, value in headers.items()})
    try:
        answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(asked, timeout=30)
    except urllib.error.HTTPError as refusal:
        answer = refusal
    with answer:
        return answer.status, answer.headers["ETag"]


class Nodes(StoreTest):
    def watch(self, node, headers=None, **wanted):
        stream = Stream(node.client, headers, **{"key": b64("a"), **wanted})
        self.addCleanup(stream.close)
        return stream

    def assert_ends(self, stream, words):
        self.assertIn(words, json.loads(stream.response.readline())["error"]["message"])
        self.assertEqual(stream.response.readline(), b"")

    def test_a_node_without_a_majority_ends_the_watches_that_need_a_leader_and_still_reads(self):
        one, *others = self.cluster().nodes
        self.put(one, "a", "1")
        self.assertEqual(call(one, "kv/range", key=b64("a")).status, 200)
        stream = self.watch(one, NEEDS_LEADER)
        self.assertTrue(stream.read()["created"])
        for node in others:
            node.signal(signal.SIGSTOP)
        self.assert_ends(stream, "etcdserver: no leader")
        self.assertEqual(self.watch(one, NEEDS_LEADER).response.status, 503)
        one.stop()
        one.start()
        wait_until("the old value", lambda: read_own(one).json().get("count") == "1", 60)

    def test_a_node_serves_only_while_it_is_a_member(self):
        cluster = self.cluster()
        one = cluster.nodes[0]
        self.put(one, "a", "1")
        peer, client = (f"127.0.0.1:{port}" for port in free_ports(2))
        new = Node(PROGRAM, 4, f"{one.members},4={peer}", client, one.directory.with_name("node-4"),
                   [*OPTIONS, "--join"])
        cluster.nodes.append(new)
        new.start()
        self.assertEqual(read_own(new).status, 503)
        self.assertEqual(ask(peer, "GET", "/readyz").status, 503)

        def steer(*words):
            return subprocess.run([BUILD / "bin/caucus", *words, "--nodes", one.members.split(",")[0][2:]],
                                  capture_output=True, check=False).returncode == 0
        wait_until("the new member", lambda: steer("add-member", "kv", f"4={peer}"), 60)
        self.assertEqual(wait_until("a read", lambda: read_own(new).json().get("count"), 60), "1")
        stream = self.watch(new)
        self.assertTrue(stream.read()["created"])
        wait_until("the removal", lambda: steer("remove-member", "kv", "4"), 60)
        self.assert_ends(stream, "isn't a member")
        self.assertEqual(read_own(new).status, 503)

    def test_a_node_that_stops_sends_its_watchers_elsewhere(self):
        node, = self.cluster(1).nodes
        stream = self.watch(node, NEEDS_LEADER)
        self.assertTrue(stream.read()["created"])
        self.assertEqual(node.stop(), 0)
        self.assert_ends(stream, "is stopping")

    def test_a_node_with_a_new_disk_is_ready_only_when_it_has_the_state_and_votes(self):
        cluster = self.cluster(3, [*OPTIONS, "--snapshot-bytes-per-second", "200000", "--snapshot-entries", "5"])
        for i in range(30):
            self.put(cluster.nodes[0], f"key {i}", "x" * 10_000)
        lost = cluster.nodes[2]
        lost.kill()
        shutil.rmtree(lost.directory)
        lost.start()
        wait_until("readiness", lambda: ask(lost.members.split(",")[2][2:], "GET", "/readyz").status == 200, 60)
        cluster.nodes[1].kill()
        self.assertEqual(read_own(lost, "key 29").json().get("count"), "1")
        wait_until("a write", lambda: call(lost, "kv/put", key=b64("a")).status == 200, 60)

    def test_each_store_has_its_own_id_and_no_restore_repeats_a_revision(self):
        first = self.cluster(1)
        file = str(self.directory / "store.backup")
        self.put(first.nodes[0], "a", "backed up")
        self.assertEqual(self.command(first, "backup", file).returncode, 0)
        seen = self.put(first.nodes[0], "a", "later")
        ids = {read_own(first.nodes[0]).json()["header"]["cluster_id"]}
        for count in (1, 3):
            restored = self.cluster(count, [*OPTIONS, "--restore", file])
            self.assertTrue(self.watch(restored.nodes[0], start_revision=seen + 1).read_past_creation()["canceled"])
            newest = self.put(restored.nodes[0], "a", "restored")
            self.assertGreater(newest, seen + 1000)
            seen = newest
            restored.nodes[-1].stop()
            restored.nodes[-1].start()
            headers = [wait_until("a read", lambda: call(x, "kv/range", key=b64("a")).json().get("header"), 60)
                       for x in restored.nodes]
            self.assertEqual({x["revision"] for x in headers}, {str(seen)})
            ids |= {x["cluster_id"] for x in headers}
        ids.add(read_own(self.cluster(1).nodes[0]).json()["header"]["cluster_id"])
        self.assertEqual(len(ids), 4)


class Space(StoreTest):
    def test_a_full_store_says_so_until_it_has_room_again(self):
        node, = self.cluster(1, [*OPTIONS, "--space-mib", "1"]).nodes
        wait_until("a full store", lambda: call(node, "kv/put", key=b64("a"), value=b64("x" * 1_100_000)).status == 429,
                   60)
        self.assertEqual([ask(node.client, "GET", x).status for x in ("/health", "/health?exclude=NOSPACE")],
                         [503, 200])
        self.assertEqual(call(node, "maintenance/alarm").json()["alarms"], [{"memberID": "1", "alarm": "NOSPACE"}])
        self.assertIn("NOSPACE", call(node, "maintenance/status").json()["errors"][0])
        self.assertEqual([call(node, "maintenance/alarm", action=x).status for x in ("DEACTIVATE", 7)], [429, 400])
        call(node, "kv/deleterange", key=b64("a"))
        self.assertEqual(ask(node.client, "GET", "/health").status, 200)
        self.assertEqual(list(call(node, "maintenance/alarm").json()), ["header"])

    def test_a_compaction_frees_the_history_without_further_writes(self):
        node, = self.cluster(1).nodes
        for _ in range(50):
            last = self.put(node, "a", "x" * 10_000)
        self.assertGreater(int(call(node, "maintenance/status").json()["dbSize"]), 500_000)
        self.assertEqual(call(node, "kv/compaction", revision=last, physical=True).status, 200)
        status = call(node, "maintenance/status").json()
        self.assertLess(int(status["dbSize"]), 30_000)
        self.assertGreaterEqual(tuple(map(int, status["version"].split("."))), (3, 5, 13))

    def test_a_large_answer_is_refused_and_clients_that_hang_give_way(self):
        node, = self.cluster(1, [*OPTIONS, "--answer-mib", "16"]).nodes
        for i in range(20):
            self.put(node, f"key {i:02}", "x" * 1_000_000)
        keys = {"key": b64("key"), "range_end": b64("kez")}
        for path, fields in (("kv/range", keys), ("kv/deleterange", {**keys, "prev_kv": True}),
                             ("kv/txn", {"success": [{"request_range": keys}]})):
            answer = call(node, path, **fields)
            self.assertEqual((answer.status, "--answer-mib" in answer.json()["error"]), (429, True))
        page = json.dumps({**keys, "limit": 15})
        for _ in range(2):  # They take all of the budget.
            hanging = socket.socket()
            self.addCleanup(hanging.close)
            hanging.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            hanging.connect(("127.0.0.1", int(node.client.split(":")[1])))
            hanging.sendall(f"POST /v3/kv/range HTTP/1.1\r\nContent-Length: {len(page)}\r\n\r\n{page}".encode())
            self.assertEqual(hanging.recv(12), b"HTTP/1.1 200")
        answer = ask(node.client, "POST", "/v3/kv/range", page.encode(), timeout=60).json()
        self.assertEqual((len(answer["kvs"]), answer["count"]), (15, "20"))


class Conditions(StoreTest):
    def test_a_condition_is_obeyed_or_refused(self):
        node, = self.cluster(1).nodes
        key = "/v1/data/a"
        self.assertEqual(request(node, "PUT", key, b"0", If_Match="*")[0], 412)
        status, tag = request(node, "PUT", key, b"1", If_None_Match="*")
        self.assertEqual((status, request(node, "GET", key)), (200, (200, tag)))
        self.assertEqual(request(node, "GET", key, If_None_Match=f'"x", W/{tag}')[0], 304)
        for method in ("PUT", "DELETE"):
            for headers, status in (({"If_Match": '"999"'}, 412), ({"If_Match": f"W/{tag}"}, 412),
                                    ({"If_None_Match": "*"}, 412), ({"If_None_Match": tag}, 412),
                                    ({"If_Match": "2"}, 400), ({"If_Match": ""}, 400),
                                    ({"If_Unmodified_Since": "x"}, 400)):
                self.assertEqual(request(node, method, key, **headers)[0], status, headers)
            self.assertEqual(request(node, method, key + "?cas=0")[0], 400)
        self.assertEqual(request(node, "POST", "/v1/data", b'{"k": "a", "v": "2", "prev": "0"}')[0], 400)
        self.assertEqual(request(node, "POST", "/v1/data", b'{"k": "a", "v": "2"}', If_None_Match="*")[0], 412)
        self.assertEqual(request(node, "DELETE", key, b'{"prevValue": "0"}')[0], 400)
        self.assertEqual(request(node, "GET", key), (200, tag))
        self.assertEqual(request(node, "DELETE", key, If_Match=tag)[0], 200)
        self.assertEqual(request(node, "GET", key)[0], 404)


if __name__ == "__main__":
    skips.main(verbosity=2)
