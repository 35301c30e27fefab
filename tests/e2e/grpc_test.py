#!/usr/bin/env python3
"""caucus-kv with python3-etcd3, whose messages are compiled from etcd's own definitions."""
import concurrent.futures
import os
import queue
import random
import socket
import subprocess
import sys
import threading

from e2e import QUICK, free_ports, skips, wait_until
from grpc_cluster import STORE, GrpcTest
from store_cluster import ask, b64

try:
    import etcd3
    import grpc
    from etcd3.etcdrpc import rpc_pb2, rpc_pb2_grpc
    from google.protobuf import json_format
except ImportError:
    print("SKIPPED: there is no python3-etcd3")
    sys.exit(skips.SKIPPED)

SEED = int(os.environ.get("CAUCUS_SEED", "1"))
# Of the only node of a cluster, which no slow disk may cost its leadership.
PATIENT = ["--tick-ms", "20", "--election-ticks", "100"]


class Requests:
    """Random ones, as JSON, about a few keys."""

    def __init__(self, seed):
        self.dice = random.Random(seed)

    def some(self, **fields):
        """Each field with a chance of one in four."""
        return {name: self.dice.choice(values) for name, values in fields.items() if self.dice.random() < 0.25}

    def keys(self):
        return {"key": b64(self.dice.choice("abcde")), **self.some(range_end=[b64("d"), b64("\0")])}

    def range(self):
        revisions = [1, 5, 20, 80, 10_000]
        return {**self.keys(), **self.some(
            limit=[1, 2], revision=revisions, sort_order=["ASCEND", "DESCEND"], keys_only=[True], count_only=[True],
            sort_target=["VERSION", "CREATE", "MOD", "VALUE"], min_mod_revision=revisions, max_mod_revision=revisions,
            min_create_revision=revisions, max_create_revision=revisions)}

    def put(self):
        return {"key": b64(self.dice.choice("abcde")), **self.some(prev_kv=[True], lease=[7, 8], ignore_lease=[True]),
                **(self.some(ignore_value=[True]) or {"value": b64(self.dice.choice("xyz"))})}

    def delete_range(self):
        return {**self.keys(), **self.some(prev_kv=[True])}

    def compare(self):
        target, value = self.dice.choice([
            ("VERSION", {"version": 1}), ("CREATE", {"create_revision": 30}), ("MOD", {"mod_revision": 60}),
            ("VALUE", {"value": b64("y")}), ("LEASE", {"lease": 7})])
        return {**self.keys(), "target": target, **value,
                "result": self.dice.choice(["EQUAL", "GREATER", "LESS", "NOT_EQUAL"])}

    def txn(self, depth=0):
        def operations():
            kinds = self.dice.choices(["range", "put", "delete_range"] + ["txn"] * (depth == 0), k=2)
            return [{f"request_{x}": self.txn(1) if x == "txn" else getattr(self, x)()} for x in kinds]
        return {"compare": [self.compare()], "success": operations(), "failure": operations()}


def without_headers(answer):
    if isinstance(answer, list):
        return [without_headers(x) for x in answer]
    if not isinstance(answer, dict):
        return answer
    return {name: without_headers(x) for name, x in answer.items() if name != "header"}


class Grpc(GrpcTest):
    def channel(self, address):
        channel = grpc.insecure_channel(address, options=[("grpc.enable_http_proxy", 0)])
        self.addCleanup(channel.close)
        return channel

    def refusal(self, call, *arguments, **more):
        with self.assertRaises(grpc.RpcError) as caught:
            call(*arguments, **more)
        return caught.exception.code(), caught.exception.details()

    def watch(self, address, **more):
        """What to ask it, and its answers."""
        asked = queue.Queue()
        self.addCleanup(asked.put, None)
        return asked, rpc_pb2_grpc.WatchStub(self.channel(address)).Watch(iter(asked.get, None), timeout=120, **more)

    @staticmethod
    def create(key, **more):
        return rpc_pb2.WatchRequest(create_request=rpc_pb2.WatchCreateRequest(key=key, **more))

    def test_the_library_as_programs_use_it(self):
        host, port = self.cluster().grpc[1].split(":")
        with etcd3.client(host, int(port), timeout=20) as client:
            events, cancel = client.watch_prefix("k/")
            lease = client.lease(600)
            client.put("k/1", b"\xff\0", lease=lease)
            self.assertEqual(client.get("k/1")[0], b"\xff\0")
            self.assertEqual((lease.refresh()[0].TTL, lease.granted_ttl, list(lease.keys)), (600, 600, [b"k/1"]))
            self.assertEqual([client.replace("k/1", "wrong", "2"), client.put_if_not_exists("k/2", "2")], [False, True])
            lease.revoke()
            self.assertEqual([(type(x).__name__, x.key) for x, _ in zip(events, range(2))] +
                             [(x.key, value) for value, x in client.get_prefix("k/")],
                             [("PutEvent", b"k/1"), ("PutEvent", b"k/2"), (b"k/2", b"2")])
            cancel()
            with client.lock("it") as lock:
                self.assertTrue(lock.is_acquired())
            self.assertEqual([x.name for x in client.members], ["node-1", "node-2", "node-3"])
            self.assertEqual(client.status().leader.id, self.clusters[0].wait_for_leader().id)

    def test_random_requests_get_the_same_answers_as_over_http(self):
        print(f"CAUCUS_SEED={SEED}")
        over_http = self.cluster(1, PATIENT).nodes[0].client
        channel = self.channel(self.cluster(1, PATIENT).grpc[0])
        ask(over_http, "POST", "/v3/lease/grant", {"ID": 7, "TTL": 600})
        rpc_pb2_grpc.LeaseStub(channel).LeaseGrant(rpc_pb2.LeaseGrantRequest(ID=7, TTL=600))
        store = rpc_pb2_grpc.KVStub(channel)
        ways = [("range", store.Range, rpc_pb2.RangeRequest), ("put", store.Put, rpc_pb2.PutRequest),
                ("delete_range", store.DeleteRange, rpc_pb2.DeleteRangeRequest), ("txn", store.Txn, rpc_pb2.TxnRequest)]
        requests = Requests(SEED)
        refused = 0
        for name, call, message in requests.dice.choices(ways, weights=[3, 4, 1, 3], k=500):
            asked = getattr(requests, name)()
            expected = ask(over_http, "POST", "/v3/kv/" + name.replace("_", ""), asked).json()
            request = json_format.ParseDict(asked, message())
            if "error" in expected:
                refused += 1
                code, text = self.refusal(call, request)
                self.assertEqual((code.value[0], text), (expected["code"], expected["error"]), asked)
                continue
            told = json_format.MessageToDict(call(request), preserving_proto_field_name=True)
            self.assertEqual(told["header"]["revision"], expected["header"]["revision"], asked)
            self.assertEqual(without_headers(told), without_headers(expected), asked)
        self.assertTrue(0 < refused < 400, refused)

    def test_watches_come_and_go_in_one_stream(self):
        cluster = self.cluster(1, PATIENT)
        store = rpc_pb2_grpc.KVStub(self.channel(cluster.grpc[0]))
        asked, answers = self.watch(cluster.grpc[0])
        asked.put(self.create(b"a"))
        asked.put(self.create(b"b", prev_kv=True, filters=["NOPUT"]))
        asked.put(rpc_pb2.WatchRequest(cancel_request=rpc_pb2.WatchCancelRequest(watch_id=0)))
        asked.put(None)  # The client has said all, and still listens.
        self.assertEqual([(x.watch_id, x.created, x.canceled) for _, x in zip(range(3), answers)],
                         [(0, True, False), (1, True, False), (0, False, True)])
        for key in (b"a", b"b"):
            store.Put(rpc_pb2.PutRequest(key=key, value=b"1"))
        store.DeleteRange(rpc_pb2.DeleteRangeRequest(key=b"b"))
        told = next(answers)
        self.assertEqual([(told.watch_id, x.type, x.kv.key, x.kv.mod_revision, x.prev_kv.value) for x in told.events],
                         [(1, 1, b"b", 4, b"1")])
        self.assertEqual(cluster.nodes[0].stop(), 0)  # An open stream doesn't keep it.

    def test_a_watch_that_begins_while_its_node_stops_is_told_to_try_another(self):
        """etcd's client opens a watch again after UNAVAILABLE, and gives it up after CANCELLED."""
        cluster = self.cluster(1, PATIENT)
        node = cluster.nodes[0]

        def watch_until_stopped(watch, watching, stopped):
            codes = set()
            while not stopped.is_set():
                try:
                    for _ in watch(iter([self.create(b"a")]), timeout=120):
                        watching.put(True)
                except grpc.RpcError as ended:
                    codes.add(ended.code())
            return codes

        for _ in range(5):
            watching, stopped = queue.Queue(), threading.Event()
            watch = rpc_pb2_grpc.WatchStub(self.channel(cluster.grpc[0])).Watch
            with concurrent.futures.ThreadPoolExecutor(16) as pool:
                clients = [pool.submit(watch_until_stopped, watch, watching, stopped) for _ in range(16)]
                try:
                    for _ in clients:
                        watching.get(timeout=120)
                    self.assertEqual(node.stop(), 0)
                finally:
                    stopped.set()
            self.assertEqual(set().union(*(x.result() for x in clients)), {grpc.StatusCode.UNAVAILABLE})
            node.start()

    def test_progress_is_never_behind_the_events_nor_ahead_of_them(self):
        cluster = self.cluster(1, PATIENT)
        channel = self.channel(cluster.grpc[0])
        asked = queue.Queue()
        self.addCleanup(asked.put, None)
        answers = channel.stream_stream("/etcdserverpb.Watch/Watch", None, rpc_pb2.WatchResponse.FromString)(
            iter(asked.get, None), timeout=120)
        asked.put(self.create(b"a", start_revision=1).SerializeToString())
        self.assertTrue(next(answers).created)
        puts = []
        for _ in range(300):
            puts.append(rpc_pb2_grpc.KVStub(channel).Put.future(rpc_pb2.PutRequest(key=b"a")))
            asked.put(b"\x1a\0")  # A request for progress, which this library doesn't know yet.
        newest = 1
        while newest < 301:
            told = next(answers)
            self.assertEqual([x.kv.mod_revision for x in told.events] or [told.header.revision],
                             list(range(newest + 1, newest + 1 + len(told.events))) or [newest])
            newest += len(told.events)

    def test_a_slow_watcher_misses_nothing(self):
        cluster = self.cluster(1, PATIENT)
        store = rpc_pb2_grpc.KVStub(self.channel(cluster.grpc[0]))
        channel = grpc.insecure_channel(cluster.grpc[0], options=[("grpc.max_receive_message_length", -1),
                                                                  ("grpc.http2.bdp_probe", 0)])
        self.addCleanup(channel.close)
        answers = rpc_pb2_grpc.WatchStub(channel).Watch(iter([self.create(b"a")]), timeout=120)
        self.assertTrue(next(answers).created)
        for _ in range(40):
            store.Put(rpc_pb2.PutRequest(key=b"a", value=bytes(500_000)))
        revisions = []
        while len(revisions) < 40:
            revisions += [x.kv.mod_revision for x in next(answers).events]
        self.assertEqual(revisions, list(range(2, 42)))

    def test_one_stream_renews_more_leases_than_are_under_way(self):
        leases = rpc_pb2_grpc.LeaseStub(self.channel(self.cluster(1, PATIENT).grpc[0]))
        leases.LeaseGrant(rpc_pb2.LeaseGrantRequest(ID=7, TTL=600))
        asked = (rpc_pb2.LeaseKeepAliveRequest(ID=x) for x in range(1, 1001))
        told = {x.ID: x.TTL for x in leases.LeaseKeepAlive(asked, timeout=120)}
        self.assertEqual(told, {x: 600 if x == 7 else 0 for x in range(1, 1001)})

    def test_a_node_without_a_leader_ends_the_watches_that_want_one(self):
        cluster = self.cluster(3, QUICK)
        asked, answers = self.watch(cluster.grpc[0], metadata=[("hasleader", "true")])
        asked.put(self.create(b"a"))
        self.assertTrue(next(answers).created)
        for node in cluster.nodes[1:]:
            node.kill()
        no_leader = (grpc.StatusCode.UNAVAILABLE, "etcdserver: no leader")
        self.assertEqual(self.refusal(next, answers), no_leader)
        store = rpc_pb2_grpc.KVStub(self.channel(cluster.grpc[0]))
        self.assertEqual(self.refusal(store.Put, rpc_pb2.PutRequest(key=b"a")), no_leader)
        self.assertEqual(store.Range(rpc_pb2.RangeRequest(key=b"a", serializable=True)).count, 0)

    def test_wrong_requests_are_refused_and_the_node_goes_on(self):
        cluster = self.cluster(1, PATIENT)
        channel = self.channel(cluster.grpc[0])
        codes = grpc.StatusCode
        put, txn = (channel.unary_unary(f"/etcdserverpb.KV/{name}") for name in ("Put", "Txn"))
        self.assertEqual(self.refusal(put, b"\x0a\xff")[0], codes.INVALID_ARGUMENT)
        self.assertEqual(self.refusal(put, b""), (codes.INVALID_ARGUMENT, "etcdserver: key is not provided"))
        self.assertEqual(self.refusal(put, bytes(3 << 20))[0], codes.RESOURCE_EXHAUSTED)
        self.assertEqual(self.refusal(txn, b"\x12\0" * 500_000)[1], "etcdserver: too many operations in txn request")
        without_request = channel.stream_unary("/etcdserverpb.KV/Put")
        self.assertEqual(self.refusal(without_request, iter([]))[0], codes.INVALID_ARGUMENT)
        self.assertEqual(self.refusal(channel.unary_unary("/etcdserverpb.KV/Other"), b"")[0], codes.UNIMPLEMENTED)
        store = rpc_pb2_grpc.KVStub(channel)
        self.assertEqual(self.refusal(store.Range, rpc_pb2.RangeRequest(key=b"a", sort_order=258))[1],
                         "etcdserver: invalid sort option")
        self.assertEqual(store.Put(rpc_pb2.PutRequest(key=b"a")).header.revision, 2)

    def test_a_node_that_starts_without_grpc_takes_its_address_back(self):
        cluster = self.cluster(3, QUICK)
        node = cluster.nodes[2]
        node.stop()
        node.options = node.options[:-2]
        node.start()
        members = rpc_pb2_grpc.ClusterStub(self.channel(cluster.grpc[0])).MemberList
        wait_until("its other address",
                   lambda: members(rpc_pb2.MemberListRequest()).members[2].clientURLs == [f"http://{node.client}"], 60)

    def test_a_port_in_use_ends_the_start_before_anything_is_written(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            done = subprocess.run([STORE, "serve", "--client", f"127.0.0.1:{free_ports(1)[0]}", "--data",
                                   self.directory / "data", "--grpc", f"127.0.0.1:{taken.getsockname()[1]}"],
                                  capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("give another address with --grpc", done.stderr)
        self.assertFalse((self.directory / "data").exists())


if __name__ == "__main__":
    skips.main(verbosity=2)
