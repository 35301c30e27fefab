#!/usr/bin/env python3
"""The tool, the pages and the metrics give one answer about a group, and the answer is true."""
import json
import os
from pathlib import Path

from e2e import skips, wait_until
from gateway_client import TIMEOUT_SECONDS, balance, path_of, request
from operator_case import (ALICE_SHARD, CUSTOMERS, OperatorCase, flip_bit, group_page, metric,
                           status_of)


def scratch_files_of(pid: int) -> list[Path]:
    """They have no names, so they are reached through their descriptors."""
    return [x for x in Path(f"/proc/{pid}/fd").iterdir() if "scratch" in os.path.realpath(x)]


class Health(OperatorCase):
    def test_a_shard_without_a_readable_snapshot_is_lost_for_every_reader(self) -> None:
        nodes = self.found()
        self.assertIn("32 groups, none in trouble", self.bank.tool("status"))
        self.grow_shard(nodes)
        for node in nodes:
            node.kill()
            for file in node.data.glob("snap-*"):
                flip_bit(file)
        for node in nodes:
            node.launch()
        for node in nodes:
            told = self.await_health(node, "lost", "no_state")
            self.assertEqual(metric(node, "caucus_groups_lost"), 1)
            self.assertEqual(request(node, "/v1/status").json()["health"]["lost"], 1)
        self.assertIn(ALICE_SHARD, self.bank.tool("status"))
        self.assertIn(ALICE_SHARD, self.bank.tool("groups", "--trouble", status=None))
        why = json.loads(self.bank.tool("why", ALICE_SHARD, "--json", status=None))
        self.assertEqual((why["is_available"], why["health"], why["next_step"]), (False, "lost", told["next_step"]))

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
        self.assertIn("32 of 32 groups in trouble", self.bank.tool("status"))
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

    def test_a_damaged_scratch_file_is_not_blamed_on_a_command(self) -> None:
        nodes = self.found(3, "--caucus.actor-memory-bytes=100000")
        self.make_leader(nodes[0])
        self.deposit_each(nodes[0], ["alice"] * 200, 1, key_bytes=250)
        for file in wait_until("a scratch file", lambda: scratch_files_of(nodes[1].process.pid), TIMEOUT_SECONDS):
            with open(file, "r+b") as opened:
                opened.write(bytes(x ^ 1 for x in file.read_bytes()))
        self.deposit_each(nodes[0], ["alice"] * 30, 1, key_bytes=250)
        wait_until("a new attempt", lambda: "event=replica_retried" in nodes[1].log.read_text(), TIMEOUT_SECONDS)
        self.await_all_well()
        self.assertEqual(balance(nodes[1], "alice"), 1230)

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
        self.assertEqual(self.bank.tool("groups", "--trouble").count("is lost"), 32)
        told = self.bank.tool("recover", status=None)
        self.assertNotIn("nothing is lost", told)
        self.assertIn("recover --catalog", told)


if __name__ == "__main__":
    skips.main(verbosity=2)
