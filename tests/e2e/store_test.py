#!/usr/bin/env python3
"""caucus-kv as its users see it: three processes and any HTTP client."""
import http.client
import json
import re
import select
import shutil
import signal
import subprocess
import sys
import threading
from urllib.parse import quote_from_bytes

from e2e import BUILD, HAS_THREAD_SANITIZER, QUICK, ROOT, ProcessTest, free_ports, skips, wait_until
from fake_node import FakeNode
from store_cluster import StoreCluster, ask, b64

PROGRAM = BUILD / "bin" / "caucus-kv"
# Without a leader a request is refused after 0.8 s at the latest, once no election is under way.
OPTIONS = [*QUICK, "--proposal-timeout-ms", "3000"]


class Stream:
    """A watch: its messages, one after the other."""

    def __init__(self, client, headers=None, **wanted):
        self.link = http.client.HTTPConnection(client, timeout=20)
        self.link.request("POST", "/v3/watch", json.dumps({"create_request": wanted}), headers or {})
        self.response = self.link.getresponse()

    def read(self):
        return json.loads(self.response.readline())["result"]

    def read_past_creation(self):
        assert self.read()["created"]
        return self.read()

    def read_events(self, count):
        """(type, key, value), of as many messages as they come in."""
        events = []
        while len(events) < count:
            for event in self.read().get("events", []):
                events.append((event.get("type", "PUT"), event["kv"]["key"], event["kv"].get("value")))
        return events

    def close(self):
        self.response.close()
        self.link.close()


class StoreTest(ProcessTest):
    def cluster(self, count=3, options=OPTIONS):
        self.clusters.append(StoreCluster(PROGRAM, self.directory / f"cluster-{len(self.clusters)}", count, options))
        self.clusters[-1].nodes[0].directory.parent.mkdir()
        self.clusters[-1].start()
        self.clusters[-1].wait_for_leader()
        return self.clusters[-1]

    def command(self, cluster, *words, nodes=None):
        return subprocess.run([str(PROGRAM), *words, "--nodes", nodes or cluster.addresses], capture_output=True,
                              text=True, timeout=60, check=False)

    def put(self, node, key, value, **more):
        answer = ask(node.client, "POST", "/v3/kv/put", {"key": b64(key), "value": b64(value), **more})
        self.assertEqual(answer.status, 200, answer.body)
        return int(answer.json()["header"]["revision"])


class Data(StoreTest):
    def test_any_node_takes_and_gives_values(self):
        one, two, three = self.cluster().nodes
        self.assertEqual(ask(one.client, "GET", "/v1/data/a").status, 404)
        self.assertEqual(ask(one.client, "DELETE", "/v1/data/a").status, 200)
        self.assertEqual(ask(one.client, "POST", "/v1/data", {"k": "a", "v": "1 \"ü\""}).status, 200)
        self.assertEqual(ask(two.client, "GET", "/v1/data/a").json(), {"k": "a", "v": "1 \"ü\""})
        key, value = bytes(range(1, 256)), bytes(range(256))
        path = "/v1/data/" + quote_from_bytes(key, safe="")
        self.assertEqual(ask(three.client, "PUT", path, value).status, 200)
        self.assertEqual(ask(one.client, "GET", path + "?raw").body, value)
        self.assertEqual(ask(one.client, "GET", path).status, 406)
        self.assertEqual(ask(one.client, "DELETE", path).status, 200)
        self.assertEqual(ask(two.client, "GET", path).status, 404)

    def test_what_cant_be_is_refused_in_words(self):
        node = self.cluster(1).nodes[0]
        for method, path, body, status in (
                ("POST", "/v1/data", {"k": "a"}, 400), ("POST", "/v1/data", b"{", 400),
                ("GET", "/v1/data/%", None, 400),
                ("PUT", "/v1/data/a", b"x" * 1_600_000, 413), ("PUT", "/v1/data/a", b"x" * 5_000_000, 413),
                ("PATCH", "/v1/data/a", b"", 405), ("GET", "/v1/data", None, 405), ("GET", "/", None, 404)):
            with self.subTest(method=method, path=path):
                self.assertEqual(ask(node.client, method, path, body).status, status)
        self.assertEqual(ask(node.client, "PUT", "/v1/data/a", b"x" * 1_572_000).status, 200)

    def test_without_a_majority_it_says_so_at_once(self):
        cluster = self.cluster()
        node = cluster.nodes[0]
        self.put(node, "a", "1")
        for other in cluster.nodes[1:]:
            other.kill()
        wait_until("no leader", lambda: "leader" not in cluster.status(node), 20)
        answer = ask(node.client, "POST", "/v1/data", {"k": "a", "v": "2"})
        self.assertEqual((answer.status, answer.headers["Retry-After"]), (503, "1"))
        answer = ask(node.client, "POST", "/v3/kv/put", {"key": b64("a")})
        self.assertEqual((answer.status, answer.json()["code"]), (503, 14))
        answer = ask(node.client, "POST", "/v3/kv/range", {"key": b64("a"), "serializable": True})
        self.assertEqual(answer.json()["kvs"][0]["value"], b64("1"))
        self.assertEqual(ask(node.client, "GET", "/health").status, 503)


class Etcd(StoreTest):
    def test_each_request_that_is_too_large_is_refused_as_such(self):
        node, = self.cluster(1).nodes
        for call in ("put", "range", "deleterange"):
            answer = ask(node.client, "POST", f"/v3/kv/{call}", {"key": b64("k" * 2_700_000)})
            self.assertEqual((answer.status, answer.json()["error"]), (400, "etcdserver: request is too large"))

    def test_a_transaction_is_one_revision(self):
        one, two, _ = self.cluster().nodes
        first = self.put(one, "a", "1")
        answer = ask(two.client, "POST", "/v3/kv/txn", {
            "compare": [{"key": b64("a"), "target": "VALUE", "value": b64("1")}],
            "success": [{"request_put": {"key": b64("b"), "value": b64("2")}},
                        {"request_delete_range": {"key": b64("a")}},
                        {"request_range": {"key": b64("a"), "range_end": b64("c")}}]}).json()
        self.assertTrue(answer["succeeded"])
        self.assertEqual(answer["responses"][2]["response_range"]["kvs"][0]["mod_revision"], str(first + 1))
        old = ask(one.client, "POST", "/v3/kv/range", {"key": b64("a"), "revision": first}).json()
        self.assertEqual(old["kvs"][0]["value"], b64("1"))

    def test_a_watch_outlives_the_leader_and_begins_in_the_past(self):
        cluster = self.cluster()
        leader = cluster.wait_for_leader()
        follower = next(node for node in cluster.nodes if node is not leader)
        first = self.put(leader, "k1", "1")
        stream = Stream(follower.client, key=b64("k"), range_end=b64("l"), start_revision=first)
        self.assertTrue(stream.read()["created"])
        self.assertEqual(stream.read_events(1), [("PUT", b64("k1"), b64("1"))])
        leader.kill()
        wait_until("another leader", lambda: cluster.leader() not in (None, leader), 30)
        self.put(follower, "k2", "2")
        self.assertEqual(ask(follower.client, "DELETE", "/v1/data/k1").status, 200)
        self.assertEqual(stream.read_events(2), [("PUT", b64("k2"), b64("2")), ("DELETE", b64("k1"), None)])
        stream.close()

    def test_a_slow_watch_gets_all_in_the_end(self):
        node = self.cluster(1, [*OPTIONS, "--history-mib", "200"]).nodes[0]
        stream = Stream(node.client, key=b64("a"))
        self.assertTrue(stream.read()["created"])
        # More than the sockets and the server hold.
        values = [str(i) + "x" * 500_000 for i in range(25 if HAS_THREAD_SANITIZER else 60)]
        for value in values:
            self.put(node, "a", value)
        self.assertEqual([value for _, _, value in stream.read_events(len(values))], list(map(b64, values)))
        stream.close()

    def test_a_lease_takes_its_keys_along(self):
        one, two, _ = self.cluster().nodes
        lease = ask(one.client, "POST", "/v3/lease/grant", {"TTL": 2}).json()["ID"]
        self.put(two, "a", "1", lease=lease)
        stream = Stream(two.client, key=b64("a"))
        self.assertTrue(stream.read()["created"])
        kept = ask(two.client, "POST", "/v3/lease/keepalive", {"ID": lease}).json()
        self.assertEqual(kept["result"]["TTL"], "2")
        self.assertEqual(stream.read_events(1), [("DELETE", b64("a"), None)])
        self.assertNotIn("TTL", ask(one.client, "POST", "/v3/lease/keepalive", {"ID": lease}).json()["result"])
        stream.close()

    def test_one_body_renews_many_leases_or_opens_many_watches(self):
        node = self.cluster(1).nodes[0]
        lease = ask(node.client, "POST", "/v3/lease/grant", {"TTL": 600}).json()["ID"]
        renewal = json.dumps({"ID": lease}).encode()
        lines = ask(node.client, "POST", "/v3/lease/keepalive", renewal * 10_000).body.splitlines()
        self.assertEqual([json.loads(x)["result"]["TTL"] for x in lines], ["600"] * 10_000)
        self.assertEqual(ask(node.client, "POST", "/v3/lease/keepalive", renewal * 10_001).status, 400)
        link = http.client.HTTPConnection(node.client, timeout=20)
        self.addCleanup(link.close)
        link.request("POST", "/v3/watch", json.dumps({"create_request": {"key": b64("a")}}) * 500)
        response = link.getresponse()
        created = [json.loads(response.readline())["result"].get("watch_id", "0") for _ in range(500)]
        self.assertEqual(created, [str(i) for i in range(500)])

    def test_transactions_nest_as_deeply_as_their_operations_allow(self):
        node = self.cluster(1).nodes[0]
        body = {"success": [{"request_put": {"key": b64("deep")}}]}
        for _ in range(100):
            body = {"success": [{"request_txn": body}]}
        self.assertEqual(ask(node.client, "POST", "/v3/kv/txn", body).status, 200)
        self.assertEqual(ask(node.client, "GET", "/v1/data/deep").status, 200)

    def test_a_full_store_refuses_puts_until_there_is_room(self):
        node = self.cluster(1, [*OPTIONS, "--space-mib", "1"]).nodes[0]

        def put(key):
            return ask(node.client, "PUT", "/v1/data/" + key, b"x" * 400_000).status
        wait_until("the store to be full", lambda: any(put(key) == 507 for key in "abcd"), 20)
        answer = ask(node.client, "POST", "/v3/kv/put", {"key": b64("e")})
        self.assertEqual((answer.status, answer.json()["error"]), (429, "etcdserver: mvcc: database space exceeded"))
        for key in "abcd":
            self.assertEqual(ask(node.client, "DELETE", "/v1/data/" + key).status, 200)
        self.assertEqual(put("a"), 200)


class Commands(StoreTest):
    def test_people_can_use_it_without_http(self):
        cluster = self.cluster()
        self.assertRegex(self.command(cluster, "put", "a b", "1\x1b[2J").stdout, r"^revision \d+\n$")
        self.assertRegex(self.command(cluster, "get", "a b").stdout, r"a b +1\\x1b\[2J\n$")
        found = self.command(cluster, "get", "a", "--prefix", "--json").stdout
        self.assertEqual(json.loads(found)["value"], "1\x1b[2J")
        self.assertEqual(self.command(cluster, "get", "x").returncode, 1)
        self.assertEqual(self.command(cluster, "del", "a", "--prefix").stdout, "1 deleted\n")
        cluster.nodes[0].kill()
        lines = self.command(cluster, "status").stdout.splitlines()
        self.assertEqual([line.split()[1] for line in lines], ["NODE", "?", "2", "3"])
        self.assertEqual(self.command(cluster, "put", "a", "2").returncode, 0)

    def proxy(self, status, body):
        """Answers every call of the store like this."""
        proxy = FakeNode()
        self.addCleanup(proxy.end)
        proxy.answers = {f"/v3/{call}": (status, body) for call in ("kv/put", "kv/deleterange", "kv/range", "watch")}
        return proxy

    def test_a_write_that_a_proxy_gives_up_has_an_unknown_outcome(self):
        for status, body in ((502, b"<html>\nBad Gateway\n</html>\n"), (504, b""), (503, {"error": "Unavailable"}),
                             (500, {"error": {"name": "internal"}})):
            proxy = self.proxy(status, body)
            for words in (["put", "a", "1"], ["del", "a"]):
                done = self.command(None, *words, nodes=proxy.address)
                self.assertEqual(done.returncode, 3, done)
                self.assertIn(f"status {status}: it may have happened", done.stderr)
            self.assertEqual(len(proxy.asked), 2)
            done = self.command(None, "get", "a", nodes=proxy.address)
            self.assertEqual(done.returncode, 1, done)
            self.assertNotIn("port", done.stderr)

    def test_a_server_without_the_call_is_perhaps_on_the_wrong_port(self):
        done = self.command(None, "put", "a", "1", nodes=self.proxy(404, b"Not here\n").address)
        self.assertEqual(done.returncode, 1, done)
        self.assertIn("status 404: is that a node's port for HTTP clients?", done.stderr)

    def test_watch_tries_again_after_a_proxys_error_page(self):
        proxy = self.proxy(502, b"<html>\nBad Gateway\n</html>\n")
        done = self.command(None, "watch", "a", "--timeout", "1000", nodes=proxy.address)
        self.assertEqual(done.returncode, 1, done)
        self.assertIn("status 502", done.stderr)
        self.assertGreater(len(proxy.asked), 1)

    def test_watch_prints_changes(self):
        cluster = self.cluster(1)
        first = self.put(cluster.nodes[0], "a", "1")
        watch = subprocess.Popen([str(PROGRAM), "watch", "a", "--revision", str(first), "--nodes", cluster.addresses],
                                 stdout=subprocess.PIPE, text=True)
        try:
            self.assertEqual(watch.stdout.readline(), f"{first} put a 1\n")
            ask(cluster.nodes[0].client, "DELETE", "/v1/data/a")
            self.assertEqual(watch.stdout.readline(), f"{first + 1} deleted a\n")
        finally:
            watch.kill()
            watch.wait()
            watch.stdout.close()

    def test_a_node_that_hangs_gets_no_request(self):
        hanging = self.proxy(200, {})
        hanging.goes_on.clear()
        nodes = f"{hanging.address},{self.cluster(1).addresses}"
        self.assertEqual(self.command(None, "put", "a", "1", nodes=nodes).returncode, 0)
        self.assertEqual(self.command(None, "get", "a", "--raw", nodes=nodes).stdout, "1")
        self.assertEqual(set(hanging.asked), {("/version", None)})

    def test_when_all_nodes_are_slow_a_put_goes_to_the_first(self):
        # Nine probes take longer than the timeout, and must not count against it.
        slow = [self.proxy(200, {"header": {"revision": "7"}}) for _ in range(9)]
        for node in slow:
            node.goes_on.clear()
        closed = f"127.0.0.1:{free_ports(1)[0]}"
        command = [PROGRAM, "put", "a", "1", "--timeout", "5000", "--nodes",
                   ",".join([closed, *(x.address for x in slow)])]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as put:
            wait_until("the put", lambda: "/v3/kv/put" in dict(slow[0].asked), 30)
            slow[0].goes_on.set()
            self.assertEqual(put.stdout.read(), "revision 7\n")
        self.assertEqual({path for node in slow[1:] for path, _ in node.asked}, {"/version"})

    def test_probes_add_at_most_one_timeout(self):
        # Each probe takes an eighth of the timeout. The probes of a put may also use the time of the put itself.
        for words, probes_max in ((["put", "a", "1"], 16), (["watch", "a"], 8)):
            hanging = [self.proxy(200, {}) for _ in range(probes_max + 2)]
            for node in hanging:
                node.goes_on.clear()
            self.command(None, *words, "--timeout", "2000", nodes=",".join(x.address for x in hanging))
            self.assertIn("/version", dict(hanging[1].asked))
            self.assertEqual([node.asked for node in hanging[probes_max:]], [[], []])

    def test_watch_pauses_only_after_it_has_tried_all_nodes(self):
        last = self.proxy(404, b"")
        closed = [f"127.0.0.1:{port}" for port in free_ports(60)]
        self.command(None, "watch", "a", "--timeout", "5000", nodes=",".join([*closed, last.address]))
        self.assertIn("/v3/watch", dict(last.asked))

    def test_watch_of_a_user_pauses_only_after_it_has_tried_all_nodes(self):
        first, last = self.proxy(502, b""), self.proxy(404, b"")
        first.answers["/v3/auth/authenticate"] = (200, {"token": "t"})
        nodes = [first.address, *(f"127.0.0.1:{port}" for port in free_ports(60)), last.address]
        self.command(None, "watch", "a", "--user", "u:p", "--timeout", "5000", nodes=",".join(nodes))
        self.assertIn("/v3/watch", dict(last.asked))

    def test_a_put_above_the_limit_for_proposals_is_too_large(self):
        cluster = self.cluster(1, [*OPTIONS, "--proposal-bytes-max", "4096"])
        self.assertIn("request is too large", self.command(cluster, "put", "a", "x" * 4096).stderr)
        self.assertEqual(ask(cluster.nodes[0].client, "POST", "/v1/data", {"k": "a", "v": "x" * 4096}).status, 413)
        self.put(cluster.nodes[0], "a", "1")

    def test_watch_goes_on_at_another_node(self):
        cluster = self.cluster()
        watch = self.start_watch(cluster, "--nodes", cluster.addresses)
        cluster.nodes[0].kill()
        self.check_revisions_up_to(watch, self.put(cluster.nodes[1], "a", "2"))

    def test_watch_leaves_a_node_that_hangs_only_if_another_answers(self):
        cluster = self.cluster()
        # If these gave up, they would do so after twice their timeout, which is before `leaving` moves on.
        waiting = [self.start_watch(cluster, "--nodes", cluster.nodes[0].client + others, "--timeout", "3000")
                   for others in ("", f",{self.proxy(503, {}).address}")]
        leaving = self.start_watch(cluster, "--nodes", cluster.addresses, "--timeout", "7000")
        cluster.nodes[0].signal(signal.SIGSTOP)
        last = self.put(cluster.nodes[1], "a", "2")
        self.check_revisions_up_to(leaving, last)
        cluster.nodes[0].signal(signal.SIGCONT)
        for watch in waiting:
            self.check_revisions_up_to(watch, last)

    def start_watch(self, cluster, *options):
        watch = self.enterContext(subprocess.Popen([PROGRAM, "watch", "a", *options], stdout=subprocess.PIPE))
        self.addCleanup(watch.kill)

        def hears():
            self.put(cluster.nodes[1], "a", "1")
            return select.select([watch.stdout], [], [], 0.05)[0]
        wait_until("the watch to begin", hears, 20)
        return watch

    def check_revisions_up_to(self, watch, last):
        seen = [int(watch.stdout.readline().split()[0])]
        while seen[-1] < last:
            seen.append(int(watch.stdout.readline().split()[0]))
        self.assertEqual(seen, list(range(seen[0], last + 1)))

    def test_a_new_store_has_the_newest_rules_although_a_founder_is_missing(self):
        cluster = StoreCluster(PROGRAM, self.directory, 3, OPTIONS)
        self.clusters.append(cluster)
        one, two, late = cluster.nodes
        one.start()
        two.start()

        def call(node, path, **fields):
            return wait_until(path, lambda: (
                x := ask(node.client, "POST", f"/v3/auth/role/{path}", fields)).status != 503 and x, 60).json()
        cluster_id = call(one, "list")["header"]["cluster_id"]
        call(one, "add", name="staff")
        late.start()
        answer = call(late, "list")
        self.assertEqual((answer["roles"], answer["header"]["cluster_id"]), (["staff"], cluster_id))

    def test_a_deferred_upgrade_stays_at_the_level_of_the_last_release(self):
        node = self.cluster(1, [*OPTIONS, "--defer-upgrades", "true"]).nodes[0]
        self.put(node, "a", "1")
        self.assertIn("--defer-upgrades limits the feature level to 14", node.log.read_text())

    def test_a_backup_begins_a_new_cluster(self):
        cluster = self.cluster()
        for i in range(50):
            self.put(cluster.nodes[i % 3], f"key {i}", str(i))
        file = str(self.directory / "store.backup")
        done = self.command(cluster, "backup", file)
        self.assertEqual(done.returncode, 0, done.stderr)
        other = self.cluster(1, [*OPTIONS, "--restore", file])
        found = self.command(other, "get", "key", "--prefix", "--json").stdout.splitlines()
        self.assertEqual({json.loads(line)["value"] for line in found}, {str(i) for i in range(50)})

    def restore_twice(self):
        """A node of a restored cluster, which has lost its disk and has started with the backup again."""
        first = self.cluster(1)
        file = str(self.directory / "store.backup")
        self.put(first.nodes[0], "a", "old")
        self.assertEqual(self.command(first, "backup", file).returncode, 0)
        cluster = self.cluster(3, [*OPTIONS, "--restore", file])
        self.put(cluster.wait_for_leader(), "a", "new")
        wait_until("all nodes to know how to heal",
                   lambda: all("event=feature_level" in x.log.read_text() for x in cluster.nodes), 30)
        lost = cluster.nodes[2]
        lost.kill()
        shutil.rmtree(lost.directory)
        lost.start()
        return cluster, lost

    def test_a_node_that_restores_the_backup_again_rejoins_instead(self):
        cluster, lost = self.restore_twice()
        wait_until("it to drop the backup", lambda: "event=rejoins" in lost.log.read_text(), 30)
        wait_until("its vote", lambda: "event=votes_again" in lost.log.read_text(), 60)
        wait_until("the value", lambda: ask(lost.client, "GET", "/v1/data/a?raw").body == b"new", 30)
        whole = re.compile(r"event=snapshot_sent .* bytes=([1-9]\d*)/\1\n")
        wait_until("its size in a log", lambda: any(whole.search(x.log.read_text()) for x in cluster.nodes), 20)

    def test_a_list_of_nodes_serves_all_of_them(self):
        ports = free_ports(4)
        names = ["node-1", "node-2"]
        file = self.directory / "nodes.json"
        file.write_text(json.dumps([
            {"node_id": name, "rpc_url": f"http://127.0.0.1:{ports[2 * i]}",
             "api_url": f"http://127.0.0.1:{ports[2 * i + 1]}"} for i, name in enumerate(names)]))
        nodes = [subprocess.Popen([str(PROGRAM), "serve", "--id", name, "--cluster-config-path", str(file),
                                   "--election-timeout", "200", "--log-level", "debug", "--log-outputs",
                                   "stderr", "--data", str(self.directory / name)], stderr=subprocess.PIPE,
                                  stdout=subprocess.DEVNULL, text=True) for name in names]
        drains = []
        try:
            for node in nodes:
                self.assertEqual(node.stderr.readline(), "caucus-kv: --log-outputs means nothing here and is ignored\n")
                drains.append(threading.Thread(target=node.stderr.read))
                drains[-1].start()

            def put():
                try:
                    return ask(f"127.0.0.1:{ports[1]}", "POST", "/v1/data", {"k": "a", "v": "1"}).status == 200
                except OSError:
                    return False
            wait_until("a value to be taken", put, 30)
            self.assertEqual(ask(f"127.0.0.1:{ports[3]}", "GET", "/v1/data/a").json()["v"], "1")
        finally:
            for node in nodes:
                node.send_signal(signal.SIGTERM)
            self.assertEqual([node.wait(timeout=30) for node in nodes], [0, 0])
            for drain in drains:
                drain.join()
            for node in nodes:
                node.stderr.close()

    def test_a_cluster_of_this_machine_is_one_command(self):
        port = free_ports(30)[0]
        script = subprocess.Popen([sys.executable, str(ROOT / "scripts" / "local_cluster.py"),
                                   "--program", str(PROGRAM), "--port", str(port),
                                   "--data", str(self.directory / "data")], stdout=subprocess.PIPE, text=True)
        try:
            while not re.fullmatch(r"node \d leads\n", script.stdout.readline()):
                self.assertIsNone(script.poll())
            self.assertEqual(ask(f"127.0.0.1:{port + 2}", "PUT", "/v1/data/a", b"1").status, 200)
        finally:
            script.send_signal(signal.SIGINT)
            self.assertEqual(script.wait(timeout=30), 0)
            script.stdout.close()
        with self.assertRaises(ConnectionRefusedError):
            ask(f"127.0.0.1:{port}", "GET", "/v1/data/a")

    def test_a_wrong_command_line_is_one_sentence(self):
        for words, part in ((["serve", "--membres", "1=h:1"], "--membres"), (["serve", "--client", "h"], "--client"),
                            (["put", "a"], "VALUE"), (["nothing"], "nothing"),
                            (["serve", "--members", "h:1,h:2"], "no '='"),
                            (["serve", "--members", ""], "--members is empty"),
                            (["serve", "--members", "1=h:1,0=h:2"], "the id is not a number"),
                            (["serve", "--cluster-config-path", "x", "--dta", "x"], "did you mean --data?"),
                            (["serve", "--cluster-config-path", "/dev/null"], "/dev/null")):
            with self.subTest(words=words):
                done = subprocess.run([str(PROGRAM), *words], capture_output=True, text=True, timeout=20, check=False)
                self.assertEqual(done.returncode, 2)
                self.assertIn(part, done.stderr)
                self.assertEqual(done.stderr.count("\n"), 1)


if __name__ == "__main__":
    skips.main(verbosity=2)
