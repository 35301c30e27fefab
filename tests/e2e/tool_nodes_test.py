#!/usr/bin/env python3
"""`caucus`, the operators' tool, with nodes that run. tool_test.py has what such nodes seldom do."""
import re
import subprocess
import unittest
from typing import Any

from e2e import BUILD, TransferTest, free_ports, wait_until
from tool_test import run


class RealNodes(TransferTest):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = self.cluster()
        self.nodes.start()
        self.addresses = ",".join(x.split("=")[1] for x in self.nodes.member_list)

    def ask(self, *words: Any, status: int = 0) -> str:
        told = run(*words, "--nodes", self.addresses)
        self.assertEqual(told.returncode, status, told)
        return told.stdout

    def wait_for(self, text: str, *words: Any) -> str:
        """Until the command prints this."""
        return wait_until(f"'{text}' from {words[0]}", lambda: next(
            (x.stdout for x in [run(*words, "--nodes", self.addresses)] if re.search(text, x.stdout)), None), 30)

    def test_a_leader_moves_and_members_change(self) -> None:
        leader = self.nodes.leader().id
        other = leader % 3 + 1
        self.assertRegex(self.ask("transfer", "counter", other), rf"^leader {other} term \d+\n$")
        self.wait_for(rf"(?m)^{other} .* voter \(leader\) +\d+ +yes$", "members", "counter")
        self.assertRegex(self.ask("step-down", "counter"), r"^stepped down in term \d+\n$")
        self.wait_for(r"\(leader\)", "members", "counter")
        self.wait_for(r"^configuration \d+\n$", "add-member", "counter", "4=127.0.0.1:1", "--learner")
        self.assertRegex(self.ask("members", "counter"), r"(?m)^4 +127\.0\.0\.1:1 +learner ")
        self.assertRegex(self.ask("remove-member", "counter", 4), r"^configuration \d+\n$")
        self.wait_for(r"(?m)^3 +debug +\w+$", "log-level", "debug")  # Node 4 is known for a while.

    def test_an_operator_finds_out_what_is_wrong(self) -> None:
        self.wait_for(r"(?s)(ready .*){3}none in trouble", "status")
        self.wait_for("^yes", "may-i-stop", 2)
        self.nodes.node(3).kill()
        self.wait_for(r"(?m)^3 .* silent ", "status")
        self.wait_for("^no", "may-i-stop", 2)
        self.ask("may-i-stop", 2, status=1)
        self.nodes.node(2).kill()
        self.wait_for(r"(?m)^counter .*\n +\w+", "groups", "--trouble")
        self.wait_for(r"^2 of 3 members are needed; node.* silent for \d+ s", "why", "counter")

    def test_a_backup_begins_a_cluster_by_the_commands_of_restore(self) -> None:
        self.assertEqual(self.nodes.shell().ask("add 5"), "ok 5")
        self.assertRegex(self.ask("snapshot", "counter"), r"^INDEX +SIZE +NODE\n\d+ ")
        file = self.directory / "the backup"
        self.assertRegex(self.ask("backup", "counter", file), r"(?m)^counter +\d+ +\d+ +\d+ +/")
        port, client = free_ports(2)
        told = run("restore", file, "--members", f"7=127.0.0.1:{port}")
        self.assertEqual(told.returncode, 0, told)
        commands = re.findall(r"(?m)^M=.*\n(?:PROGRAM .*\n)+", told.stdout)[0]
        script = commands.replace("PROGRAM", f"exec {BUILD}/bin/caucus-counter serve --client 127.0.0.1:{client}")
        log = self.directory / "new.log"
        with open(log, "wb") as out:
            node = subprocess.Popen(["sh", "-c", script.replace("DIRECTORY", str(self.directory / "new"))], stderr=out,
                                    stdout=out)
        try:
            wait_until("a restored cluster", lambda: "event=cluster_restored" in log.read_text(), 30)
        finally:
            node.kill()
            node.wait()
        file.write_bytes(file.read_bytes()[:-9])
        self.assertEqual(run("restore", file).returncode, 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
