#!/usr/bin/env python3
"""The tool, the pages and the metrics give one answer about a group, and the answer is true."""
import json
import shutil
from contextlib import suppress

from e2e import skips, wait_until
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS, balance, path_of, request
from operator_case import (ALICE_SHARD, CUSTOMERS, OperatorCase, flip_bit, group_page, metric,
                           run_offline, status_of)


class Health(OperatorCase):
    def test_a_shard_without_a_readable_snapshot_is_lost_for_every_reader(self) -> None:
        nodes = self.found()
        self.await_output("32 groups, none in trouble", "status")
        self.grow_shard(nodes)
        for node in nodes:
            node.kill()
            for file in node.data.glob("snap-*"):
                flip_bit(file)
        for node in nodes:
            node.launch()
        for node in nodes:
            told = self.await_health(node, "lost", "no_state")
            listed = request(node, "/v1/groups").json()["groups"]
            self.assertEqual([x["group"] for x in listed if x["lacks_state"]], [ALICE_SHARD])
            wait_until("the counts", lambda x=node: metric(x, "caucus_groups_lost") == 1
                       == request(x, "/v1/status").json()["health"]["lost"], TIMEOUT_SECONDS)
        self.await_output(ALICE_SHARD, "status")
        self.await_output(ALICE_SHARD, "groups", "--trouble")
        self.await_output("is lost: no_state", "groups", "--trouble")

        def why_agrees() -> bool:
            why = json.loads(self.bank.tool("why", ALICE_SHARD, "--json", status=None))
            return (why["is_available"], why["health"], why["next_step"]) == (False, "lost", told["next_step"])
        wait_until("why to give the same verdict", why_agrees, TIMEOUT_SECONDS, poll=0.1)

    def test_a_recovery_passes_over_a_survivor_without_a_readable_snapshot(self) -> None:
        nodes = self.found()
        self.grow_shard(nodes)
        for node in nodes:
            node.kill()
        damaged, sound = nodes[:2]
        for file in damaged.data.glob("snap-*"):
            flip_bit(file)
        compared = run_offline("recover", damaged.data, sound.data, "--json", check=False)
        losses = json.loads(compared)["survivors"][0]["losses"]
        self.assertEqual([(x["group"], x["newest_on"]) for x in losses if x["is_damaged"]], [(ALICE_SHARD, sound.id)])
        self.assertRegex(run_offline("recover", damaged.data), "damaged +none")
        self.assertIn("is damaged", run_offline("recover", damaged.data, "--yes"))

    def test_a_starting_node_is_never_taken_for_an_empty_one(self) -> None:
        nodes = self.found()

        def are_back() -> bool:
            well = 0
            for node in nodes:
                with suppress(*CONNECTION_ERRORS):
                    told = request(node, "/v1/health").json()
                    self.assertNotIn("replica_missing", {x for row in told.get("groups", []) for x in row["reasons"]})
                    well += told.get("well", 0)
            return well == 3 * 32
        for _ in range(3):
            for node in nodes:
                node.kill()
            for node in nodes:
                node.launch()
            wait_until("the nodes to be back", are_back, TIMEOUT_SECONDS, poll=0)

    def test_groups_with_two_full_disks_are_unavailable_until_there_is_room(self) -> None:
        nodes = self.prepare(3, "--caucus.segment-bytes=262144", "--caucus.proposal-timeout-ms=500")
        for node in nodes[1:]:
            self.give_small_disk(node)
        self.open_bank()
        for node in nodes[1:]:
            self.fill_disk(node)

        def are_full() -> bool:
            for name in CUSTOMERS[:8]:
                request(nodes[0], path_of(name.ljust(500, "x"), "deposit"), {"cents": 1})
            return all(metric(x, "caucus_disk_has_room") == 0 for x in nodes[1:])
        wait_until("two full logs", are_full, TIMEOUT_SECONDS, poll=0)
        self.await_health(nodes[0], "unavailable", "disk_full")
        self.await_output("32 of 32 groups in trouble", "status")
        self.await_output("takes no commands, but still has a leader", "recover", status=3)
        for node in nodes[1:]:
            self.free_disk(node)
        self.await_all_well()
        self.deposit_each(nodes[0], CUSTOMERS, 1)

    def test_a_voter_without_room_for_a_snapshot_does_not_count(self) -> None:
        nodes = self.prepare()
        self.give_small_disk(nodes[2])
        self.open_bank()
        self.make_leader(nodes[0])
        nodes[2].kill()
        cents = self.grow_shard(nodes[:2])
        self.fill_disk(nodes[2])
        nodes[2].launch()
        self.assertIn("would be too much", self.await_health(nodes[0], "degraded", "no_room_for_files")["why"])
        self.assertFalse(self.may_stop(nodes[1])["may_stop"])
        nodes[1].kill()
        self.await_health(nodes[0], "unavailable", "no_room_for_files")
        self.assertFalse(group_page(nodes[0], ALICE_SHARD, "/why")["is_available"])
        self.free_disk(nodes[2])
        self.assertEqual(balance(nodes[2], "alice"), cents)

    def test_a_damaged_database_is_not_blamed_on_a_command(self) -> None:
        nodes = self.found(3, "--caucus.actor-memory-bytes=100000")
        self.make_leader(nodes[0])
        self.deposit_each(nodes[0], ["alice"] * 400, 1, key_bytes=250)
        expected = 1400

        def is_retried() -> bool:
            nonlocal expected
            for file in nodes[1].data.glob("db-*.sst"):
                with suppress(FileNotFoundError), open(file, "r+b") as opened:  # The node may have merged it.
                    opened.write(bytes(len(file.read_bytes())))
            self.deposit_each(nodes[0], ["alice"] * 100, 1, key_bytes=250)
            expected += 100
            return "event=replica_retried" in nodes[1].log.read_text()
        wait_until("a new attempt", is_retried, TIMEOUT_SECONDS, poll=1)
        self.await_all_well()
        self.assertEqual(balance(nodes[1], "alice"), expected)

    def test_an_empty_node_is_not_ready_in_any_moment(self) -> None:
        nodes = self.found()
        nodes[1].kill()
        nodes[2].wipe()
        nodes[2].log.unlink()
        nodes[2].launch()
        answers = []

        def has_answered_often() -> bool:
            answers.append(status_of(nodes[2], "/readyz"))
            return answers.count(503) > 200 and "event=peer_up" in nodes[2].log.read_text()
        wait_until("many answers", has_answered_often, TIMEOUT_SECONDS, poll=0.002)
        self.assertNotIn(200, answers)

    def test_recover_sees_that_two_disks_are_new(self) -> None:
        nodes = self.found()
        for node in nodes[1:]:
            node.wipe()
        for node in nodes[1:]:
            node.launch()
        self.await_health(nodes[0], "lost", "majority_lost")
        wait_until("all shards to be lost", lambda: metric(nodes[0], "caucus_groups_lost") == 32, TIMEOUT_SECONDS)
        wait_until("all in the list", lambda: self.bank.tool("groups", "--trouble").count("is lost") == 32,
                   TIMEOUT_SECONDS)
        self.assertNotIn("nothing is lost", self.bank.tool("recover", status=None))
        self.await_output("recover --catalog", "recover")
        self.await_output("recover --catalog", "recover", "--group", ALICE_SHARD, status=1)
        wait_until("a wiped node to know", lambda: group_page(nodes[1], ALICE_SHARD, "/why").get("health") == "lost",
                   TIMEOUT_SECONDS)

    def test_recover_names_the_shards_that_the_survivor_lacks(self) -> None:
        nodes = self.found(5)
        for node in nodes:
            node.kill()
        self.assertRegex(run_offline("recover", nodes[0].data), r"no replica here of \d+ groups: 'account/@")
        self.assertRegex(run_offline("recover", nodes[0].data, "--yes"),
                         "(?s)no replica here of.*aside, and keep them.*must include this node's address")

    def test_the_catalog_is_not_recovered_beside_voters_that_are_back_with_their_old_disks(self) -> None:
        *others, survivor = self.found()
        for node in others:
            node.kill()
            node.data.rename(node.data.with_suffix(".old"))
        for node in others:
            node.launch()
        self.assertIn("keep them", self.await_health(survivor, "lost", "majority_lost")["next_step"])
        for node in others:
            node.kill()
            shutil.rmtree(node.data)
            node.data.with_suffix(".old").rename(node.data)
        for node in others:
            node.launch()
        self.await_health(survivor, "unavailable", "node_refused")
        path = "/v1/groups/caucus%2Fdirectory/recover"
        wait_until("a refusal", lambda: "runs but is refused"
                   in request(survivor, path, {}).json()["message"], TIMEOUT_SECONDS, poll=0.1)
        self.await_output("runs but is refused", "recover", "--group", ALICE_SHARD, "--yes", status=1)
        for node in others:
            node.kill()
        self.await_output("To go on from that node, add --yes", "recover", "--catalog")


if __name__ == "__main__":
    skips.main(verbosity=2)
