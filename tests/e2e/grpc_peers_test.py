#!/usr/bin/env python3
"""Closed nodes that reach each other only through nginx's grpc_pass, and a real gRPC client at a node's port."""
import http.client
import json
import queue
import ssl
import subprocess
import sys

import frames
from e2e import QUICK, free_ports, skips, wait_until
from proxy_test import OPTIONS, STORE, TOOL, GrpcNginx, ProxyTest
from store_cluster import StoreCluster, ask, wait_until_all_vote

try:
    import grpc
    from google.protobuf.wrappers_pb2 import BytesValue  # Has the same field as a chunk.
except ImportError:
    print("SKIPPED: there is no python3-grpcio")
    sys.exit(skips.SKIPPED)

METHOD = "/caucus.v1.Frames/Exchange"


class Call(frames.Layer):
    """The bytes of a connection, in a call of Python's gRPC."""

    def __init__(self, channel, method=METHOD):
        self.requests = queue.Queue()
        stub = channel.stream_stream(method, BytesValue.SerializeToString, BytesValue.FromString)
        self.responses = stub(iter(self.requests.get, None), timeout=60)

    def send(self, data):
        self.requests.put(BytesValue(value=data))

    def receive(self):
        return next(self.responses, BytesValue()).value


class GrpcPeers(ProxyTest):
    def setUp(self):
        super().setUp()
        self.use_default_protection()
        self.secret = self.make_secret("cluster.secret")

    def run_tool(self, *words):
        subprocess.run([TOOL, *words], cwd=self.directory, stdout=subprocess.DEVNULL, timeout=60, check=True)

    def make_secret(self, name):
        self.run_tool("secret", name)
        return f"--secret-file={self.directory / name}"

    def client_context(self):
        self.run_tool("cert", "client", "anna", self.secret)
        context = ssl.create_default_context(cafile=self.directory / "ca.pem")
        context.load_cert_chain(self.directory / "client-anna.pem", self.directory / "client-anna-key.pem")
        return context

    def check_peer_pages(self, follower_port):
        link = http.client.HTTPSConnection("127.0.0.1", follower_port, timeout=60, context=self.client_context())
        self.addCleanup(link.close)

        def has_progress():
            link.request("GET", "/v1/groups/kv")
            return all(member["match"] for member in json.load(link.getresponse())["members"])
        wait_until("what only the leader knows", has_progress, 30)

    def check_the_tool_uses_the_own_ports(self, leader):
        """The node that it asks first names the others by the addresses of the proxy."""
        ports = self.inner[leader:] + self.inner[:leader]
        nodes = "--nodes=" + ",".join(f"127.0.0.1:{port}" for port in ports)
        self.run_tool("may-i-stop", str(leader), "--wait", nodes, self.secret)

    def test_closed_nodes_work_through_nginx(self):
        options = ["grpc" if word == "http" else word for word in OPTIONS]
        cluster = self.plan(GrpcNginx, [*options, self.secret])
        for node in cluster.nodes:
            node.start()
        members = ",".join(f"{node.id}=127.0.0.1:{port}" for node, port in zip(cluster.nodes, self.inner))
        wait_until_all_vote(members)
        self.check_peer_pages(self.inner[cluster.wait_for_leader(60).id % 3])
        self.check_the_tool_uses_the_own_ports(cluster.wait_for_leader(60).id)
        self.reload_under_load(cluster)
        self.catch_up_by_snapshot(cluster)
        wait_until_all_vote(members)  # The failover needs the vote of the node that was wiped.

        old_leader = cluster.wait_for_leader()
        old_leader.kill()
        leader = wait_until("a new leader", lambda: (found := cluster.leader()) is not old_leader and found, 60)
        wait_until("a put", lambda: ask(leader.client, "PUT", "/v1/data/after", b"failover").status == 200, 60)

        old_leader.options[old_leader.options.index(self.secret)] = self.make_secret("wrong.secret")
        old_leader.log.write_text("")
        old_leader.start()
        self.assertNotIn("event=peer_up", old_leader.logged("different secrets", 60))
        self.assertEqual(ask(leader.client, "GET", "/v1/data/after?raw").body, b"failover")

    def test_a_node_joins_through_nginx(self):
        outer, inner = free_ports(2)
        self.start_proxy(GrpcNginx, [(outer, inner)])
        serve = [STORE, "serve", *QUICK, self.secret, "--peer-transport=grpc", "--client=127.0.0.1:0"]
        first = self.begin("1", *serve, "--data=1", f"--members=1=127.0.0.1:{outer}", f"--listen=127.0.0.1:{inner}")
        self.assertRegex(first.stdout.readline(), "^node 1 of cluster ")
        wait_until_all_vote(f"1=127.0.0.1:{inner}")
        wait_until("nginx to listen", self.proxy.workers, 60)
        second = self.begin("2", *serve, "--data=2", f"--join-at=127.0.0.1:{outer}", "--listen=127.0.0.1:0")
        self.assertRegex(second.stdout.readline(), "^node 2 of cluster ", (self.directory / "node-2.log").read_text())

    def test_a_real_client_reaches_the_frames_only_with_a_certificate(self):
        cluster = StoreCluster(STORE, self.directory, 1, [*QUICK, self.secret])
        self.clusters.append(cluster)
        cluster.start()

        def call(method=METHOD):
            channel = grpc.insecure_channel(cluster.peers[0], [("grpc.use_local_subchannel_pool", 1),
                                                               ("grpc.enable_http_proxy", 0)])
            self.addCleanup(channel.close)
            opened = Call(channel, method)
            self.addCleanup(opened.requests.put, None)
            return opened

        def greet(link):
            link.send(frames.hello(frames.ROLES["client"]))
            return frames.parse_reply(link.read(17))[:2]

        def admitted_call():
            """The store refuses all clients until it has read its users."""
            opened = call()
            return greet(frames.Encrypted(opened, context))[0] and opened

        context = self.client_context()
        admitted = wait_until("a call that is admitted", admitted_call, 60, poll=0.2)
        admitted.requests.put(None)
        self.assertEqual(admitted.responses.code(), grpc.StatusCode.OK)

        plain = call()
        is_accepted, reason = greet(plain)
        self.assertFalse(is_accepted)
        self.assertIn("only encrypted", reason)
        self.assertEqual(plain.receive(), b"")

        other = call("/etcdserverpb.KV/Range").responses
        self.assertEqual(other.code(), grpc.StatusCode.UNIMPLEMENTED)
        self.assertIn(METHOD, other.details())


if __name__ == "__main__":
    skips.main(verbosity=2)
