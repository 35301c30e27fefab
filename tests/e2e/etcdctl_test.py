#!/usr/bin/env python3
"""etcd's own command line, and with it etcd's client for Go, against three nodes of caucus-kv."""
import json
import os
import select
import shutil
import signal
import subprocess

from e2e import skips, wait_until
from grpc_cluster import GrpcTest
from store_cluster import ask, b64

ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("ETCDCTL_")}


class WithEtcdctl(GrpcTest):
    def setUp(self):
        super().setUp()
        if not shutil.which("etcdctl"):
            self.skipTest("there is no etcdctl (Debian: etcd-client)")
        self.store = self.cluster()

    def command(self, words, at):
        endpoints = ",".join(self.store.grpc) if at is None else self.store.grpc[at]
        return ["etcdctl", "--endpoints", endpoints, "--dial-timeout=20s", "--command-timeout=20s", *words]

    def run_etcdctl(self, *words, at=None, typed=""):
        return subprocess.run(self.command(words, at), input=typed, capture_output=True, text=True, timeout=200,
                              env=ENVIRONMENT, check=False)

    def etcdctl(self, *words, **more):
        done = self.run_etcdctl(*words, **more)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout


class Etcdctl(WithEtcdctl):
    def begin(self, *words, at=None):
        """One that runs on."""
        process = subprocess.Popen(self.command(words, at), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT, bufsize=0, env=ENVIRONMENT)
        self.addCleanup(lambda: (process.kill(), process.wait(), process.stdout.close()))
        process.printed = []
        return process

    def lines(self, process, count):
        for _ in range(count):
            self.assertTrue(select.select([process.stdout], [], [], 30)[0], f"nothing after {process.printed}")
            line = process.stdout.readline().decode()
            self.assertTrue(line, f"etcdctl has ended after {process.printed}")
            process.printed.append(line.strip())
        return process.printed[-count:]

    def wait_for_keys(self, prefix, count):
        wait_until(f"{count} keys",
                   lambda: len(self.etcdctl("get", "--prefix", "--keys-only", prefix).split()) == count, 30)

    def test_keys_and_transactions(self):
        self.assertEqual(self.etcdctl("put", "a", "1", at=0), "OK\n")
        self.assertEqual(self.etcdctl("put", "b", "2", at=1), "OK\n")
        self.assertEqual(self.etcdctl("get", "a", "c", "--order=DESCEND", at=2), "b\n2\na\n1\n")
        self.assertEqual(ask(self.store.nodes[0].client, "GET", "/v1/data/b").json()["v"], "2")
        typed = 'value("a") = "1"\n\nput a 3\nget b\n\ndel a\n\n'
        self.assertEqual(self.etcdctl("txn", typed=typed).split(), ["SUCCESS", "OK", "b", "2"])
        self.assertEqual(self.etcdctl("txn", typed=typed).split(), ["FAILURE", "1"])
        self.assertEqual(self.etcdctl("get", "a", "--rev=2"), "a\n1\n")
        self.assertEqual(self.etcdctl("compact", "4"), "compacted revision 4\n")
        self.assertIn("required revision has been compacted", self.run_etcdctl("get", "a", "--rev=2").stderr)
        self.assertEqual(self.etcdctl("del", "--prefix", "--prev-kv", "b"), "1\nb\n2\n")
        self.assertIn("request is too large", self.run_etcdctl("put", "big", typed="x" * 1_600_000).stderr)

    def test_a_watch_has_the_past_and_goes_on_when_nodes_stop(self):
        self.etcdctl("put", "w/1", "old")
        watch = self.begin("watch", "--prefix", "w/", "--rev=1")
        self.assertEqual(self.lines(watch, 3), ["PUT", "w/1", "old"])
        for node in self.store.nodes:  # One of them has the watch.
            self.assertEqual(node.stop(), 0)
            node.start()
            wait_until("a put", lambda: ask(node.client, "POST", "/v3/kv/put", {"key": b64("x")}).status == 200, 60)
        self.etcdctl("del", "w/1")
        events = iter(lambda: self.lines(watch, 1)[0], None)
        self.assertEqual(next(x for x in events if x in ("PUT", "DELETE")), "DELETE")

    def test_leases(self):
        lease = self.etcdctl("lease", "grant", "600").split()[1]
        self.etcdctl("put", "held", "1", f"--lease={lease}")
        self.assertRegex(self.etcdctl("lease", "timetolive", "--keys", lease),
                         r"granted with TTL\(600s\), remaining\((600|5\d\d)s\), attached keys\(\[held\]\)")
        self.assertIn("keepalived with TTL(600)", self.etcdctl("lease", "keep-alive", "--once", lease))
        wait_until("the lease to be listed", lambda: self.etcdctl("lease", "list") == f"found 1 leases\n{lease}\n", 30)
        renewing = self.begin("lease", "keep-alive", lease)
        self.assertIn("keepalived with TTL(600)", self.lines(renewing, 1)[0])
        self.etcdctl("lease", "revoke", lease)
        self.assertEqual(self.etcdctl("get", "held"), "")
        self.assertIn("requested lease not found", self.run_etcdctl("lease", "revoke", lease).stderr)

    def test_one_holds_a_lock_and_wins_an_election_until_it_ends(self):
        for words, told in ((["lock", "it"], 1), (["elect", "boss", "me"], 2)):
            first = self.begin(*words, at=0)
            held = self.lines(first, told)[0]
            second = self.begin(*words, at=1)
            self.wait_for_keys(words[1], 2)
            self.assertEqual(select.select([second.stdout], [], [], 0)[0], [])
            first.send_signal(signal.SIGINT)
            following = self.lines(second, told)[0]
            self.assertTrue(following.startswith(words[1] + "/"), following)
            self.assertNotEqual(following, held)

    def test_members_have_the_addresses_of_the_way_by_which_they_are_asked(self):
        members = json.loads(self.etcdctl("member", "list", "-w", "json"))["members"]
        self.assertEqual([x["clientURLs"] for x in members], [[f"http://{x}"] for x in self.store.grpc])
        members = ask(self.store.nodes[0].client, "POST", "/v3/cluster/member/list", {}).json()["members"]
        self.assertEqual([x["clientURLs"] for x in members], [[f"http://{x.client}"] for x in self.store.nodes])
        told = json.loads(self.etcdctl("endpoint", "status", "--cluster", "-w", "json", at=0))
        self.assertEqual([x["Status"]["header"]["member_id"] for x in told], [1, 2, 3])
        self.assertEqual({x["Status"]["leader"] for x in told}, {self.store.wait_for_leader().id})
        self.etcdctl("endpoint", "health")
        self.assertEqual(self.etcdctl("alarm", "list"), "")
        self.assertIn("etcdserver: member not found", self.run_etcdctl("member", "remove", "4").stderr)


class CheckPerf(WithEtcdctl):
    def test_etcds_own_check_of_speed_passes(self):
        self.assertEqual(self.etcdctl("check", "perf").splitlines()[-1], "PASS")


if __name__ == "__main__":
    skips.main(verbosity=2)
