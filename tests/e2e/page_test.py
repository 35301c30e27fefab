#!/usr/bin/env python3
"""The page on a node's port, as people see it in Chromium: with real nodes, and with imagined ones for what is rare."""
import time
from typing import Any

from e2e import BUILD, free_ports, skips, wait_until
from examples_test import Example
from page_case import MARKUP, PageCase
from page_server import ImaginedCluster, now_ms
from placed_cluster import PlacedCluster
from store_cluster import wait_until_all_vote


class Page(PageCase):
    def names(self) -> Any:
        return self.each("#groups .name")

    def test_a_node_that_dies_is_seen_within_3_s_on_a_phone_and_on_a_desk(self) -> None:
        ports = free_ports(3)
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(ports))
        nodes = [Example("web_counter", i, members, self.directory) for i in (1, 2, 3)]
        self.addCleanup(lambda: [x.kill() for x in nodes])
        wait_until_all_vote(members)
        self.browser.open(f"http://127.0.0.1:{ports[0]}/")
        self.wait_for("All is well: 3 nodes, 1 group.", "#verdict")
        nodes[1].kill()
        killed_at = time.monotonic()
        self.wait_for("Node 2 has been silent for", "#verdict")
        self.check_speed(time.monotonic() - killed_at, 3)
        for width, height in (390, 844), (1280, 800):
            self.browser.look(width, height)
            row = self.browser.run("(x => ({text: x.innerText, bottom: x.getBoundingClientRect().bottom}))"
                                   "(document.querySelector('#nodes > .bad'))")
            self.assertRegex(row["text"], r"(?s)^Node 2\s+silent\s+since \d\d:\d\d:\d\d\s")
            self.assertLess(row["bottom"], height)
            self.assertLessEqual(self.browser.run("document.documentElement.scrollWidth"), width)
            self.browser.save_picture(BUILD / f"page_{width}.png")
        nodes[2].kill()
        self.wait_for("Group 'counter' has no leader.", "#verdict")
        self.wait_for("2 of 3 members are needed", "#verdict")

    def test_a_drain_is_seen_with_what_it_waits_for(self) -> None:
        cluster = PlacedCluster(self.directory)
        self.clusters.append(cluster)
        cluster.found(3).tool("begin", f"tally/{MARKUP}")
        self.browser.open(f"http://{cluster.nodes[0].address}/")
        cluster.tool("drain", 2, "--no-wait")
        self.wait_for("Node 2 is draining: 1 of 1 replicas are left", "#cluster")
        self.wait_for("no other node can take a replica", "#cluster")
        self.click("#cluster summary", "Where they are")
        self.wait_for(f"tally/{MARKUP}: on 1, 2, 3", "#cluster")
        self.browser.save_picture(BUILD / "page_drain.png")

    def test_names_that_look_like_markup_stay_text(self) -> None:
        odd = [MARKUP, "</script><b>", "a/b?c#d%41", " ", "\u202eorders"]
        cluster = ImaginedCluster([*odd, "plain"], MARKUP)
        cluster.problems[MARKUP] = "has no <b>leader</b>"
        self.browser.open(self.serve(cluster).url)
        self.wait_for(f"Group '{MARKUP}' has no <b>leader</b>.", "#verdict")
        self.click("nav a", "This node")
        wait_until("all groups", lambda: self.names() == sorted([*odd, "plain"], key=str.encode), 60)
        members = "document.querySelectorAll('#groups li').length"
        for name in odd:
            self.click("#groups .name", name)
            wait_until("its members", lambda: self.browser.run(members) == 3, 60)
            self.click("#groups .name", name)
        self.assertEqual(self.browser.run("document.querySelectorAll('main img, main b').length"), 0)
        self.assertIn(f"Node 1 of {MARKUP}", self.browser.run("document.title"))

    def test_ten_thousand_groups_are_read_page_by_page(self) -> None:
        cluster = ImaginedCluster([f"group-{i:05}" for i in range(10_000)])
        self.browser.open(self.serve(cluster).url)
        self.wait_for("All is well: 3 nodes, 10,000 groups.", "#verdict")
        self.click("nav a", "This node")
        self.wait_for("1 to 50 of 10,000", "#groups")
        self.click("#groups button", "Next")
        self.wait_for("51 to 100 of 10,000", "#groups")
        self.assertEqual(self.names(), [f"group-{i:05}" for i in range(50, 100)])
        self.click("#groups button", "Previous")
        self.wait_for("1 to 50 of 10,000", "#groups")
        self.type_into("#prefix", "group-0777")
        wait_until("what was looked for", lambda: self.names() == [f"group-0777{i}" for i in range(10)], 60)
        self.assertEqual([x for x in cluster.asked if x.startswith("/v1/groups") and "limit=50&" not in x], [])

    def test_a_group_in_trouble_comes_first_with_its_cause_and_what_to_do(self) -> None:
        cluster = ImaginedCluster([f"group-{i}" for i in range(60)] + ["orders"])
        self.browser.open(self.serve(cluster).url)
        self.wait_for("All is well", "#verdict")
        cluster.problems["orders"] = "has no leader"
        self.wait_for("Group 'orders' has no leader.", "#verdict")
        self.wait_for("2 of 3 members are needed", "#verdict")
        self.wait_for("has no leader", "#trouble")
        self.click("#trouble .name", "orders")
        self.wait_for("Start node 2 again.", "#trouble")
        self.wait_for("Node 2: has all entries", "#trouble")
        cluster.problems.update({x: "has no leader" for x in cluster.groups})
        self.wait_for("61 groups have no leader.", "#verdict")
        cluster.problems.clear()
        self.wait_for("All is well", "#verdict")

    def test_a_group_that_has_a_leader_and_no_state_is_not_well(self) -> None:
        cluster = ImaginedCluster(["orders", "stock"])
        cluster.verdicts["orders"] = "lost"
        self.browser.open(self.serve(cluster).url)
        self.wait_for("1 group is lost.", "#verdict")
        self.wait_for("No replica has a state. Restore it.", "#verdict")
        self.wait_for("is lost: no_state", "#trouble")
        self.wait_for("lost", "#map")
        cluster.verdicts["orders"] = "degraded"
        self.wait_for("1 group is degraded.", "#verdict")
        cluster.verdicts.clear()
        self.wait_for("All is well", "#verdict")

    def test_the_page_says_when_its_own_node_is_silent_and_goes_on_when_it_is_back(self) -> None:
        cluster = ImaginedCluster(["orders"])
        cluster.silent[2] = now_ms()
        server = self.serve(cluster)
        self.browser.open(server.url)
        self.wait_for("Node 2 has been silent", "#verdict")
        self.click("#nodes button", "May this node be stopped?")
        self.assertRegex(self.wait_for("No: group 'orders' would lose", "#nodes"), r"about 20 s\. \(\d\d:\d\d:\d\d\)")
        cluster.may_stop_from = 3
        self.click("#nodes button", "May this node be stopped?")
        self.wait_for("Node 3 has answered, not node 1.", "#nodes")
        server.end()
        told = self.wait_for("This node hasn't answered for", "#verdict")
        self.assertRegex(told, r"for \d+ s; the page shows how things stood at \d\d:\d\d:\d\d\.\s+"
                               r"Start node 1 again, .*\s+Ask another node: 127\.0\.0\.1:7103$")
        self.serve(cluster, server.server_port)
        self.assertNotIn("another node", self.wait_for("Node 2 has been silent", "#verdict"))

    def test_a_connected_node_that_does_not_answer_is_in_trouble_once_it_was_asked(self) -> None:
        cluster = ImaginedCluster(["orders"])
        cluster.unknown[2] = []
        self.browser.open(self.serve(cluster).url)
        self.wait_for("No trouble is known: 3 nodes, 1 group. This node is still starting.", "#verdict")
        cluster.unknown[2] = ["node 2 gave no answer within 500 ms"]
        self.wait_for("Node 2 doesn't say how it is: node 2 gave no answer", "#verdict")

    def test_the_page_makes_up_no_time_for_a_node_that_was_never_reached(self) -> None:
        cluster = ImaginedCluster(["orders"])
        cluster.silent[2] = 0
        self.browser.open(self.serve(cluster).url)
        self.wait_for("Node 2 hasn't answered since node 1 started: Connection refused.", "#verdict")

    def test_nobody_is_told_to_start_a_node_that_is_refused(self) -> None:
        cluster = ImaginedCluster(["orders"])
        cluster.refused[2] = "it has another data directory"
        self.browser.open(self.serve(cluster).url)
        told = self.wait_for("Node 2 and this one refuse each other: it has another data directory.", "#verdict")
        self.assertNotIn("Start node", told)

    def test_an_error_is_shown_in_the_nodes_own_words(self) -> None:
        cluster = ImaginedCluster(["orders"])
        self.browser.open(self.serve(cluster).url)
        self.wait_for("All is well", "#verdict")
        cluster.refusal = "this node is <b>stopping</b>"
        self.wait_for(cluster.refusal, "#verdict")
        cluster.refusal = ""
        self.wait_for("All is well", "#verdict")

    def test_a_hidden_page_asks_nothing(self) -> None:
        cluster = ImaginedCluster(["orders"])
        self.browser.open(self.serve(cluster).url)
        self.wait_for("All is well", "#verdict")
        other = ImaginedCluster([])
        with self.browser.another_tab():
            self.browser.open(self.serve(other).url)
            self.wait_for("All is well: 3 nodes, 0 groups.", "#verdict")
            asked = len(cluster.asked)
            wait_until("some seconds of the other tab", lambda: other.asked.count("/v1/status") > 3, 60)
            self.assertEqual(len(cluster.asked), asked)
        wait_until("a question", lambda: len(cluster.asked) > asked, 60)


if __name__ == "__main__":
    skips.main(verbosity=2)
