#!/usr/bin/env python3
"""A counter whose handler threw: its nodes go on telling how it is, and why it takes no commands."""
import json
import subprocess
import unittest

from e2e import BUILD, PROGRAM, QUICK_CAF, ProcessTest, wait_until
from gate import Gate


class Quarantine(ProcessTest):
    def ask(self, *words):
        return subprocess.run([PROGRAM, *map(str, words), "--nodes", self.client, "--timeout", "1500"],
                              capture_output=True, text=True, timeout=60, check=False)

    def setUp(self):
        super().setUp()
        self.log = self.directory / "node.log"
        with open(self.log, "wb") as log:
            self.node = subprocess.Popen(
                [BUILD / "bin" / "fragile_counter", "--id=1", "--members=1=127.0.0.1:0",
                 f"--data={self.directory}/data", *QUICK_CAF],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        self.addCleanup(self.end)
        self.client = f"127.0.0.1:{int(self.node.stdout.readline())}"

    def end(self):
        self.node.communicate("\n", timeout=60)

    def stop_the_counter(self):
        self.assertEqual(self.ask("add", 5).returncode, 0)
        self.assertNotEqual(self.ask("add", -6).returncode, 0)
        wait_until("the counter to stop", lambda: "event=quarantined" in self.log.read_text(), 20)

    def test_a_quarantined_counter_answers_and_says_why(self):
        self.stop_the_counter()
        told = json.loads(self.ask("status", "--json").stdout)
        self.assertEqual(told.get("role"), "quarantined", told)
        for part in ("less than nothing", "restart"):
            self.assertIn(part, told["fault"])
        members = json.loads(self.ask("members", "--json").stdout)
        self.assertEqual([x["id"] for x in members["members"]], [1])
        self.assertIn("less than nothing", members["fault"])
        for words in (["add", 1], ["get"], ["step-down"]):
            refused = self.ask(*words)
            self.assertEqual(refused.returncode, 1, refused.stderr)
            self.assertIn("less than nothing", refused.stderr, words)
            self.assertIn("restart", refused.stderr, words)

    def test_a_last_try_that_the_timeout_cuts_short_does_not_hide_the_refusal(self):
        self.stop_the_counter()
        gate = Gate(int(self.client.rpartition(":")[2]))
        self.addCleanup(gate.end)
        gate.shut_after(b"less than nothing", 2)  # The greeting, and the first refusal.
        self.client = gate.address
        refused = self.ask("get")
        self.assertEqual(refused.returncode, 1, refused.stderr)
        self.assertIn("less than nothing", refused.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
