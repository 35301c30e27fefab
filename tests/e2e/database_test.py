#!/usr/bin/env python3
"""Shards whose states are only in the nodes' databases: kills, damage, transfers, backups and the tools."""
import json
import random
import shutil
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from database_case import BYTES, COUNT, OPTIONS, SHARDS, DatabaseCase
from document_case import MIB, disk_bytes
from e2e import wait_until
from gateway_client import TIMEOUT_SECONDS, request
from operator_case import flip_bit, group_page, repair_log, run_offline, run_tool_offline


def largest_table_file(node):
    return max(node.data.glob("db-*.sst"), key=lambda x: x.stat().st_size)


class Database(DatabaseCase):
    def check_own_records(self, node):
        """Only the leader reads them."""
        self.bank = self.documents
        for shard in SHARDS:
            self.make_leader(node, shard)
        for number, text in enumerate(self.texts):
            def read(number=number):
                response = request(node, f"/v1/actors/document/{number}/read")
                return response.status not in (503, 504) and response
            self.assertTrue(wait_until("a text", read, TIMEOUT_SECONDS).json() == text)

    def go_on_alone(self, node, *sources):
        run_offline("recover", node.data, *sources, "--yes")
        self.documents.nodes = [node]
        self.await_status(node.launch(), "/livez")
        self.check_texts()

    def test_states_are_stored_once_and_a_start_copies_none(self):
        nodes = self.fill()
        self.await_no_files(nodes)
        self.documents.end()
        for node in nodes:
            self.assertLess(disk_bytes(node, "db-*"), 1.5 * COUNT * BYTES)
            listed = [json.loads(x) for x in run_offline("log", "snapshots", node.data, "--json").splitlines()]
            self.assertEqual([(x["file"], x["state"]) for x in listed], [("db-*", "sound")] * 2)
            self.assertIn("0 damaged places", run_offline("log", "verify", node.data))
        for node in nodes:
            node.launch()
        self.check_texts()
        for node in nodes:
            self.assertNotIn("state_regained", node.log.read_text())
        self.call_each(self.documents, COUNT, "remove", {})
        wait_until("the disks", lambda: all(disk_bytes(x, "db-*.sst") < MIB for x in nodes), TIMEOUT_SECONDS, poll=0.2)

    def test_kills_of_all_nodes_under_load_lose_nothing(self):
        nodes, chance = self.fill(), random.Random(1)
        for views in range(1, 5):
            def change(number):
                self.documents.call(f"document/{number}/note", {"count": 10, "bytes": 2000})
                return self.documents.call(f"document/{number}/view", {"times": 1})
            with ThreadPoolExecutor(4) as pool:
                results = [pool.submit(change, x) for x in range(COUNT)]
                results[chance.randrange(COUNT - 10)].result()
                self.documents.end()
                for node in nodes:
                    node.launch()
            self.assertEqual({x.result() for x in results}, {views})
        self.await_catching_up()
        self.check_texts()
        for node in nodes:
            self.assertNotRegex(node.log.read_text(), "snapshot_damaged|state_differs|recovery_warning")

    def test_a_damaged_database_is_refilled_from_the_others(self):
        node = self.fill()[0]
        damages = {
            "a flipped bit": lambda: flip_bit(largest_table_file(node)),
            "a missing file": lambda: largest_table_file(node).unlink(),
            "a flipped bit in the manifest": lambda: flip_bit(next(node.data.glob("db-*MANIFEST*")), 20),
            "no file CURRENT": lambda: next(node.data.glob("db-*CURRENT")).unlink(),
            "no database": lambda: [x.unlink() for x in node.data.glob("db-*")]}
        for name, damage in damages.items():
            with self.subTest(name):
                self.await_no_files([node])
                node.kill()
                generation = next(node.data.glob("db-*CURRENT")).name.removesuffix("CURRENT")
                damage()
                self.assertRegex(run_tool_offline("log", "verify", node.data).stdout,
                                 "(?s)DAMAGED.*needs its state from another node")
                node.launch()
                self.check_own_records(node)
                self.write()
                self.await_catching_up()
                if name != "no database":
                    wait_until("the removal of the damaged files",
                               lambda x=generation: not list(node.data.glob(f"{x}*")), TIMEOUT_SECONDS, poll=0.1)

    def test_a_follower_finds_its_damage_without_being_read(self):
        node = self.fill()[0]
        self.await_no_files([node])
        for shard in SHARDS:  # So its start has nothing to replay.
            self.await_catching_up()
            group_page(node, shard, "/snapshot", {})
        node.kill()
        for file in node.data.glob("snap-*"):
            file.unlink()
        flip_bit(largest_table_file(node))
        node.launch()
        wait_until("the refill", lambda: "event=state_regained" in node.log.read_text(), TIMEOUT_SECONDS)
        self.assertRegex(node.log.read_text(), r"(?s)db-1-\d+\.sst.*event=state_lost")

    def test_running_nodes_save_their_states_again_if_the_files_are_deleted(self):
        nodes = self.fill()
        self.await_no_files(nodes)
        for file in [x for node in nodes for x in node.data.glob("db-*")]:
            file.unlink(missing_ok=True)
        for node in nodes:
            wait_until("a new database", lambda x=node: "replica_retried" in x.log.read_text()
                       and disk_bytes(x, "db-2-*.sst") > COUNT * BYTES, TIMEOUT_SECONDS)
        for node in nodes:
            node.stop()
        for node in nodes:
            node.launch()
        self.check_texts()

    def test_nodes_that_stop_right_after_the_files_were_deleted_copy_their_states(self):
        nodes = self.fill()
        self.await_no_files(nodes)
        for node in nodes:
            node.process.send_signal(signal.SIGSTOP)
            node.process.send_signal(signal.SIGTERM)
        for file in [x for node in nodes for x in node.data.glob("db-*")]:
            file.unlink(missing_ok=True)
        for node in nodes:
            node.process.send_signal(signal.SIGCONT)
        for node in nodes:
            self.assertEqual(node.process.wait(TIMEOUT_SECONDS), 0)
            node.kill()
            self.assertIn("0 damaged places", run_offline("log", "verify", node.data))
        for node in nodes:
            node.launch()
        self.check_texts()

    def test_a_stop_fails_and_does_not_wait_for_room_if_the_directory_was_deleted(self):
        node = self.fill()[0]
        self.await_no_files([node])
        node.process.send_signal(signal.SIGSTOP)
        shutil.rmtree(node.data)
        node.process.send_signal(signal.SIGTERM)
        node.process.send_signal(signal.SIGCONT)
        self.assertEqual(node.process.wait(TIMEOUT_SECONDS), 1)
        self.assertIn("the deleted database can't be copied", node.log.read_text())
        self.assertNotIn("No space left", node.log.read_text())

    def test_a_stop_fails_if_the_log_was_deleted_just_before(self):
        for pattern in "*", "wal-*":
            node, = self.fill(1)
            node.process.send_signal(signal.SIGSTOP)
            for file in node.data.glob(pattern):
                file.unlink()
            node.process.send_signal(signal.SIGTERM)
            node.process.send_signal(signal.SIGCONT)
            self.assertEqual(node.process.wait(TIMEOUT_SECONDS), 1)
            self.assertRegex(node.log.read_text(), r"wal-\w+\.log was deleted while it was in use")

    def test_states_without_a_log_are_kept_and_not_served_as_empty(self):
        node, = self.fill(1)
        self.documents.tool("snapshot", SHARDS[0])
        node.stop()
        away = self.directory / "away"
        away.mkdir()
        for patterns in (["wal-*", "last-segment"], ["db-*"]):
            for file in [x for pattern in patterns for x in node.data.glob(pattern)]:
                shutil.move(file, away)
            self.assertEqual(node.launch().process.wait(TIMEOUT_SECONDS), 1)
            node.kill()
        self.assertEqual(node.log.read_text().count("but no log"), 2)
        for file in away.iterdir():
            shutil.move(file, node.data)
        node.launch()
        self.check_texts()

    def test_an_operators_file_is_no_state_without_a_log(self):
        cluster = self.prepare_documents(1)
        node, = cluster.nodes
        node.data.mkdir(parents=True, exist_ok=True)
        (node.data / "db-backup.sst").write_text("notes")
        self.assertEqual(cluster.init().call("document/a/view", {"times": 1}), 1)
        self.assertEqual((node.data / "db-backup.sst").read_text(), "notes")

    def test_a_stop_waits_for_room_to_copy_deleted_files(self):
        self.documents = self.prepare_documents(2, *OPTIONS, count=3)
        node = self.documents.nodes[0]
        self.give_small_disk(node, "64m")
        self.documents.init()
        self.write()
        self.await_no_files([node])
        node.process.send_signal(signal.SIGSTOP)
        for file in node.data.glob("db-*"):
            file.unlink(missing_ok=True)
        self.fill_disk(node, but=2 * MIB)
        node.process.send_signal(signal.SIGTERM)
        node.process.send_signal(signal.SIGCONT)
        wait_until("the wait", lambda: "no_room_for_copy" in node.log.read_text(), TIMEOUT_SECONDS)
        self.free_disk(node)
        self.assertEqual(node.process.wait(TIMEOUT_SECONDS), 0)
        self.assertIn("0 damaged places", run_offline("log", "verify", node.data))

    def test_a_node_checks_for_room_before_it_fills_its_database(self):
        cluster = self.prepare_documents(1, *OPTIONS)
        node, = cluster.nodes
        self.give_small_disk(node, "128m")
        self.call_each(cluster.init(), 40, "write", {"bytes": 500_000})
        texts = self.call_each(cluster, 40, "read")
        cluster.tool("snapshot", "document/@0-of-1")

        def is_refused():
            return "needs 19 MiB of free space" in node.log.read_text()
        for _ in range(4):  # A start may make the room itself, from files that it no longer needs.
            node.kill()
            for file in node.data.glob("db-*"):
                file.unlink()
            self.fill_disk(node, but=10 * MIB)
            node.launch()
            wait_until("a refusal or a copy", lambda: is_refused() or disk_bytes(node, "db-*.sst"), TIMEOUT_SECONDS)
            if is_refused():
                break
        self.assertTrue(is_refused())
        self.assertEqual(disk_bytes(node, "db-*.sst"), 0)
        self.free_disk(node)
        self.assertTrue(self.call_each(cluster, 40, "read") == texts)

    def test_a_damaged_replica_does_not_become_the_only_one(self):
        node = self.fill()[0]
        self.await_no_files([node])
        for file in node.data.glob("db-*.sst"):
            with suppress(FileNotFoundError), file.open("r+b") as opened:
                opened.write(bytes(file.stat().st_size // 2))
        for shard in SHARDS:
            self.documents.tool("configure", shard, "--replicas", 1, "--on", node.id, "--yes")
        wait_until("one replica", lambda: all(len(group_page(node, x).get("members", [])) == 1 for x in SHARDS),
                   TIMEOUT_SECONDS, poll=0.1)
        self.check_texts()

    def test_a_lone_node_refills_its_database_from_its_snapshots(self):
        node, = self.fill(1)
        for damage in (lambda: flip_bit(largest_table_file(node)),
                       lambda: [x.unlink() for x in node.data.glob("db-*")]):
            for shard in SHARDS:
                self.documents.tool("snapshot", shard)
            node.kill()
            damage()
            node.launch()
            self.check_texts()
            self.write()
        self.documents.tool("snapshot", SHARDS[0])
        node.kill()
        for file in [*node.data.glob("db-*"), *node.data.glob("snap-*")]:
            file.unlink()
        self.assertIn(f"{SHARDS[0]} is quarantined", run_tool_offline("log", "verify", node.data).stdout)

    def test_a_node_that_was_away_or_wiped_catches_up(self):
        away, wiped, _ = self.fill()
        away.kill()
        self.write()
        self.write()
        away.start()
        self.await_catching_up()
        wiped.kill()
        wiped.wipe()
        wiped.start()
        self.await_catching_up()
        self.check_own_records(wiped)
        self.assertIn("snapshot_received", wiped.log.read_text())

    def test_a_kill_during_the_installation_of_a_snapshot_loses_nothing(self):
        node = self.fill()[0]
        steps = ["snap-*", "db-*loading-*", "db-*-0*.sst"]  # The last files stay, so no wait misses its step.
        for first in range(len(steps)):
            self.await_no_files([node])
            node.wipe()
            node.launch()
            wait_until(steps[first], lambda x=first: any(list(node.data.glob(y)) for y in steps[x:]),
                       TIMEOUT_SECONDS, poll=0.001)
            node.kill()
            node.start()
            self.await_catching_up()
            self.check_own_records(node)

    def test_a_backup_restores(self):
        self.await_no_files(self.fill())
        self.documents.tool("backup-cluster", self.directory / "backup")
        self.documents = self.prepare_documents(2, *OPTIONS, count=3).init("--restore", self.directory / "backup")
        self.check_texts()
        self.await_no_files(self.documents.nodes)

    def test_a_survivor_goes_on_with_the_database_of_another_directory(self):
        behind, *others = self.fill()
        self.await_no_files(others)
        behind.kill()
        self.write()
        self.documents.end()
        for file in others[0].data.glob("snap-*"):  # They were made for the node that is behind.
            file.unlink()
        self.go_on_alone(behind, others[0].data)
        wait_until("its own snapshot files", lambda: len(list(behind.data.glob("snap-*"))) >= 2, TIMEOUT_SECONDS)

    def test_a_repaired_directory_has_the_states(self):
        nodes = self.fill()
        self.await_no_files(nodes)
        self.documents.end()
        flip_bit(min(nodes[0].data.glob("wal-*.log")), 20)
        nodes[0].data = repair_log(nodes[0].data)
        self.go_on_alone(nodes[0])

    def test_an_old_log_beside_a_newer_database_is_noticed(self):
        node = self.fill()[0]
        node.kill()
        old = shutil.copytree(node.data, self.directory / "old", ignore=shutil.ignore_patterns("db-*"))
        node.start()
        self.write()
        self.write()
        self.await_catching_up()
        self.await_no_files([node])
        node.kill()
        for file in node.data.glob("db-*"):
            shutil.copy(file, old)
        self.assertIn("a newer state in the database", run_tool_offline("recover", old, "--yes").stderr)
        node.data = old
        node.launch()
        wait_until("the backups", lambda: len(list(old.glob("newer-*.backup"))) == 2, TIMEOUT_SECONDS)


if __name__ == "__main__":
    unittest.main()
