#!/usr/bin/env python3
"""What clients see of nodes that are paused and killed, judged by the simulator's checker."""
import json
import random
import subprocess
import threading
import time
import unittest

from e2e import BUILD, ProcessTest, QUICK, wait_until


class History:
    """What clients did to the count and were told (docs/contributing/testing.md, "caucus-sim --check-history")."""

    def __init__(self, path):
        self._path = path
        self._operations = []
        self._lock = threading.Lock()
        self.added = 0  # Acknowledged.

    def ask(self, client, shell, line):
        called = time.monotonic_ns()
        answer = shell.ask(line)
        returned = time.monotonic_ns()
        is_add = line.startswith("add")
        what = {"client": client, "object": 0, "op": "add" if is_add else "get", "argument": 1 if is_add else 0,
                "called": called}
        if answer.startswith("ok "):
            what |= {"returned": returned, "value": int(answer.split()[1])}
        elif not is_add or answer.startswith("rejected "):
            return  # As if it had never been asked.
        with self._lock:
            self._operations.append(what)
            self.added += is_add and "returned" in what

    def judge(self):
        with self._lock:
            self._path.write_text("".join(json.dumps(x) + "\n" for x in self._operations))
        return subprocess.run([BUILD / "bin" / "caucus-sim", "--check-history", self._path], capture_output=True,
                              text=True, timeout=120, check=False).stdout


class Pauses(ProcessTest):
    def setUp(self):
        super().setUp()
        self.has_ended = threading.Event()
        self.clients = []

    def tearDown(self):
        self.end()
        super().tearDown()

    def begin(self, get):
        """Two clients that add, wherever they can, and for each node one that asks nobody else."""
        self.nodes = self.cluster(options=[*QUICK, "--lease", "true"])
        self.nodes.start()
        self.nodes.leader()
        self.get = get
        self.history = History(self.directory / "history.jsonl")
        adders = [self.nodes.shell(options=["--try-timeout", "300"]) for _ in range(2)]
        readers = [self.nodes.shell(node.client, options=["--try-timeout", "5000"]) for node in self.nodes.nodes]
        self.late = {node: self.nodes.shell(node.client, options=["--try-timeout", "5000"])
                     for node in self.nodes.nodes}
        for shell in self.late.values():
            shell.ask("get stale")  # Connected from here on.
        asked = [(shell, "add 1") for shell in adders] + [(shell, get) for shell in readers]
        self.clients = [threading.Thread(target=self.go_on, args=(number, *each))
                        for number, each in enumerate(asked)]
        for client in self.clients:
            client.start()

    def go_on(self, number, shell, line):
        while not self.has_ended.is_set():
            self.history.ask(number, shell, line)

    def end(self):
        self.has_ended.set()
        for client in self.clients:
            client.join()

    def wait_for_more(self):
        before = self.history.added
        wait_until("others to go on", lambda: self.history.added > before + 10, 30)

    def pause_leader(self):
        """It wakes with a question before it that was asked when others had gone on."""
        leader = self.nodes.leader()
        leader.pause()
        try:
            self.wait_for_more()
            question = threading.Thread(target=self.history.ask, args=(100, self.late[leader], self.get))
            question.start()
            wait_until("the question to be sent", lambda: self.late[leader].outstanding() == 1, 20)
            self.wait_for_more()
        finally:
            leader.resume()
        question.join()

    def check_under_pauses_and_kills(self, get):
        self.begin(get)
        chance = random.Random(3)
        for _ in range(4):
            self.pause_leader()
            node = chance.choice(self.nodes.nodes)
            node.kill()
            self.wait_for_more()
            node.start()
        self.end()
        self.assertEqual(self.history.judge(), "linearizable\n")
        self.assertGreater(self.history.added, 100)

    def test_all_that_clients_see_is_linearizable(self):
        self.check_under_pauses_and_kills("get linearizable")

    def test_so_it_is_by_lease(self):
        self.check_under_pauses_and_kills("get lease")

    def test_who_asks_for_what_a_node_has_sees_old_values(self):
        self.begin("get stale")
        for _ in range(20):
            self.pause_leader()
            if "not linearizable" in self.history.judge():
                return
        self.fail("the checker has found nothing: can it?")


if __name__ == "__main__":
    unittest.main()
