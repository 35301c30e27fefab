#!/usr/bin/env python3
"""What an operator is told whose nodes die one by one: why the group isn't available, and who may stop."""
import json
import re
import unittest
from typing import Any

from e2e import ProcessTest, wait_until
from web import fetch_text

START_OR_REPLACE = "Start node {} again. If it is lost for good, replace it."


class Why(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.three = self.cluster()
        self.three.start()
        self.leader = self.three.leader()

    def ask(self, node: Any, path: str) -> dict[str, Any]:
        """The page as JSON; empty if nobody answers."""
        port = int(self.three.member_list[node.id - 1].rpartition(":")[2])
        status, text = fetch_text(port, path)
        return json.loads(text) if status else {}

    def wait_for(self, asked: Any, path: str, **wanted: Any) -> None:
        """Until the page says this; a pattern must be found."""
        told: dict[str, Any] = {}

        def says_it() -> bool:
            told.update(self.ask(asked, path))
            return all(value.search(told.get(key, "")) if isinstance(value, re.Pattern) else told.get(key) == value
                       for key, value in wanted.items())
        try:
            wait_until(f"{path} to say {wanted}", says_it, 30)
        except TimeoutError as late:
            raise AssertionError(f"{late}; it says {told}") from None

    def test_a_survivor_says_who_is_missing_and_what_to_do(self) -> None:
        why = "/v1/groups/counter/why"
        dead, other = [x for x in self.three.nodes if x != self.leader]
        well = f"Node {self.leader.id} leads, and all 3 voters are well."
        for node in self.three.nodes:
            self.wait_for(node, why, is_available=True, why=well, next_step="")
        self.wait_for(dead, "/v1/may-stop", may_stop=True)
        dead.kill()
        # While its link is breaking, a node "is silent", and nobody knows since when.
        self.wait_for(other, why, is_available=True, next_step=START_OR_REPLACE.format(dead.id),
                      why=re.compile(f"^Node {self.leader.id} leads, but node {dead.id} has been silent for "
                                     r"\d+ s. One more loss would be too much.$"))
        for node in (self.leader, other):
            self.wait_for(node, "/v1/may-stop", may_stop=False, node=node.id,
                          why=re.compile("^no: group 'counter' would lose its majority: "
                                         rf"node {dead.id} has been silent for \d+ s.$"))
        self.leader.kill()
        first, second = sorted([dead.id, self.leader.id])
        self.wait_for(other, why, is_available=False,
                      why=re.compile(r"^2 of 3 members are needed; node.* silent for \d+ s"),
                      next_step=f"Start node {first} or {second} again. If they run, check the network of "
                                f"node {other.id}. If they are lost for good, run 'caucus recover'.")
        dead.start()
        self.wait_for(other, why, is_available=True, next_step=START_OR_REPLACE.format(self.leader.id))
        self.leader.start()
        self.wait_for(other, why, is_available=True, next_step="")
        self.wait_for(other, "/v1/may-stop", may_stop=True)

    def test_each_node_shows_how_far_the_others_are(self) -> None:
        self.three.ask("add", 5)
        for node in self.three.nodes:
            def has_all(asked: Any = node) -> bool:
                told = self.ask(asked, "/v1/groups/counter")
                return all(x["is_active"] and x["match"] == told["last"] for x in told["members"])
            wait_until("all to have everything", has_all, 20)
            told = self.ask(node, "/v1/groups/counter")
            self.assertEqual((told["node"], told["leader"], len(told["members"])), (node.id, self.leader.id, 3))
            self.assertEqual(told["machine"]["count"], 5, told)
        self.assertEqual(self.ask(self.leader, "/v1/groups/other")["error"], "no_such_group")
        self.assertEqual(self.ask(self.leader, "/v1/groups/other/why")["error"], "no_such_group")


if __name__ == "__main__":
    unittest.main(verbosity=2)
