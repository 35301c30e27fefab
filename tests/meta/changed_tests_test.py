"""`scripts/check --since` selects the tests that belong to a change, and names the files that have none."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
import changed_tests  # noqa: E402

COMMANDS = changed_tests.fast_tests(Path(os.environ["CAUCUS_BUILD_DIR"]))


def select(*files):
    return changed_tests.select([Path(x) for x in files], COMMANDS)


class ChangedTestsTest(unittest.TestCase):
    def test_deleted_moved_and_untracked_files_count_as_changed(self):
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run("""git init --quiet && for x in kept deleted moved; do echo $x >$x; done && git add . &&
                              git -c user.name=test -c user.email=test@localhost commit --quiet --message=first &&
                              rm deleted && git mv moved renamed && touch untracked""", shell=True, cwd=folder,
                           check=True)
            self.assertEqual(sorted(map(str, changed_tests.changed_files("HEAD", Path(folder)))),
                             ["deleted", "moved", "renamed", "untracked"])

    def test_a_source_selects_the_tests_of_its_folder(self):
        for file, suite in {"raft/new.cpp": "raft", "actors/cluster/rules/new.cpp": "cluster",
                            "actors/storage/new.hpp": "actors", "actors/records/new.cpp": "named",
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
        programs = {(suite, Path(command[0]).name) for name, command in COMMANDS.items()
                    if (suite := name.split(": ")[0]) in suites}
        self.assertIn(("sim", "caucus-sim"), programs)
        for suite, program in programs:
            self.assertIn(program, changed_tests.targets_of(suite))

    def test_a_python_test_selects_the_fast_tests_that_run_it(self):
        for file, names in {"tests/e2e/health_test.py": {"e2e: health"},
                            "tests/e2e/gateway_test.py": {"e2e: gateway_calls", "e2e: gateway_subscriptions"},
                            "tests/e2e/wipe_rounds.py": {"e2e: wipe_rounds"},
                            "tests/manual/site_test.py": {"manual: site"}}.items():
            self.assertEqual(select(file).whole_build_tests, names, file)

    def test_a_page_selects_its_commands_and_the_checks_of_the_text(self):
        self.assertIn("manual: text", COMMANDS)
        self.assertEqual(select("README.md").whole_build_tests, {"manual: README.md", "manual: text"})
        self.assertEqual(select("docs/architecture.md").whole_build_tests, {"manual: text"})

    def test_a_file_without_fast_tests_is_named(self):
        for file in "debian/rules", "tests/e2e/patroni_test.py", "tests/unit/deleted_suite/old_test.cpp":
            self.assertEqual(select(file).untested, [Path(file)])


if __name__ == "__main__":
    unittest.main()
