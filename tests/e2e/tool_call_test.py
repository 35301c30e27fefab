#!/usr/bin/env python3
"""`caucus call` and `caucus show`: against nodes that answer from a script, and against real ones."""
import json
import subprocess
import unittest

from accounts_cluster import AccountsCluster
from e2e import BUILD, QUICK_CAF, ProcessTest, free_ports
from fake_node import FakeNode

DEPOSIT = ["call", "account/alice", "deposit", '{"cents": 100}']
HANG_UP = (0, b"")


def error(status, code, outcome):
    return status, json.dumps({"error": code, "message": f"it is {code}", "outcome": outcome}).encode()


UNAVAILABLE, UNKNOWN = error(503, "no_leader", "not_executed"), error(504, "timeout", "unknown")


class ScriptedNode(FakeNode):
    """Gives its answers in order, and then repeats the last. It refuses its status, as a node does to a caller."""

    def __init__(self, *script):
        super().__init__()
        self.script, self.calls = list(script), []

    def serve(self, request, body):
        if request.path.startswith("/v1/status"):
            self.answers.setdefault(request.path, error(403, "forbidden", "not_executed"))
        else:
            self.calls.append(request.headers)
            self.answers[request.path] = self.script.pop(0) if len(self.script) > 1 else self.script[0]
        self.hangs_up = self.answers[request.path] == HANG_UP
        super().serve(request, body)

    def keys(self):
        return [x["Idempotency-Key"] for x in self.calls]


class ToolTest(ProcessTest):
    def run_tool(self, status, nodes, *words, stdin=b""):
        done = subprocess.run([BUILD / "bin/caucus", *words, "--nodes", ",".join(x.address for x in nodes),
                               *([] if "--timeout" in words else ["--timeout", "120000"])],
                              input=stdin, capture_output=True, timeout=300)
        self.assertEqual(done.returncode, status, done.stderr)
        return (done.stdout if status == 0 else done.stdout + done.stderr).decode()


class Scripted(ToolTest):
    def node(self, *script):
        node = ScriptedNode(*script)
        self.addCleanup(node.end)
        return node

    def test_names_are_encoded_and_the_result_is_safe_for_terminals(self):
        node = self.node((200, '{"z":"\\u001b\u202e","a":[1]}'.encode()))
        told = self.run_tool(0, [node], "call", "_/a/b c", "get?", "-", stdin='{"n": 1}\r\n'.encode("utf-16"))
        self.assertEqual(told, '{\n  "z": "\\u001b\\u202e",\n  "a": [\n    1\n  ]\n}\n')
        self.assertEqual(node.asked, [("/v1/actors/_/a%2Fb%20c/get%3F", {"n": 1})])

    def test_a_wrong_command_line_sends_nothing(self):
        node = self.node((200, b"1"))
        for words, why in ((["call", "alice", "balance"], "expected KIND/NAME"), (["show", "account/"], "KIND/NAME"),
                           ([*DEPOSIT[:3], "{cents: 1}"], "aren't JSON"), ([*DEPOSIT[:3], "-"], "aren't JSON"),
                           ([*DEPOSIT, "--idempotency-key", "a\nb"], "visible ASCII")):
            self.assertIn(why, self.run_tool(2, [node], *words))
        self.assertEqual(node.asked, [])

    def test_retries_have_the_same_key_and_each_call_has_another(self):
        nodes = [self.node(UNKNOWN, (200, b'"100"')), self.node(HANG_UP), self.node(UNAVAILABLE)]
        self.assertEqual(self.run_tool(0, nodes, *DEPOSIT), '"100"\n')
        keys = [key for x in nodes for key in x.keys()]
        self.assertEqual((len(keys), len(set(keys)), len(keys[0])), (4, 1, 32))
        self.run_tool(0, nodes, *DEPOSIT)
        self.assertNotEqual(nodes[0].keys()[-1], keys[0])

    def test_the_exit_status_tells_the_outcomes_apart(self):
        refused = error(400, "bad_request", "not_executed")
        for script, status in (([refused], 1), ([(404, b"nothing here\n")], 1), ([UNAVAILABLE, refused], 1),
                               ([error(422, "handler_error", "committed")], 4), ([UNKNOWN, refused], 3),
                               ([(502, b"bad gateway"), refused], 3), ([(200, b"<html>"), refused], 3)):
            node = self.node(*script)
            told = self.run_tool(status, [node], *DEPOSIT)
            self.assertEqual(len(node.calls), len(script))
            self.assertEqual(f"--idempotency-key {node.keys()[0]}" in told, status == 3)
        absent = self.node()
        absent.address = f"127.0.0.1:{free_ports(1)[0]}"
        self.assertIn("Say where the nodes are", self.run_tool(1, [absent], *DEPOSIT))

    def test_a_key_that_looks_like_a_secret_isnt_shown_in_an_altered_form(self):
        for key in ("order:17@shop", "ab" * 32):
            node = self.node(UNKNOWN, error(400, "bad_request", "not_executed"))
            told = self.run_tool(3, [node], *DEPOSIT, "--idempotency-key", key)
            self.assertTrue(told.endswith("keep the same --idempotency-key.\n"), told)

    def test_only_the_random_key_is_dropped_for_an_actor_that_cant_keep_it(self):
        unsupported = error(409, "idempotency_unsupported", "not_executed")
        node = self.node(unsupported, UNAVAILABLE, UNKNOWN, (200, b"1"))
        self.assertNotIn("--idempotency-key", self.run_tool(3, [node], *DEPOSIT))
        self.assertEqual(node.keys()[1:], [None, None])
        node = self.node(UNKNOWN, unsupported, (200, b"1"))
        self.run_tool(3, [node], *DEPOSIT)
        self.assertNotIn(None, node.keys())
        node = self.node(unsupported, (200, b"1"))
        self.run_tool(1, [node], *DEPOSIT, "--idempotency-key", "order-7")
        self.assertEqual(node.keys(), ["order-7"])

    def test_a_watch_goes_on_at_another_node_after_its_last_event(self):
        first = self.node((200, b': hello\n\nid: 7\ndata: "1"\n\nid: 8\ndata: "cut off'),
                          error(401, "gone", "not_executed"))
        second = self.node((200, 2 * b'event: failure\ndata: {"message":"oops"}\n\n' + b'id: 9\r\ndata: "2"\r\n\r\n'))
        told = self.run_tool(1, [first, second], "call", "account/alice", "balance", "[1]", "--watch")
        self.assertEqual(told, '"1"\n"2"\ncaucus: oops\ncaucus: it is gone\n')
        self.assertEqual([x["Last-Event-ID"] for x in (*first.calls, *second.calls)], [None, "9", "7"])
        self.assertEqual(second.paths(), ["/v1/actors/account/alice/balance?arguments=%5B1%5D"])

    def test_a_state_is_indented_and_safe_for_terminals(self):
        node = self.node((200, {"exists": True, "state": {"z": "\x9b", "a": 1}, "is_truncated": False}),
                         (200, {"exists": False, "state": None}))
        self.assertEqual(self.run_tool(0, [node], "show", "account/a/&b"), '{\n  "z": "\\u009b",\n  "a": 1\n}\n')
        self.assertEqual(node.paths(), ["/v1/kinds/account/state?name=a%2F%26b"])
        self.assertIn("has no stored state", self.run_tool(1, [node], "show", "account/bob"))


class Real(ToolTest):
    def test_an_account_is_called_shown_and_watched_while_a_node_dies(self):
        self.clusters.append(cluster := AccountsCluster(self.directory / "cluster", QUICK_CAF))
        nodes = cluster.found(3).nodes
        cluster.wait_for_delivery()
        self.assertEqual(self.run_tool(0, nodes, *DEPOSIT[:3], '/* rent */ {"cents": 100} // paid'), '"100"\n')
        watch = subprocess.Popen([BUILD / "bin/caucus", "call", "account/alice", "balance", "--watch", "--timeout",
                                  "120000", "--nodes", nodes[0].address], stdout=subprocess.PIPE, text=True)
        self.addCleanup(watch.communicate)
        self.addCleanup(watch.kill)
        self.assertEqual(watch.stdout.readline(), '"100"\n')
        for node in nodes[1:]:
            self.assertEqual(self.run_tool(0, [node], *DEPOSIT, "--idempotency-key", "order-7"), '"200"\n')
        self.assertEqual(watch.stdout.readline(), '"200"\n')
        self.assertIn('"200"', self.run_tool(0, nodes, "show", "account/alice"))
        self.assertIn("has no stored state", self.run_tool(1, nodes, "show", "account/nobody"))
        self.assertIn("cents", self.run_tool(1, nodes, *DEPOSIT[:3], '{"cents": true}'))
        nodes[0].kill()
        self.assertEqual(self.run_tool(0, nodes, *DEPOSIT), '"300"\n')
        self.assertEqual(watch.stdout.readline(), '"300"\n')


if __name__ == "__main__":
    unittest.main(verbosity=2)
