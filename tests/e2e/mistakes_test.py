#!/usr/bin/env python3
"""Programs with mistakes on real nodes, and what an operator sees and does."""
import gzip
import http.client
import json
import re
import resource
import struct
import subprocess
import unittest

from e2e import BUILD, QUICK_CAF, ProcessTest, wait_until
from placed_cluster import PlacedCluster, Refused

SHARD = "wallet/@0-of-1"


class Mistakes(ProcessTest):
    def found(self, count, *options):
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        self.x = PlacedCluster(self.directory / "nodes", [*QUICK_CAF, "--caucus.segment-bytes=4194304", *options])
        self.clusters.append(self.x)
        for node in self.x.prepare(count).nodes:
            node.program = BUILD / "bin/faulty_node"
        self.x.init()
        self.assertEqual(self.call("other/bob", "pay", 8), 7)
        for node in self.x.nodes:
            wait_until("the layouts", lambda: self.has_layouts(node), 60, poll=0.1)
        for actor in ("wallet/ann", "_/own"):
            self.assertEqual(self.call(actor, "pay", 100), 99)
        return self.x.nodes

    @staticmethod
    def has_layouts(node):
        file = node.data / "layouts"
        return file.exists() and b"_/own" in file.read_bytes() and file.read_bytes().count(b"\x06wallet") == 2

    def call(self, actor, message, *arguments):
        return json.loads(self.x.tool("call", actor, message, *map(json.dumps, arguments), "--timeout", 60000))

    def request(self, node, method, path, body=None, **headers):
        connection = http.client.HTTPConnection(node.address, timeout=60)
        self.addCleanup(connection.close)
        connection.request(method, path, body, {"Content-Type": "application/json", **headers})
        return connection

    def inspect(self, actor):
        return json.loads(self.x.tool("inspect", actor, "--json"))

    def await_output(self, words, *command):
        wait_until(words, lambda: words in self.x.tool(*command, status=None), 60, poll=0.2)

    def await_line(self, node, pattern):
        wait_until(pattern, lambda: re.search(pattern, node.log.read_text()), 60, poll=0.1)
        return re.search(pattern, node.log.read_text())

    def await_traces(self, node):
        def traced_groups():
            slots = struct.iter_unpack("<20xI40x", (node.data / "progress").read_bytes())
            return sum(trace != 0 for trace, in slots)
        self.call("other/bob", "pay", 1)  # The first payment may have preceded the trace.
        wait_until("the progress", lambda: (node.data / "progress").exists() and traced_groups() == 3, 60)

    def test_swapped_fields_are_refused_and_a_changed_fee_rewrites_nothing(self):
        node, = self.found(1)
        self.await_traces(node)
        node.kill()
        with self.assertRaisesRegex(Refused, "type 'wallet', the field 'points' stands where the field 'cents'"):
            node.start("--build=swapped_fields")
        node.start("--build=higher_fee")
        self.await_output("ends in another state than before", "why", "own")
        self.assertEqual([self.call(x, "cents") for x in ("wallet/ann", "other/bob")], [99, 7])
        for options in ([], ["--build=higher_fee"]):
            node.stop()
            node.start(*options)
            self.assertEqual([self.call(x, "cents") for x in ("wallet/ann", "_/own")], [99, 99])

    def test_only_its_own_code_accepts_a_changed_replay_and_that_is_logged(self):
        node, = self.found(1)
        self.await_traces(node)
        node.kill()
        node.start("--build=higher_fee")
        start = int(self.await_line(node, r"--accept-change=replay@(\d+)")[1])
        node.kill()
        node.start("--build=higher_fee", f"--accept-change=retry@{start}")
        self.await_line(node, f"group=own .*--accept-change=replay@{start + 1}")
        node.kill()
        node.start("--build=higher_fee", f"--accept-change=replay@{start + 1}")
        self.assertEqual([self.call(x, "cents") for x in ("wallet/ann", "_/own")], [99, 98])
        self.await_line(node, "group=own event=change_accepted")

    def test_a_handler_that_ends_the_process_costs_only_its_group(self):
        node, = self.found(1)
        self.request(node, "POST", "/v1/actors/_/own/act", '["abort", ""]')
        for _ in range(3):
            self.assertEqual(node.process.wait(60), -6)
            node.kill()
            node.launch()
        node.await_start()
        index = self.await_line(node, r"repeatedly ended .* entry (\d+) \(act\(text, text\) for own\)")[1]
        self.await_line(node, f"event=ended_in_handler .*entry {index} ")
        self.await_output("repeatedly ended", "why", "own")
        self.assertEqual(self.call("other/bob", "pay", 2), 8)
        node.stop()
        subprocess.run([BUILD / "bin/caucus", "log", "skip", node.data, "--group", "own", "--index", index], check=True)
        node.start()
        self.assertEqual(self.call("_/own", "cents"), 99)

    def skip_fatal_message(self, sender):
        """Has `sender` end the nodes, restarts them until the own group has stopped, and skips the message."""
        def await_supervised(what, condition):
            def restart_and_check():
                for node in self.x.nodes:
                    if node.process.poll() is not None:
                        node.kill()
                        node.launch()
                return condition()
            wait_until(what, restart_and_check, 120, poll=0.1)

        def skip(flag):
            return self.x.tool("skip", "own", flag, "--timeout", 2000, status=None)

        def skip_and_reopen():
            output = skip("--yes")
            if "only after a restart" in output:  # Only the program can open its own group again.
                for node in self.x.nodes:
                    node.kill()
                    node.launch()
            return "skipped: no replica" in output and "all 3 voters are well" in self.x.tool("why", "own", status=None)
        self.request(self.x.nodes[0], "POST", f"/v1/actors/{sender}/act", '["relay abort", ""]')
        stopped = rf"repeatedly ended .*act\(text, text\) for own from {sender}"
        await_supervised("the crashes", lambda: sum(bool(re.search(stopped, x.log.read_text()))
                                                    for x in self.x.nodes) >= 2)
        await_supervised("the dry run", lambda: "would skip message 2 " in skip("--dry-run"))
        # The third node may still end during the skip, which then has to be repeated.
        await_supervised("the skip", skip_and_reopen)

    def replace_disk(self, node, *options):
        node.wipe()
        node.start(*options)
        wait_until("readiness", lambda: self.request(node, "GET", "/readyz").getresponse().status == 200, 60, poll=0.2)

    def test_one_command_skips_only_the_fatal_message_of_a_delivery(self):
        nodes = self.found(3)
        if not (nodes[0].data / "executed").exists():
            self.skipTest("the file system doesn't overwrite in place")
        self.assertIn("no replica", self.x.tool("skip", "own", "--yes", status=1))
        for sender, cents in (("other/eve", 113), ("other/ivy", 127)):
            self.skip_fatal_message(sender)
            self.assertEqual(self.call("_/own", "cents"), cents)
        self.assertIn("skipped by an operator", self.inspect("_/own")["dead_letters"][0]["reason"])
        self.replace_disk(nodes[2])  # Its new replica doesn't know of the skips.
        self.await_output("all replicas have a snapshot", "snapshot-kind", "_/own")

    def test_snapshots_of_a_kind_keep_a_changed_handler_from_old_commands(self):
        nodes = self.found(3)
        self.call("wallet/ann", "act", ["never", ""])
        self.assertIn("no groups of the kind", self.x.tool("snapshot-kind", "own", status=1))
        self.assertIn(f"{SHARD} still has timers: 1", self.x.tool("snapshot-kind", "wallet"))
        self.x.tool("snapshot-kind", "_/own")
        self.replace_disk(nodes[2], "--build=higher_fee")
        self.assertNotIn("state_differs", nodes[2].log.read_text())
        nodes[2].kill()
        self.await_output(f"{SHARD} on node {nodes[2].id}: ", "snapshot-kind", "wallet", "--timeout", 3000)
        for node in nodes:
            node.kill()
        for node in nodes:
            node.start("--build=higher_fee")
        self.assertEqual([self.call(x, "cents") for x in ("wallet/ann", "_/own")], [99, 99])

    def test_a_handler_that_never_returns_is_logged_with_its_entry_and_can_be_skipped(self):
        node, = self.found(1)
        self.request(node, "POST", "/v1/actors/_/own/act", '["loop", ""]')
        self.await_line(node, r"group=own event=handler_stuck entry=[1-9]")
        self.assertEqual(self.call("other/bob", "pay", 2), 8)
        self.assertIn("only after a restart: 1.", self.x.tool("skip", "own", "--yes"))
        node.kill()
        node.start()
        self.assertEqual(self.call("_/own", "cents"), 99)

    def test_an_operator_chooses_between_replicas_that_all_differ(self):
        nodes = self.found(3)
        self.assertIn("aren't known to differ", self.x.tool("keep-state", "own", 2, "--yes", status=1))
        self.call("_/own", "act", ["clock", ""])
        for node in nodes:
            self.await_line(node, "group=own event=state_differs")
        self.await_output("state_differs", "status")
        for command in (["backup", "own", self.directory / "file"], ["backup-cluster", self.directory / "folder"]):
            self.assertRegex(self.x.run_tool(*command).stderr, "the replicas differ in .*'own'")

        def cents():
            return [self.request(x, "GET", "/v1/actors/_/own/cents").getresponse().read() for x in nodes]
        before = cents()
        self.assertEqual(len(set(before)), 3)
        self.x.tool("keep-state", "own", nodes[1].id, "--yes")
        self.assertEqual(cents(), [before[1]] * 3)
        copy, = nodes[0].data.glob("diverged-*.backup")
        self.assertIn("--restore", self.x.tool("restore", copy))

    def test_a_flood_spares_other_actors_and_an_operator_ends_it(self):
        self.found(1)
        self.call("wallet/ann", "act", ["flood", "bob"])
        wait_until("the flood", lambda: sum(x["count"] for x in self.inspect("wallet/ann")["undelivered"]) > 20000, 60)
        self.call("wallet/abe", "act", ["give", "amy"])
        wait_until("the gift", lambda: self.call("wallet/amy", "cents") == 7, 60)
        for actor in ("wallet/ann", "wallet/bob"):
            self.x.tool("pause", actor)
        self.await_output("undelivered messages: 0,", "actors")
        self.assertIn("wallet/ann", self.x.tool("actors"))
        self.assertIn("actors are paused", self.x.tool("status", status=None))
        self.x.tool("erase", "wallet/ann", status=2)
        self.assertRegex(self.x.tool("erase", "wallet/ann", "--dry-run"), r"parked for it: [1-9]")
        self.assertEqual(self.call("wallet/ann", "cents"), 99)
        for actor in ("wallet/ann", "wallet/bob"):
            self.x.tool("erase", actor, "--yes")
            self.x.tool("resume", actor)
            self.await_output("parked for it: 0", "inspect", actor)
        self.assertEqual(self.call("wallet/ann", "pay", 2), 1)

    def test_an_actors_timers_and_dead_letters_are_shown(self):
        node, = self.found(1, "--caucus.proposal-timeout-ms=3000")
        for deed in (["never", ""], ["upset", "bob"], ["send", "mistyped"]):
            self.call("wallet/ann", "act", deed)
        self.await_line(node, "event=dead_letter .*as wished")
        self.await_output("dead letters in its group: 2", "inspect", "wallet/ann")
        self.assertRegex(self.x.tool("inspect", "wallet/ann"), r"never +pay\(int32\)")
        self.assertIn("there are dead letters", self.x.tool("status", status=None))
        self.x.tool("dead-letters", SHARD, 2, "--retry", "--yes")
        self.await_output('"id":3', "inspect", "wallet/ann", "--json")
        again = self.inspect("wallet/ann")["dead_letters"][1]
        self.assertEqual((again["from"], again["to"], again["is_in_doubt"]), ("wallet/ann", "@send/mistyped", True))

    def test_one_command_deletes_a_kind_that_no_program_offers(self):
        node, = self.found(1)
        for command in ("delete-kind", "delete"):
            self.assertIn("still offer the kind", self.x.tool(command, "wallet", "--yes", status=1))
        node.stop()
        node.start("--build=without_wallets")
        self.await_output("would delete the kind wallet", "delete-kind", "wallet", "--dry-run")
        self.assertIn(SHARD, self.x.groups())
        self.x.tool("delete", "wallet", "--yes")
        wait_until("the deletion", lambda: SHARD not in self.x.groups(), 60, poll=0.1)
        self.x.tool("backup-cluster", self.directory / "backup")

    def test_a_compressed_body_is_named_and_a_stop_ends_streams_in_order(self):
        node, = self.found(1)
        refused = self.request(node, "POST", "/v1/actors/wallet/ann/pay", gzip.compress(b"5"),
                               **{"Content-Encoding": "gzip"}).getresponse()
        self.assertEqual((refused.status, b"Content-Encoding" in refused.read()), (415, True))
        streams = [self.request(node, "GET", f"/v1/actors/{actor}/cents", Accept="text/event-stream").getresponse()
                   for actor in ("wallet/ann", "_/own")]
        node.stop()
        for stream in streams:
            self.assertIn(b"event: failure", stream.read())  # A cut stream raises IncompleteRead.


if __name__ == "__main__":
    unittest.main()
