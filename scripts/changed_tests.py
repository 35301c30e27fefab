#!/usr/bin/env python3
"""Builds and runs the tests for what has changed since a commit, with assertions and then with the sanitizers.

A source file selects the test program of its folder, and each one whose tests include the file's header. A Python
test or a page selects the fast tests that run it, and a page also the checks of the manual's text. Other changes are
listed.

usage: changed_tests.py COMMIT
"""
from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

ROOT = Path(__file__).resolve().parents[1]
UNIT_TESTS = ROOT / "tests" / "unit"
# Where the folder of tests/unit has another name than the source's folder.
SUITE_OF_FOLDER = {"actors/json": "gateway", "actors/call": "named", "actors/messaging": "named",
                   "actors/modules": "named", "actors/shards": "named", "actors/records": "named",
                   "apps/serving": "counter", "include": "actors"}
# The programs that a suite runs besides its test program.
PROGRAMS_OF_SUITE = {"bench": ["caucus-bench-core"], "sim": ["caucus-sim"]}


@dataclass
class Selection:
    suites: set[str] = field(default_factory=set)  # Folders of tests/unit.
    whole_build_tests: set[str] = field(default_factory=set)  # The names of tests that may run any program.
    untested: list[Path] = field(default_factory=list)


def changed_files(commit: str, root: Path = ROOT) -> list[Path]:
    """Includes deleted files, and both paths of a moved file."""
    commands = (["diff", "--name-only", "--no-renames", "-z", commit, "--"],
                ["ls-files", "--others", "--exclude-standard", "-z"])
    names = "".join(subprocess.run(["git", *x], cwd=root, stdout=subprocess.PIPE, text=True, check=True).stdout
                    for x in commands)
    return [Path(name) for name in names.split("\0") if name]


def suite_of_folder(file: Path) -> set[str]:
    if file.parts[:2] == ("tests", "unit"):
        return {file.parts[2]} if (UNIT_TESTS / file.parts[2]).is_dir() else set()
    for folder in (file.parts[:2], file.parts[:1]):
        name = SUITE_OF_FOLDER.get("/".join(folder), folder[-1])
        if (UNIT_TESTS / name).is_dir():
            return {name}
    return set()


def fast_tests(tree: Path) -> dict[str, list[str]]:
    """Maps each test's name to its command, which is empty if the program isn't built."""
    with tempfile.TemporaryDirectory() as folder:  # In the tree itself, ctest would replace the log of its last run.
        Path(folder, "CTestTestfile.cmake").write_text(f'subdirs("{tree.resolve()}")')
        listing = subprocess.run(["ctest", "--show-only=json-v1", "--label-exclude", "slow"], cwd=folder, check=True,
                                 capture_output=True)
    return {test["name"]: test.get("command", []) for test in json.loads(listing.stdout)["tests"]}


def tests_that_run(file: Path, commands: dict[str, list[str]]) -> set[str]:
    names = {name for name, command in commands.items() if str(ROOT / file) in command or str(file) in command}
    return names | {"manual: text"} if file.suffix == ".md" else names


def select(files: list[Path], commands: dict[str, list[str]]) -> Selection:
    selection = Selection()
    tests = [(x.relative_to(UNIT_TESTS).parts[0], x.read_text()) for x in UNIT_TESTS.rglob("*.?pp")]
    for file in files:
        header = file.with_suffix(".hpp").as_posix().removeprefix("include/")
        if file.suffix in (".cpp", ".hpp") and (
                suites := suite_of_folder(file) | {suite for suite, text in tests if header in text}):
            selection.suites |= suites
        elif names := tests_that_run(file, commands):
            selection.whole_build_tests |= names
        else:
            selection.untested.append(file)
    return selection


def targets_of(suite: str) -> list[str]:
    return [f"test_{suite}", *PROGRAMS_OF_SUITE.get(suite, [])]


def succeeds(command: list[str], output: IO[str] | None = None) -> bool:
    return subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                          check=False).returncode == 0


def build(preset: str, targets: list[str], output: IO[str] | None = None) -> bool:
    """Without targets, it builds everything."""
    return succeeds(["scripts/build", preset, *targets], output)


def run_tests(preset: str, patterns: list[str]) -> bool:
    return succeeds(["ctest", "--test-dir", f"build/{preset}", "--parallel", str(os.cpu_count()), "--label-exclude",
                     "slow", "--timeout", "300", "--output-on-failure", "--no-tests=error", "--tests-regex",
                     "|".join(patterns)])


def main() -> int:
    # This target only configures the tree, so that ctest lists new tests. It also installs the packages, which the two
    # builds below couldn't do at the same time.
    if not build("dev", ["build.ninja"]):
        return 1
    selection = select(changed_files(sys.argv[1]), fast_tests(ROOT / "build" / "dev"))
    targets = [target for suite in sorted(selection.suites) for target in targets_of(suite)]
    patterns = [f"^{suite}: " for suite in sorted(selection.suites)]
    whole_build_tests = sorted(selection.whole_build_tests)
    print("changed tests: selected", ", ".join([*targets, *whole_build_tests]) or "none", flush=True)
    if whole_build_tests and not succeeds(["scripts/bootstrap", "--test"]):
        return 1
    has_passed = {}
    with tempfile.TemporaryFile("w+", errors="replace") as asan_output, ThreadPoolExecutor() as background:
        # A changed unit keeps only one core busy, and takes longest with the sanitizers.
        asan_build = background.submit(build, "asan", targets, asan_output) if targets else None
        if targets or whole_build_tests:
            dev_patterns = patterns + [f"^{re.escape(name)}$" for name in whole_build_tests]
            has_passed["dev"] = build("dev", [] if whole_build_tests else targets) and run_tests("dev", dev_patterns)
        if asan_build:
            print("changed tests: waiting for the build with sanitizers", flush=True)
            is_built = asan_build.result()
            asan_output.seek(0)
            print(asan_output.read(), end="", flush=True)
            has_passed["asan"] = is_built and run_tests("asan", patterns)
    for preset, is_ok in has_passed.items():
        print(f"changed tests: {preset}: {'ok' if is_ok else 'FAILED'}")
    for file in selection.untested:
        print(f"changed tests: no test was selected for {file}")
    return 0 if all(has_passed.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
