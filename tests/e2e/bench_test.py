#!/usr/bin/env python3
"""caucus-bench as a whole, briefly: what it prints, what it verifies, what it refuses, what it leaves."""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import skips  # noqa: E402
from e2e import free_ports, wait_until  # noqa: E402
from full_disk_test import mount  # noqa: E402

PROGRAM = pathlib.Path(os.environ["CAUCUS_BUILD_DIR"]) / "bin" / "caucus-bench"
FIELDS = ["clients", "ops_per_s", "p50_us", "p99_us", "p999_us", "cpu_us_per_op", "ops_per_sync",
          "rss_mib", "errors", "verified"]


class Bench(unittest.TestCase):
    def setUp(self):
        where = tempfile.TemporaryDirectory(prefix="caucus-bench-test-", dir="/var/tmp")
        self.addCleanup(where.cleanup)
        self.data = pathlib.Path(where.name) / "data"

    def run_bench(self, *arguments, data=None):
        # An election fails a measurement, and a busy machine mustn't cause one.
        patient = [] if "failover" in arguments else ["--election-ticks", "50"]
        return subprocess.run([str(PROGRAM), *arguments, *patient, "--data", str(data or self.data)],
                              capture_output=True, text=True, timeout=200, stdin=subprocess.DEVNULL)

    def test_each_point_is_one_object_and_verified(self):
        done = self.run_bench("--clients", "1,16", "--seconds", "1", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        points = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([x["clients"] for x in points], [1, 16])
        for point in points:
            self.assertEqual(list(point), FIELDS)
            self.assertIs(point["verified"], True)
            self.assertEqual(point["errors"], 0)
            self.assertGreater(point["ops_per_s"], 0)
            self.assertLessEqual(point["p50_us"], point["p99_us"])
            self.assertLessEqual(point["p99_us"], point["p999_us"])
        self.assertEqual(list(self.data.iterdir()), [], "something was left behind")

    def test_first_line_names_the_file_system(self):
        done = self.run_bench("--clients", "2", "--seconds", "1", "--nodes", "1")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stdout.splitlines()[0], r"\d nodes? on 127.0.0.1, \S+ on \S+ \(")

    def test_the_nodes_get_the_certificate(self):
        done = self.run_bench("--clients", "1", "--seconds", "1", "--tls-cert", "missing.pem", "--tls-key",
                              "missing.pem", "--tls-ca", "missing.pem")
        self.assertEqual(done.returncode, 2, done.stdout)
        self.assertIn("missing.pem", done.stderr)

    def test_writes_go_on_after_the_leader_was_killed(self):
        done = self.run_bench("failover", "--rounds", "2", "--tick-ms", "80", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)  # 1: slower than the limit, on a busy machine
        point = json.loads(done.stdout)
        self.assertEqual(len(point["gaps_ms"]), 2)
        self.assertEqual(point["election_timeout_ms"], 800)

    def test_writes_to_all_groups_go_on_after_a_node_was_killed(self):
        done = self.run_bench("failover", "--groups", "20", "--busy", "--rounds", "1", "--tick-ms", "50", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        self.assertEqual(len(json.loads(done.stdout)["gaps_ms"]), 1)

    def test_the_log_is_measured_beside_raw_loops(self):
        done = self.run_bench("wal", "--seconds", "1", "--rounds", "1", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)  # 1: a target is missed, on a busy machine
        points = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([(x["producers"], x["batch"]) for x in points],
                         [(1, 1), (1, 8), (1, 64), (1, 512), (1000, 1)])
        for point in points:
            ways = point["entries_per_s"]
            self.assertEqual(list(ways)[0], "writer")
            self.assertIn("fdatasync" if point["producers"] == 1 else "thread with a queue", ways)
            self.assertIn(point["compared_with"], ways)
            for way, entries in ways.items():
                self.assertGreater(entries, 0, way)
            # One round: the ratio is that of what is told, up to rounding.
            self.assertAlmostEqual(point["ratio"], ways["writer"] / ways[point["compared_with"]], delta=0.02)
            self.assertGreater(point["entries_per_sync"], 0)
            if ways["writer"] >= 500:  # A starved run has so few entries that one more sync decides.
                self.assertGreaterEqual(point["entries_per_sync"], 0.9)  # Collecting segments takes some, too.
            self.assertEqual(point["passed"], point["ratio"] >= point["ratio_min"])
        self.assertEqual(done.returncode, 0 if all(x["passed"] for x in points) else 1)
        self.assertEqual(list(self.data.iterdir()), [], "something was left behind")

    def test_recovery_finds_all_entries_and_tells_its_speed(self):
        done = self.run_bench("recovery", "--bytes", "8388608", "--rounds", "2", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        point = json.loads(done.stdout)
        self.assertGreaterEqual(point["log_bytes"], 8388608)
        self.assertGreater(point["entries"], 8388608 // 400)
        self.assertAlmostEqual(point["gb_per_s"], point["log_bytes"] / 1e9 / point["seconds"], places=3)
        self.assertGreater(point["raw_gb_per_s"], 0)
        self.assertEqual(done.returncode, 0 if point["gb_per_s"] >= point["gb_per_s_min"] else 1)
        self.assertEqual(list(self.data.iterdir()), [], "something was left behind")

    def test_many_groups_are_measured_beside_one(self):
        done = self.run_bench("groups", "--groups", "40", "--clients", "8", "--seconds", "1", "--rounds", "1", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        speed, memory = map(json.loads, done.stdout.splitlines())
        rates = speed["per_second"]
        self.assertEqual(list(rates), ["one group", "4 groups", "40 groups", "4 groups, 8 x clients"])
        self.assertEqual([(x["of"], x["to"], x["wanted"]) for x in speed["ratios"]],
                         [("4 groups", "one group", 0.4), ("4 groups, 8 x clients", "one group", 0.6),
                          ("40 groups", "4 groups", 0.7)])
        self.assertEqual(list(speed["cpu_us_each"]), list(rates))
        self.assertEqual(memory["passed"], max(memory["idle_replica_kib"], memory["idle_replica_kib_after_load"]) <= 6)
        self.assertEqual(done.returncode, 0 if all(x["passed"] for x in [*speed["ratios"], memory]) else 1)
        self.assertEqual(list(self.data.iterdir()), [], "something was left behind")

    def test_named_actors_are_measured_beside_one_actor(self):
        done = self.run_bench("actors", "--actors", "1000", "--clients", "8", "--seconds", "1", "--rounds", "1", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        rates = json.loads(done.stdout)["per_second"]
        self.assertEqual(list(rates), ["one replicated actor", "10 named actors", "1000 named actors", "transfers"])
        self.assertGreater(rates["transfers"], 0)

    def test_many_named_actors_are_measured_with_a_restart(self):
        done = self.run_bench("actor-scale", "--actors", "2000", "--clients", "8", "--seconds", "1", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        figures = json.loads(done.stdout)
        for name in ("command_ratio", "snapshot_byte_ratio", "peak_resident_mib", "restart_seconds"):
            self.assertGreater(figures[name], 0, name)

    def test_large_commands_are_measured_beside_the_disk(self):
        done = self.run_bench("large", "--nodes", "1", "--clients", "4", "--seconds", "2", "--rounds", "1", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        told = json.loads(done.stdout)
        self.assertEqual([(x["of"], x["to"], x["wanted"]) for x in told["ratios"]],
                         [("random bytes", "plain writers", 0.8), ("JSON", "random bytes", 1.0)])
        self.assertEqual(done.returncode, 0 if all(x["passed"] for x in told["ratios"]) else 1)
        self.assertEqual(list(self.data.iterdir()), [], "something was left behind")

    def test_a_replicated_actor_has_other_targets_for_one_caller_than_for_many(self):
        for clients, wanted in (("1", ["commands", "commands on a follower"]),
                                ("8", ["commands", "queries", "queries by lease", "queries on all nodes"])):
            done = self.run_bench("replicated", "--clients", clients, "--seconds", "2", "--rounds", "1", "--json")
            self.assertIn(done.returncode, (0, 1), done.stderr)
            told = json.loads(done.stdout)
            self.assertEqual([x["of"] for x in told["ratios"]], wanted)
            self.assertEqual(done.returncode, 0 if all(x["passed"] for x in told["ratios"]) else 1)

    def measured_beside_a_load(self, *arguments):
        """One short turn: what it told, once its figures have been found to fit each other."""
        done = self.run_bench(*arguments, "--rounds", "1", "--seconds", "1", "--rate", "200", "--clients", "4",
                              "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)  # 1: a target is missed, on a busy machine
        told = json.loads(done.stdout)
        [turn] = told["turns"]
        groups = [turn[whose] for whose in ("others", "own") if turn[whose]]
        for group in groups:
            for when in "without", "with":
                self.assertGreater(group[when]["commands"], 0)
                self.assertLessEqual(group[when]["p50_us"], group[when]["p99_us"])
                self.assertLessEqual(group[when]["p99_us"], group[when]["max_us"])
            if "CAUCUS_TEST_SPEED" in os.environ:
                self.assertGreaterEqual(group["without"]["commands"], 150)  # 200 a second, however late each was
        worst = max(group["with"]["p99_us"] / group["without"]["p99_us"] for group in groups)
        self.assertAlmostEqual(told["ratio"], worst, places=6)
        self.assertAlmostEqual(told["mb_per_s"], turn["mb"] / turn["seconds"], places=6)
        self.assertGreater(turn["seconds"], 0)
        self.assertEqual(told["passed"], told["ratio"] <= told["ratio_max"] and told["mb_per_s"] >= told["mb_per_s_min"])
        self.assertEqual(done.returncode, 0 if told["passed"] else 1)
        self.assertEqual(list(self.data.iterdir()), [], "something was left behind")
        return told

    def test_commands_are_measured_while_the_collector_frees_log(self):
        told = self.measured_beside_a_load("gc", "--bytes", "8388608", "--segment-bytes", "1048576")
        self.assertEqual((told["measured"], told["ratio_max"]), ("freed", 1.3))
        self.assertEqual(told["turns"][0]["mb"], 8.388608)

    def test_commands_are_measured_while_a_snapshot_is_made_and_sent(self):
        told = self.measured_beside_a_load("snapshot", "--bytes", "8388608")
        self.assertEqual((told["measured"], told["ratio_max"], told["mb_per_s_min"]), ("sent", 3, 100))
        self.assertGreater(told["turns"][0]["making_s"], 0)
        self.assertIsNotNone(told["turns"][0]["own"])
        told = self.measured_beside_a_load("snapshot", "--bytes", "8388608", "--state", "sized")
        self.assertIsNone(told["turns"][0]["own"])

    def test_the_nodes_of_a_measurement_have_balancing_off(self):
        addresses = [f"127.0.0.1:{port}" for port in free_ports(2)]
        for number in 1, 2:
            node = subprocess.Popen([PROGRAM, "node", f"--id={number}", f"--data={self.data}-{number}",
                                     f"--members=1={addresses[0]},2={addresses[1]}"],
                                    stdin=subprocess.PIPE, stdout=subprocess.DEVNULL)
            self.addCleanup(node.communicate, timeout=60)  # It stops at the end of its input.
        command = [PROGRAM.with_name("caucus"), "balance", "--nodes", addresses[0]]
        wait_until("the balancer's report that it is off", lambda: "the option balance is off" in subprocess.run(
            command, capture_output=True, text=True, timeout=60).stdout, 60)

    def refused(self, expected, *arguments, data=None):
        done = self.run_bench(*arguments, data=data)
        self.assertEqual(done.returncode, 2, done)
        self.assertEqual(done.stdout, "")
        self.assertEqual(len(done.stderr.splitlines()), 1, done.stderr)
        self.assertIn(expected, done.stderr)
        self.assertFalse(self.data.exists(), "something was written")

    def test_bad_options_are_refused(self):
        self.refused("--no-such", "--no-such", "1")
        self.refused("--clients", "--clients", "1,x")
        self.refused("--seconds", "--seconds", "0")
        self.refused("election-ticks", "--election-ticks", "1000000000000")
        self.refused("--bytes", "recovery", "--bytes", "1")
        self.refused("at least 3", "failover", "--nodes", "1")
        self.refused("at least 3", "gc", "--nodes", "1")
        self.refused("at least 20", "groups", "--groups", "5")
        self.refused("at least 4096", "large", "--payload", "1000")
        self.refused("--clients times --payload", "large", "--payload", "1048576")
        self.refused("--rate", "snapshot", "--rate", "0")
        self.refused("--state", "snapshot", "--state", "none")

    def find_memory(self):
        """A directory of a tmpfs: the system's, or one of our own."""
        with open("/proc/mounts", encoding="utf-8") as mounts:
            if any(x.split()[1:3] == ["/dev/shm", "tmpfs"] for x in mounts):
                return pathlib.Path("/dev/shm")
        own = self.data.parent / "memory"
        own.mkdir()
        problem = mount(own, "size=1m")
        if problem:
            self.skipTest(f"there is no tmpfs at /dev/shm, and {problem}")
        self.addCleanup(subprocess.run, ["umount", str(own)], check=True)
        return own

    def test_memory_is_refused_as_a_disk(self):
        memory = self.find_memory()
        self.refused("memory", data=memory / "caucus-bench-test" / "deeper")
        self.assertFalse((memory / "caucus-bench-test").exists())


if __name__ == "__main__":
    skips.main()
