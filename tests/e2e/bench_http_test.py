#!/usr/bin/env python3
"""All parts of scripts/bench http, briefly and without Restate. No figure is judged."""
import re
import shutil
import subprocess
import sys

from e2e import BUILD, ROOT, ProcessTest, skips


class BenchHttp(ProcessTest):
    def test_each_part_prints_its_result_and_leaves_no_data(self):
        for program in ("wrk", "node"):
            if not shutil.which(program):
                self.skipTest(f"there is no {program}")
        done = subprocess.run([sys.executable, ROOT / "scripts/bench_http.py", "--programs", BUILD / "bin", "--data",
                               self.directory, "--rounds", "1", "--seconds", "2", "--warm-up", "0", "--connections",
                               "8", "--subscriptions", "300"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(len(re.findall(r"(?m)^ratio of .*: \d+\.\d\d ", done.stdout)), 4, done.stdout)
        self.assertRegex(done.stdout, r"(?m)^Caucus, 8 callers +[1-9]")
        self.assertIn("resident KiB for each subscription", done.stdout)
        self.assertEqual(list(self.directory.iterdir()), [])

    def test_postgres_is_measured_with_each_number_of_callers(self):
        if not shutil.which("wrk") or not shutil.which("pg_ctlcluster"):
            self.skipTest("there is no wrk or no PostgreSQL")
        self.directory.chmod(0o755)
        done = subprocess.run([sys.executable, ROOT / "scripts/bench_http.py", "--postgres", "--programs",
                               BUILD / "bin", "--data", self.directory, "--rounds", "1", "--seconds", "2"],
                              capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(len(re.findall(r"(?m)^ratio of .*PostgreSQL.*: \d+\.\d\d ", done.stdout)), 8, done.stdout)
        self.assertEqual(list(self.directory.iterdir()), [])


if __name__ == "__main__":
    skips.main(verbosity=2)
