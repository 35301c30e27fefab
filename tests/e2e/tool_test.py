#!/usr/bin/env python3
"""`caucus`, the operators' tool: what it makes of nodes that answer, refuse, are silent or say odd things."""
import json
import os
import re
import signal
import ssl
import subprocess
import tempfile
import unittest
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import Any

from e2e import BUILD, ROOT, free_ports, wait_until
from fake_node import FakeNode

PROGRAM = BUILD / "bin" / "caucus"
BACKUP_PAGE = "/v1/groups/orders/backup?with-messages=true"
NOW_MS = 1766400000000


def run(*arguments: Any, **variables: str) -> subprocess.CompletedProcess[str]:
    environment = {"PATH": os.environ["PATH"], "HOME": "/nonexistent", **variables}
    return subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True, timeout=60,
                          env=environment, check=False, stdin=subprocess.DEVNULL)


class FakeNodes(unittest.TestCase):
    def setUp(self) -> None:
        temporary = tempfile.TemporaryDirectory(prefix="caucus-tool-")
        self.addCleanup(temporary.cleanup)
        self.directory = Path(temporary.name)
        self.nodes: list[FakeNode] = []

    def node(self, tls: ssl.SSLContext | None = None) -> FakeNode:
        """Node 1, 2, …, each of which knows those before."""
        one = FakeNode(tls)
        self.addCleanup(one.end)
        self.nodes.append(one)
        for i, node in enumerate(self.nodes, 1):
            node.answers["/v1/status"] = node.answers["/v1/status?local"] = (200, self.status(i))
            node.answers["/v1/groups?limit=20&only=trouble"] = (200, {"open": 3, "groups": [], "next": None})
            node.answers["/v1/health?limit=10"] = (200, {"is_complete": True, "well": 3})
        return one

    def status(self, asked: int, **other: Any) -> dict[str, Any]:
        return {"cluster": "shop", "node": asked, "time_ms": NOW_MS, "state": "ready", "problems": [],
                "nodes": [{"node": i, "address": node.address, "is_connected": True, "since_ms": NOW_MS - 7200_000,
                           "state": "ready", "problems": []} for i, node in enumerate(self.nodes, 1)],
                "groups": {"open": 3}, **other}

    def done(self, *arguments: Any, status: int = 0, **variables: str) -> str:
        """What a command prints."""
        told = run(*arguments, **variables)
        self.assertEqual((told.returncode, told.stderr), (status, ""), told)
        return told.stdout

    def refused(self, status: int, *arguments: Any, **variables: str) -> str:
        """What a command says on standard error."""
        told = run(*arguments, **variables)
        self.assertEqual((told.returncode, told.stdout), (status, ""), told)
        return told.stderr


class Questions(FakeNodes):
    def test_the_status_has_dead_nodes_and_groups_in_trouble(self) -> None:
        node = self.node()
        status = self.status(1)
        status["nodes"].append({"node": 2, "address": "store-1.store.default.svc.cluster.local:7101",
                                "is_connected": False, "since_ms": NOW_MS - 40_000, "state": "silent",
                                "problems": ["node 2 has been silent for 40 s: " + "Connection refused, " * 9]})
        node.answers["/v1/status"] = (200, status)
        group = {"group": "orders", "role": "follower", "leader": 0, "term": 4, "committed": 120, "applied": 100,
                 "problem": "has no leader"}
        groups = [group, {**group, "group": "g" * 90}]
        node.answers["/v1/health?limit=10"] = (503, {"error": "timeout", "message": "no answer"})
        node.answers["/v1/groups?limit=20&only=trouble"] = (200, {"open": 3, "groups": groups, "next": None})
        told = self.done("status", "--nodes", node.address)
        self.assertRegex(told, r"(?m)^1 +127\.0\.0\.1:\d+ +ready +.*, 2 h ago$")
        self.assertRegex(told, r"(?m)^2 +store-1\S+ +silent +.*, 40 s ago\n      node 2 has been silent for 40 s: Conn")
        self.assertRegex(told, r"(?m)^orders +follower +4 +none +120 +100\n +has no leader$")
        self.assertLessEqual(max(map(len, told.splitlines())), 100)

    def test_the_status_is_never_all_clear_without_verdicts(self) -> None:
        node = self.node()
        node.answers["/v1/health?limit=10"] = (200, {"is_complete": False, "well": 3})
        self.assertRegex(self.done("status", "--nodes", node.address), "no trouble is known\n.*this may miss trouble")
        node.answers["/v1/health?limit=10"] = (503, {"error": "timeout", "message": "no answer"})
        self.assertIn("this may miss trouble:\nno answer", self.done("status", "--nodes", node.address))

    def test_names_reach_nodes_whole_and_terminals_harmless(self) -> None:
        node = self.node()
        node.answers["/v1/groups/a%20%2F%C3%A4%3F%23%1B%5B2J/why"] = (
            200, {"is_available": False, "why": "no\x1b[2J\u009b31m\u202e", "next_step": "Wait."})
        name = "a /ä?#\x1b[2J"
        self.assertEqual(self.done("why", name, "--nodes", node.address), "no\\x1b[2J\\x9b31m\\u202e\nWait.\n")
        as_json = self.done("why", name, "--nodes", node.address, "--json")
        self.assertTrue(as_json.isascii())
        self.assertEqual(json.loads(as_json)["why"], "no\x1b[2J\u009b31m\u202e")

    def test_a_list_of_many_pages_is_one_list(self) -> None:
        node = self.node()
        pages = {"": ["a", "b"], "&after=b": ["c/d"], "&after=c%2Fd": ["e"]}
        for after, names in pages.items():
            node.answers["/v1/groups?limit=1000" + after] = (
                200, {"open": 4, "groups": [{"group": x, "leader": 1} for x in names],
                      "next": None if names == ["e"] else urllib.parse.quote(names[-1], safe="")})
        listed = json.loads(self.done("groups", "--json", "--nodes", node.address))
        self.assertEqual([x["group"] for x in listed["groups"]], ["a", "b", "c/d", "e"])
        self.assertEqual(len(self.done("groups", "--nodes", node.address).splitlines()), 5)
        node.answers["/v1/groups?limit=1000&after=c%2Fd"] = node.answers["/v1/groups?limit=1000&after=b"]
        self.assertIn("has no end", self.refused(1, "groups", "--nodes", node.address))

    def test_members_come_from_the_leader(self) -> None:
        nodes = [self.node(), self.node()]
        members = [{"node": i, "address": x.address, "role": "voter", "match": 7, "is_active": True}
                   for i, x in enumerate(nodes, 1)]
        for i, role in ((0, "follower"), (1, "leader")):
            nodes[i].answers["/v1/groups/orders"] = (200, {"node": i + 1, "role": role, "leader": 2, "fault": "",
                                                           "configuration": 5, "members": members})
        told = self.done("members", "orders", "--nodes", nodes[0].address)
        self.assertRegex(told, r"^configuration 5\nNODE.*\n1 .* voter +7 +yes\n2 .* voter \(leader\) +7 +yes\n$")
        nodes[1].answers.clear()
        doubtful = run("members", "orders", "--nodes", nodes[0].address)
        self.assertIn("comes from node 1 and may be out of date", doubtful.stderr)
        self.assertRegex(doubtful.stdout, r"voter +- +-\n")

    def test_the_node_itself_is_asked_whether_it_may_stop(self) -> None:
        nodes = [self.node(), self.node()]
        nodes[1].answers["/v1/may-stop"] = (200, {"node": 2, "may_stop": False, "why": "no: 'orders' would stop."})
        stop = ("may-i-stop", 2, "--nodes", nodes[0].address)
        self.assertEqual(self.done(*stop, status=1), "no: 'orders' would stop.\n")
        nodes[1].answers["/v1/may-stop"] = (200, {"node": 2, "may_stop": True, "why": "yes"})
        self.assertEqual(self.done(*stop), "yes\n")
        nodes[1].answers["/v1/may-stop"] = (200, {"node": 3, "may_stop": True, "why": "yes"})
        self.assertIn(f"node 2 doesn't say: node 3 answers at {nodes[1].address}", self.refused(3, *stop))
        nodes[1].answers.clear()
        unsaid = self.refused(3, *stop)
        self.assertIn("node 2 doesn't say", unsaid)
        self.assertNotIn("--nodes", unsaid)  # No other node could say it.
        nobody = self.refused(3, "may-i-stop", 3, "--nodes", nodes[0].address)
        self.assertIn("has no node 3; its nodes are 1, 2", nobody)
        closed = f"127.0.0.1:{free_ports(1)[0]}"
        self.assertIn("Connection refused", self.refused(3, "may-i-stop", 2, "--nodes", closed))

    def watch(self, *arguments: str) -> Callable[..., None]:
        """Returns what waits until `caucus watch` has printed a text so many times."""
        shown = self.directory / "shown"
        with open(shown, "wb") as out:
            watch = subprocess.Popen([PROGRAM, "watch", *arguments], stdout=out, stderr=subprocess.STDOUT)
        self.addCleanup(lambda: (watch.kill(), watch.wait()))

        def wait_for(text: str, times: int = 1, seconds: float = 20) -> None:
            wait_until(f"'{text}'", lambda: shown.read_text().count(text) >= times, seconds)
        return wait_for

    def test_watch_sees_soon_that_a_silent_cluster_is_back(self) -> None:
        node = self.node()
        node.answers["/v1/groups?limit=1000"] = (200, {"groups": [], "next": None})
        wait_for = self.watch("--nodes", node.address, "--timeout", "3000")
        wait_for("watching through")
        node.goes_on.clear()
        wait_for("trying again")
        node.goes_on.set()
        wait_for("watching through", 2, 10)

    def test_watch_tells_what_changes_and_goes_on_with_another_node(self) -> None:
        nodes = [self.node(), self.node()]
        for node in nodes:
            node.answers["/v1/groups?limit=1000"] = (
                200, {"groups": [{"group": "orders", "term": 3, "leader": 1}], "next": None})
        wait_for = self.watch("--nodes", nodes[0].address)
        wait_for("group orders  term 3  leader 1")
        nodes[1].answers["/v1/groups?limit=1000"] = (
            200, {"groups": [{"group": "orders", "term": 4, "leader": 2}], "next": None})
        status = self.status(2)
        status["nodes"][0].update(state="silent", problems=["Connection refused"])
        nodes[1].answers["/v1/status"] = (200, status)
        nodes[0].hangs_up = True
        wait_for(f"watching through {nodes[1].address}")
        wait_for("node 1 is silent: Connection refused")
        wait_for("group orders  term 4  leader 2")


class Addresses(FakeNodes):
    def test_the_next_node_is_asked_after_a_second(self) -> None:
        closed = f"127.0.0.1:{free_ports(1)[0]}"
        silent, good = self.node(), self.node()
        silent.goes_on.clear()
        # The silent node's turn must end long before the timeout, and before that node answers after all.
        self.done("status", "--json", "--timeout", "600000", "--nodes", f"{closed},{silent.address},{good.address}")
        self.assertEqual((silent.paths(), good.paths()), (["/v1/status"], ["/v1/status"]))

    def test_an_error_names_each_node_and_its_reason(self) -> None:
        closed = f"127.0.0.1:{free_ports(1)[0]}"
        silent, old = self.node(), self.node()
        silent.goes_on.clear()
        old.answers.clear()
        told = self.refused(1, "status", "--timeout", 2500, "--nodes", f"{closed},{silent.address},{old.address}")
        self.assertIn(f"{closed}: Connection refused\n", told)
        self.assertIn(f"{silent.address}: it doesn't answer in time\n", told)
        self.assertIn(f"{old.address}: it has no page /v1/status; is this not its port", told)

    def test_a_broken_answer_is_refused_with_its_cause(self) -> None:
        node = self.node()
        node.hangs_up = True
        start = b"HTTP/1.1 200 OK\r\n"
        chunked = start + b"Transfer-Encoding: chunked\r\n\r\n"
        for sent, cause in ((b"", "it ended the connection\n"), (start, "it ended the connection\n"),
                            (b"SSH-2.0-OpenSSH\r\n\r\n", "it doesn't speak HTTP"),
                            (start + b"Content-Length: 999999999999\r\n\r\n{}", "within its answer"),
                            (chunked + b"2\r\n{}\r\n", "within its answer"),
                            (chunked + b"what?\r\n", "its answer is damaged")):
            with self.subTest(sent=sent):
                node.last_bytes = sent
                self.assertIn(cause, self.refused(1, "status", "--json", "--nodes", node.address))
        for sent in (start + b'\r\n{"node":1}', chunked + b'3\r\n{"n\r\n7\r\node":1}\r\n0\r\n\r\n'):
            node.last_bytes = sent
            self.assertEqual(json.loads(self.done("status", "--json", "--nodes", node.address))["node"], 1)

    def test_a_slow_node_gets_more_time_if_there_is_no_other(self) -> None:
        node = self.node()
        node.goes_on.clear()
        asking = subprocess.Popen([PROGRAM, "status", "--json", "--nodes", node.address], stdout=subprocess.DEVNULL)
        wait_until("the second question", lambda: len(node.asked) == 2, 20)
        node.goes_on.set()
        self.assertEqual(asking.wait(20), 0)

    def test_a_group_is_found_on_a_node_that_nobody_named(self) -> None:
        first, second = self.node(), self.node()
        first.answers["/v1/groups/orders/why"] = (404, {"error": "no_such_group", "message": "There is no group."})
        second.answers["/v1/groups/orders/why"] = (200, {"why": "It is available.", "next_step": ""})
        self.assertEqual(self.done("why", "orders", "--nodes", first.address), "It is available.\n")
        second.answers["/v1/groups/orders/why"] = first.answers["/v1/groups/orders/why"]
        self.assertEqual(self.refused(1, "why", "orders", "--nodes", first.address), "caucus: There is no group.\n")

    def test_another_node_is_asked_for_what_one_can_not_tell(self) -> None:
        nodes = [self.node(), self.node()]
        nodes[0].answers["/v1/groups/orders"] = (504, {"error": "timeout", "message": "It doesn't answer in time."})
        nodes[0].answers[BACKUP_PAGE] = (503, {"error": "snapshot_failed", "message": "No room."})
        nodes[1].answers["/v1/groups/orders"] = (200, {"node": 2, "role": "leader", "leader": 2, "configuration": 5})
        self.assertIn("configuration 5", self.done("members", "orders", "--nodes", nodes[0].address))
        nodes[1].answers["/v1/groups/orders"] = nodes[0].answers["/v1/groups/orders"]
        self.assertIn("in time", self.refused(1, "members", "orders", "--nodes", nodes[0].address))
        backup = ("backup", "orders", self.directory / "orders.backup", "--nodes", nodes[0].address)
        self.assertIn("No room.", self.refused(1, *backup))
        nodes[1].answers[BACKUP_PAGE] = (200, b"half")
        self.assertNotIn("No room.", self.refused(1, *backup))

    def test_addresses_come_from_the_option_the_variable_or_a_file(self) -> None:
        nodes = [self.node() for _ in range(4)]
        saved = self.directory / ".config" / "caucus" / "nodes"
        saved.parent.mkdir(parents=True)
        saved.write_bytes(f"\ufeff# mine\r\nnodes = {nodes[0].address} # first\r\n".encode())
        other = self.directory / "other"
        other.write_text(f"nodes={nodes[1].address}")
        home = {"HOME": str(self.directory)}
        self.done("status", **home)
        self.done("status", "--config", other, **home)
        self.done("status", **home, CAUCUS_NODES=nodes[2].address)
        self.done("status", "--nodes", nodes[3].address, **home, CAUCUS_NODES=nodes[2].address)
        self.assertEqual([len(x.asked) for x in nodes], [2, 2, 2, 2])
        saved.write_text("nodes = a:1\ntls = yes\n")
        self.assertIn(f"{saved}, line 2: there is no option 'tls'", self.refused(2, "status", **home))
        self.assertIn("missing can't be read", self.refused(2, "status", "--config", self.directory / "missing"))
        self.assertIn("--nodes: 'a:b' is not an address", self.refused(2, "status", "--nodes", "a:b"))
        for timeout in 0, 3_600_001:
            self.assertIn("from 1 to 3600000", self.refused(2, "status", "--timeout", timeout))

    def test_an_empty_list_of_nodes_is_refused(self) -> None:
        node = self.node()  # A command that ignored the empty option would fall back to this node.
        for words in (["status"], ["step-down", "orders"], ["restore", self.directory / "orders.backup"]):
            for empty in ("", " ", ","):
                with self.subTest(command=words[0], nodes=empty):
                    message = self.refused(2, *words, "--nodes", empty, CAUCUS_NODES=node.address)
                    self.assertIn("--nodes: the list is empty; expected HOST:PORT", message)
        self.assertEqual(node.asked, [])

    def test_may_i_stop_without_a_node_wants_exactly_one_address(self) -> None:
        nodes = [self.node(), self.node()]
        for separator in ", ":
            message = self.refused(2, "may-i-stop", "--nodes", separator.join(x.address for x in nodes))
            self.assertIn("NODE or --zone is required", message)

    def test_a_cluster_with_tls_is_asked_with_the_certificate_of_the_file(self) -> None:
        def cert(*words: str) -> None:
            subprocess.run([PROGRAM, "cert", *words], cwd=self.directory, check=True, capture_output=True, timeout=60)

        cert("ca")
        cert("node", "127.0.0.1")
        cert("client", "anna")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.directory / "node-127.0.0.1.pem", self.directory / "node-127.0.0.1-key.pem")
        context.load_verify_locations(self.directory / "ca.pem")
        context.verify_mode = ssl.CERT_REQUIRED
        node = self.node(context)
        config = self.directory / "nodes"
        config.write_text(f"nodes={node.address}\ntls-cert=client-anna.pem\n"
                          "tls-key=client-anna-key.pem\ntls-ca=ca.pem\n")
        self.assertIn("none in trouble", self.done("status", "--config", config))
        self.refused(1, "status", "--nodes", node.address, "--timeout", 2000)
        self.assertIn("tls-key", self.refused(2, "status", "--config", config, "--tls-key", self.directory / "ca.pem"))


class Changes(FakeNodes):
    def test_a_change_that_may_be_executed_is_not_sent_again(self) -> None:
        nodes = [self.node(), self.node()]
        both = ",".join(x.address for x in nodes)
        nodes[0].only_changes_fail = True
        nodes[0].hangs_up = True
        self.assertIn(nodes[0].address, self.refused(3, "step-down", "orders", "--nodes", both))
        nodes[0].hangs_up = False
        nodes[0].goes_on.clear()
        self.refused(3, "step-down", "orders", "--nodes", both, "--timeout", 1500)
        nodes[0].goes_on.set()
        for status, code in ((504, "timeout"), (500, "whatever")):
            nodes[0].answers["/v1/groups/orders/step-down"] = (status, {"error": code, "message": "Nobody knows."})
            self.assertIn("Nobody knows.", self.refused(3, "step-down", "orders", "--nodes", both))
        nodes[0].answers["/v1/groups/orders/step-down"] = (502, b"<html>A proxy's page</html>")
        self.refused(3, "step-down", "orders", "--nodes", both)
        self.assertEqual(nodes[0].changes(), [("/v1/groups/orders/step-down", {})] * 5)
        self.assertEqual(nodes[1].asked, [])

    def test_a_change_that_certainly_was_not_executed_goes_to_another_node(self) -> None:
        closed = f"127.0.0.1:{free_ports(1)[0]}"
        nodes = [self.node(), self.node()]
        nodes[0].answers["/v1/groups/orders/transfer"] = (503, {"error": "no_leader", "message": "No leader."})
        nodes[1].answers["/v1/groups/orders/transfer"] = (200, {"leader": 2, "term": 5})
        told = self.done("transfer", "orders", 2, "--nodes", f"{closed},{nodes[0].address}")
        self.assertEqual(told, "leader 2 term 5\n")
        self.assertEqual(nodes[1].changes(), [("/v1/groups/orders/transfer", {"to": 2})])

    def test_changes_and_backups_go_to_a_node_that_answers(self) -> None:
        silent, old, good = self.node(), self.node(), self.node()
        silent.goes_on.clear()
        old.hangs_up = True
        good.answers["/v1/groups/orders/step-down"] = (200, {"term": 5})
        good.answers[BACKUP_PAGE] = (200, b"half")
        nodes = ("--nodes", f"{silent.address},{old.address},{good.address}")
        self.assertEqual(self.done("step-down", "orders", *nodes), "stepped down in term 5\n")
        self.refused(1, "backup", "orders", self.directory / "orders.backup", *nodes)
        self.assertIn(BACKUP_PAGE, good.paths())
        self.assertEqual(silent.changes() + old.changes(), [])

    def test_members_are_changed_as_the_command_line_says(self) -> None:
        node = self.node()
        path = "/v1/groups/orders/members"
        node.answers[path] = (200, {"configuration": 130})
        for words, change in ((("add-member", "orders", "4=h:1"), {"kind": "add", "node": 4, "address": "h:1"}),
                              (("add-member", "orders", "4=h:1", "--learner"),
                               {"kind": "add-learner", "node": 4, "address": "h:1"}),
                              (("move-member", "orders", "4=h:1"), {"kind": "update", "node": 4, "address": "h:1"}),
                              (("remove-member", "orders", "4"), {"kind": "remove", "node": 4}),
                              (("promote", "orders", "4"), {"kind": "promote", "node": 4}),
                              (("demote", "orders", "4"), {"kind": "demote", "node": 4})):
            self.assertEqual(self.done(*words, "--nodes", node.address), "configuration 130\n")
            self.assertEqual(node.asked[-1], (path, {"changes": [change]}))
        self.done("demote", "orders", 4, "--expect", 0, "--nodes", node.address)
        self.assertEqual(node.asked[-1][1]["expected_configuration"], 0)
        self.refused(2, "add-member", "orders", "4=h", "--nodes", node.address)
        node.answers[path] = (409, {"error": "change_in_flight", "message": "Another change isn't finished."})
        self.assertIn("isn't finished", self.refused(1, "demote", "orders", 4, "--nodes", node.address))

    def test_the_log_level_is_set_on_one_node_or_on_all(self) -> None:
        nodes = [self.node(), self.node()]
        for i, node in enumerate(nodes, 1):
            node.answers["/v1/log-level"] = (200, {"node": i, "level": "debug", "was": "info"})
        self.assertRegex(self.done("log-level", "debug", "--nodes", nodes[0].address),
                         r"^NODE +LEVEL +WAS\n1 +debug +info\n2 +debug +info\n$")
        self.done("log-level", "debug", 2, "--nodes", nodes[0].address)
        self.assertEqual([x.paths().count("/v1/log-level") for x in nodes], [1, 2])
        self.refused(2, "log-level", "loud", "--nodes", nodes[0].address)
        nodes[1].answers["/v1/log-level"] = (200, {"node": 3, "level": "debug", "was": "info"})
        self.assertIn(f"node 2: node 3 answers at {nodes[1].address}",
                      self.refused(1, "log-level", "debug", 2, "--nodes", nodes[0].address))

    def test_nothing_is_left_of_a_backup_that_a_signal_ends(self) -> None:
        node = self.node()
        node.goes_on.clear()
        backup = subprocess.Popen([PROGRAM, "backup", "orders", self.directory / "orders.backup", "--nodes",
                                   node.address], stderr=subprocess.DEVNULL)
        self.addCleanup(lambda: (backup.kill(), backup.wait()))
        wait_until("a file", lambda: list(self.directory.iterdir()), 20)
        backup.terminate()
        self.assertEqual(backup.wait(20), -signal.SIGTERM)
        self.assertEqual(list(self.directory.iterdir()), [])

    def test_half_a_backup_is_no_file(self) -> None:
        node = self.node()
        file = self.directory / "orders.backup"
        node.answers[BACKUP_PAGE] = (200, b"half")
        self.refused(1, "backup", "orders", file, "--nodes", node.address)
        node.hangs_up = True
        self.assertIn(node.address, self.refused(1, "backup", "orders", file, "--nodes", node.address))
        self.assertEqual(list(self.directory.iterdir()), [])
        file.write_text("precious")
        count = len(node.asked)
        self.assertIn("exists already", self.refused(1, "backup", "orders", file, "--nodes", node.address))
        self.assertEqual((file.read_text(), len(node.asked)), ("precious", count))


class Manual(FakeNodes):
    def test_the_manual_page_has_the_commands_and_options_of_the_help(self) -> None:
        page = (ROOT / "apps" / "caucus" / "caucus.1").read_text().replace("\\-", "-")
        told = self.done("--help")
        commands = re.findall(r"(?m)^  ([a-z-]+)  ", told[told.index("Subcommands:"):])
        self.assertIn("status", commands)
        self.assertEqual(sorted(set(re.findall(r'(?m)^\.BI?R? "?caucus ([a-z-]+)', page))), sorted(commands))
        for command in commands:
            if command not in ("cert", "log"):
                options = re.findall(r"--[a-z-]+", self.done(command, "--help"))
                self.assertEqual([x for x in options if x not in page and x != "--help"], [], command)

    def test_a_directory_without_a_log_is_refused(self) -> None:
        self.assertIn("caucus log: there is no log in", self.refused(2, "log", "inspect", self.directory))


if __name__ == "__main__":
    unittest.main(verbosity=2)
