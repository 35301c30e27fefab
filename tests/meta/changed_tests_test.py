"""`scripts/check --since` selects the tests that belong to a change, and names the files that have none."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
import changed_tests  # noqa: E402


def select(*files):
    return changed_tests.select([Path(x) for x in files])


def fast_tests():
    with tempfile.TemporaryDirectory() as folder:  # In the build folder, ctest would replace the log of this run.
        Path(folder, "CTestTestfile.cmake").write_text(f'subdirs("{Path(os.environ["CAUCUS_BUILD_DIR"]).resolve()}")')
        listing = subprocess.run(["ctest", "--show-only=json-v1", "--label-exclude", "slow"], cwd=folder, check=True,
                                 capture_output=True)
    return json.loads(listing.stdout)["tests"]


class ChangedTestsTest(unittest.TestCase):
    def test_a_source_selects_the_tests_of_its_folder(self):
        for file, suite in {"raft/new.cpp": "raft", "actors/cluster/rules/new.cpp": "cluster",
                            "actors/storage/new.hpp": "actors", "actors/tables/new.cpp": "named",
                            "apps/kv/store/new.cpp": "kv", "tests/unit/gateway/new_test.cpp": "gateway"}.items():
            self.assertEqual(select(file).suites, {suite}, file)

    def test_a_source_selects_the_tests_that_include_its_header(self):
        self.assertLessEqual({"base", "persistence"}, select("base/rng.hpp").suites)

    def test_each_named_suite_exists(self):
        for folder, suite in changed_tests.SUITE_OF_FOLDER.items():
            self.assertTrue((changed_tests.ROOT / folder).is_dir(), folder)
            self.assertTrue((changed_tests.UNIT_TESTS / suite).is_dir(), suite)

    def test_each_program_that_a_suite_runs_is_built_first(self):
        suites = {x.name for x in changed_tests.UNIT_TESTS.iterdir()}
        programs = {(suite, Path(test["command"][0]).name) for test in fast_tests()
                    if (suite := test["name"].split(": ")[0]) in suites}
        self.assertIn(("sim", "caucus-sim"), programs)
        for suite, program in programs:
            self.assertIn(program, changed_tests.targets_of(suite))

    def test_a_test_of_processes_selects_itself(self):
        self.assertEqual(select("tests/e2e/health_test.py").patterns, {"^e2e: health( |$)"})

    def test_a_file_without_tests_is_named(self):
        self.assertEqual(select("debian/rules").untested, [Path("debian/rules")])


if __name__ == "__main__":
    unittest.main()
