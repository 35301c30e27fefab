#!/usr/bin/env python3
"""The console's totals, graphs, map and actor browser in Chromium, with real and with imagined nodes."""
import json
import urllib.error
import urllib.parse
import urllib.request
import uuid
from typing import Any

from accounts_cluster import AccountsCluster
from e2e import BUILD, skips, wait_until
from page_case import MARKUP, PageCase
from page_server import ImaginedCluster, now_ms
from placed_cluster import PlacedCluster

ODD_NAMES = [MARKUP, "</script><b>", "a/b?c#d%41&e=+", " ", "..", "\u202eorders", "__proto__"]


def post_once(url: str, arguments: Any) -> None:
    """Has a command executed once, also if a leader changes meanwhile."""
    headers = {"Content-Type": "application/json", "Idempotency-Key": uuid.uuid4().hex}
    request = urllib.request.Request(url, json.dumps(arguments).encode(), headers)

    def is_executed() -> bool:
        try:
            urllib.request.urlopen(request, timeout=60).close()
        except urllib.error.HTTPError as error:
            if error.code not in (503, 504):
                raise
            return False
        return True
    wait_until(f"the execution of {url}", is_executed, 120)


class Console(PageCase):
    def tiles(self) -> dict[str, str]:
        pairs = self.each("#totals .card", "[x.children[0].textContent, x.children[1].textContent]")
        return {label: value.replace("\u00a0", " ") for label, value in pairs}

    def wait_for_tile(self, label: str, value: str) -> None:
        wait_until(f"{value} in the tile '{label}'", lambda: self.tiles().get(label) == value, 60)

    def marks(self) -> dict[str, list[str]]:
        """The map: for each group, its mark on each node."""
        return dict(self.each("#map tbody tr",
                              "[x.firstChild.textContent, [...x.querySelectorAll('i')].map(i => i.classList[1])]"))

    def choose(self, section: str, name: str) -> None:
        wait_until(f"'{name}' in {section}", lambda: name in self.each(f"{section} .literal"), 60)
        self.click(f"{section} .literal", name)

    def wait_for_state(self, is_wanted: Any) -> None:
        def is_shown() -> bool:
            shown = self.each("#actor pre:not([hidden])")
            return bool(shown) and is_wanted(json.loads(shown[0]))
        wait_until("the actor's state", is_shown, 60)

    def assert_no_markup_was_run(self) -> None:
        self.assertEqual(self.each("main img, main b, main script"), [])
        self.assertNotEqual(self.browser.run("document.title"), "changed")

    def test_totals_and_map_cover_groups_that_the_asked_node_does_not_have(self) -> None:
        cluster = PlacedCluster(self.directory)
        self.clusters.append(cluster)
        nodes = cluster.found(4).nodes
        self.assertEqual(nodes[0].ask("begin 0 11 1"), "0")
        cluster.tool("begin", f"tally/{MARKUP}")
        self.browser.open(f"http://{nodes[0].address}/")
        self.wait_for("All is well: 4 nodes, 12 groups.", "#verdict")
        self.wait_for_tile("Replicas", "36")

        def is_whole(marks: dict[str, list[str]]) -> bool:
            return len(marks) == 12 and all(sorted(x) == ["follower", "follower", "leader", "none"]
                                            for x in marks.values())
        marks = wait_until("the map", lambda: is_whole(found := self.marks()) and found, 60)
        self.assertIn(f"tally/{MARKUP}", marks)
        self.assertIn("none", [x[0] for x in marks.values()])
        self.assert_no_markup_was_run()

        self.click("nav a", "Actors")
        self.wait_for("12 placed groups", "#kinds")
        self.choose("#names", "10")
        self.wait_for("read at", "#actor")
        self.browser.save_picture(BUILD / "console_placed.png")
        self.click("nav a", "Cluster")

        nodes[3].kill()
        self.wait_for("The totals lack the figures of node 4.", "#totals")
        self.wait_for("Figures unknown", "#nodes > .bad")
        self.wait_for_tile("Groups", "12")
        wait_until("a lower bound", lambda: self.tiles()["Replicas"].startswith("≥ "), 60)
        wait_until("node 4's replicas as unknown",
                   lambda: {x[3] for x in self.marks().values()} == {"unknown", "none"}, 60)

    def test_an_account_is_found_and_followed_and_its_commands_are_drawn(self) -> None:
        cluster = AccountsCluster(self.directory)
        self.clusters.append(cluster)
        nodes = cluster.found(3).nodes
        cluster.wait_for_delivery()

        def post(message: str, **arguments: Any) -> None:
            account = f"http://{nodes[1].address}/v1/actors/account/{urllib.parse.quote(MARKUP, safe='')}"
            post_once(f"{account}/{message}", arguments)
        post("deposit", cents=100)
        self.browser.open(f"http://{nodes[0].address}/#/actors")
        self.choose("#kinds", "account")
        self.choose("#names", MARKUP)
        self.wait_for_state(lambda x: x["cents"] == "100")
        post("cheque", to="</pre><b>bob", cents=1, seconds=3600)
        self.wait_for_state(lambda x: x["cents"] == "99" and "</pre><b>bob" in json.dumps(x))
        self.wait_for("/deposit", "#actor")
        self.assertRegex(self.wait_for("1 timer, 0 parked messages, 0 dead letters", "#actor"), r"expire\(.*due at")
        self.assert_no_markup_was_run()
        self.browser.save_picture(BUILD / "console_actor.png")

        self.click("nav a", "Cluster")
        self.wait_for_tile("Named actors", "1")

        def is_measured() -> bool:
            post("deposit", cents=1)
            return self.tiles()["Latency, p99"].endswith("s")
        wait_until("a latency", is_measured, 60)
        self.assertTrue(all(self.each("#graphs [data-is=line0]", "x.getAttribute('d')")))

    def test_a_dead_letter_on_another_node_is_not_called_well(self) -> None:
        cluster = ImaginedCluster(["orders"])
        self.browser.open(self.serve(cluster).url)
        self.wait_for("All is well", "#verdict")
        cluster.dead_letters = 1
        self.assertNotIn("All is well", self.wait_for("The cluster has 1 dead letter.", "#verdict"))

    def test_figures_of_a_node_without_an_answer_are_unknown_and_the_totals_say_so(self) -> None:
        cluster = ImaginedCluster(["orders"])
        cluster.groups_elsewhere = 9
        self.browser.open(self.serve(cluster).url)
        self.wait_for("All is well: 3 nodes, 10 groups.", "#verdict")
        self.wait_for_tile("Commands/s", "3,000")
        cluster.unknown[2] = []
        self.wait_for_tile("Commands/s", "≥ 2,000")
        self.wait_for("Figures unknown: node 2 gave no answer", "#nodes")
        self.assertTrue(all(self.each("#graphs .incomplete", "x.getAttribute('d')")))
        wait_until("the map", lambda: self.marks() == {"orders": ["leader", "unknown", "follower"]}, 60)

    def test_a_graph_has_a_gap_while_there_are_no_totals(self) -> None:
        cluster = ImaginedCluster(["orders"])
        self.browser.open(self.serve(cluster).url)
        self.wait_for_tile("Commands/s", "3,000")
        cluster.missing = {"/v1/overview", "/v1/replicas", "/v1/kinds"}
        self.wait_for("All is well: 3 nodes, 1 group on this node.", "#verdict")
        self.wait_for("There are no totals.", "#totals")
        self.assertEqual(set(self.tiles().values()), {"unknown"})
        self.wait_for("The map isn't up to date.", "#map")
        self.click("nav a", "Actors")
        self.wait_for("There is nothing at this path", "#kinds")
        cluster.missing = set()
        self.wait_for_tile("Commands/s", "3,000")
        self.assertGreaterEqual(self.each("#graphs [data-is=line0]", "x.getAttribute('d')")[0].count("M"), 2)

    def test_128_nodes_and_10000_groups_are_mapped_page_by_page_also_on_a_phone(self) -> None:
        cluster = ImaginedCluster([f"group-{i:05}" for i in range(10_000)], nodes=128)
        cluster.silent[128] = now_ms()
        self.browser.open(self.serve(cluster).url, 390, 844)
        self.wait_for("1 to 16 of 10,000", "#map")
        self.click("#map button", "Next")
        self.wait_for("17 to 32 of 10,000", "#map")
        self.assertEqual(list(self.marks()), [f"group-{i:05}" for i in range(16, 32)])
        self.type_into("#map input", "group-0777")
        wait_until("the search", lambda: list(self.marks()) == [f"group-0777{i}" for i in range(10)], 60)
        self.assertEqual(self.marks()["group-07770"], ["leader", "follower", "follower"])
        self.wait_for_tile("Nodes", "128")
        self.assertLessEqual(self.browser.run("document.documentElement.scrollWidth"), 390)
        self.assertEqual([x for x in cluster.asked if x.startswith("/v1/replicas") and "limit=16&" not in x], [])
        self.assertEqual([x for x in cluster.asked if x.startswith(("/v1/kinds", "/v1/groups"))], [])

    def test_markup_in_kinds_names_and_states_stays_text(self) -> None:
        cluster = ImaginedCluster([])
        states = {name: {name: [MARKUP, '\\"</span><b>: ', -1.5e30, None, True]} for name in ODD_NAMES}
        cluster.actors = {"account": {}, MARKUP + "/": states}
        self.browser.open(self.serve(cluster).url + "#/actors", 390, 844)
        self.wait_for("There is none.", "#names")
        self.choose("#kinds", MARKUP + "/")
        for name, state in states.items():
            self.choose("#names", name)
            self.wait_for_state(lambda x: x == state)
            self.assert_no_markup_was_run()
            self.assertLessEqual(self.browser.run("document.documentElement.scrollWidth"), 390)

    def test_a_large_state_is_plain_text_and_said_to_be_incomplete(self) -> None:
        cluster = ImaginedCluster([])
        cluster.actors["account"] = {"large": [MARKUP] * 20_000}
        cluster.truncated.add("large")
        self.browser.open(self.serve(cluster).url + "#/actors/account/large")
        self.wait_for("too large to show in full", "#actor .heading + p")
        self.assertEqual(self.each("#actor pre", "x.childNodes.length"), [1])
        self.assert_no_markup_was_run()

    def test_actors_are_listed_page_by_page_and_have_addresses(self) -> None:
        cluster = ImaginedCluster([])
        cluster.actors["account"] = {f"a&{i:02}": {"cents": str(i)} for i in range(60)}
        self.browser.open(self.serve(cluster).url + "#/actors/account/a%2642")
        self.wait_for_state(lambda x: x == {"cents": "42"})
        self.wait_for("1 to 25", "#names")
        self.click("#names button", "Next")
        self.wait_for("26 to 50", "#names")
        self.assertEqual(self.each("#names .literal"), [f"a&{i}" for i in range(25, 50)])
        self.type_into("#names input", "a&5")
        wait_until("the search", lambda: self.each("#names .literal") == [f"a&5{i}" for i in range(10)], 60)
        del cluster.actors["account"]["a&42"]
        self.wait_for("it doesn't exist", "#actor")
        self.choose("#names", "a&55")
        self.wait_for_state(lambda x: x == {"cents": "55"})
        self.browser.run("history.back()")
        self.wait_for("account/a&42", "#actor")


if __name__ == "__main__":
    skips.main(verbosity=2)
