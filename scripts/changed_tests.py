#!/usr/bin/env python3
"""Builds and runs the tests for what has changed since a commit, with assertions and then with the sanitizers.

A source file selects the test program of its folder, and each one whose tests include the file's header. A test in
tests/e2e or tests/meta selects itself, and a page selects the tests of the manual. Other changes are listed.

usage: changed_tests.py COMMIT
"""
from __future__ import annotations

import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
UNIT_TESTS = ROOT / "tests" / "unit"
# Where the folder of tests/unit has another name than the source's folder.
SUITE_OF_FOLDER = {"actors/json": "gateway", "actors/message_state": "named", "actors/shards": "named",
                   "actors/tables": "named", "apps/serving": "counter", "include": "actors"}
# The programs that a suite runs besides its test program.
PROGRAMS_OF_SUITE = {"bench": ["caucus-bench-core", "caucus-bench-links"], "sim": ["caucus-sim"]}


@dataclass
class Selection:
    suites: set[str] = field(default_factory=set)  # Folders of tests/unit.
    patterns: set[str] = field(default_factory=set)  # For the names of tests that need the whole build.
    untested: list[Path] = field(default_factory=list)


def changed_files(commit: str) -> list[Path]:
    commands = (["diff", "--name-only", "--diff-filter=d", "-z", commit, "--"],
                ["ls-files", "--others", "--exclude-standard", "-z"])
    names = "".join(subprocess.run(["git", *x], cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout
                    for x in commands)
    return [Path(name) for name in names.split("\0") if name]


def suite_of_folder(file: Path) -> set[str]:
    if file.parts[:2] == ("tests", "unit"):
        return {file.parts[2]}
    for folder in (file.parts[:2], file.parts[:1]):
        name = SUITE_OF_FOLDER.get("/".join(folder), folder[-1])
        if (UNIT_TESTS / name).is_dir():
            return {name}
    return set()


def select(files: list[Path]) -> Selection:
    selection = Selection()
    tests = [(x.relative_to(UNIT_TESTS).parts[0], x.read_text()) for x in UNIT_TESTS.rglob("*.?pp")]
    for file in files:
        header = file.with_suffix(".hpp").as_posix().removeprefix("include/")
        if file.suffix in (".cpp", ".hpp") and (
                suites := suite_of_folder(file) | {suite for suite, text in tests if header in text}):
            selection.suites |= suites
        elif file.parent.as_posix() in ("tests/e2e", "tests/meta") and file.name.endswith("_test.py"):
            selection.patterns.add(f"^{file.parent.name}: {file.name.removesuffix('_test.py')}( |$)")
        elif file.suffix == ".md":
            selection.patterns.add(f"^manual: (links|.*{file.stem})")
        else:
            selection.untested.append(file)
    return selection


def targets_of(suite: str) -> list[str]:
    return [f"test_{suite}", *PROGRAMS_OF_SUITE.get(suite, [])]


def run_tests(preset: str, targets: list[str], patterns: list[str]) -> bool:
    """Without targets, it builds everything."""
    commands = (["scripts/build", preset, *targets],
                ["ctest", "--test-dir", f"build/{preset}", "--parallel", str(os.cpu_count()), "--label-exclude", "slow",
                 "--timeout", "300", "--output-on-failure", "--no-tests=error", "--tests-regex", "|".join(patterns)])
    return all(subprocess.run(x, cwd=ROOT, stdin=subprocess.DEVNULL, check=False).returncode == 0 for x in commands)


def build_quietly(preset: str, targets: list[str]) -> None:
    """The result is ignored: `run_tests` builds again, and shows any errors then."""
    subprocess.run(["scripts/build", preset, *targets], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True,
                   check=False)


def main() -> int:
    selection = select(changed_files(sys.argv[1]))
    targets = [target for suite in sorted(selection.suites) for target in targets_of(suite)]
    patterns = [f"^{suite}: " for suite in sorted(selection.suites)]
    results = []
    with ThreadPoolExecutor() as background:
        if targets:  # A changed unit keeps only one core busy, and takes longest with the sanitizers.
            subprocess.run(["scripts/bootstrap", "--build-tests"], cwd=ROOT, check=True)  # Not twice at a time.
            background.submit(build_quietly, "asan", targets)
        if selection.patterns:
            results.append(run_tests("dev", [], [*patterns, *sorted(selection.patterns)]))
        elif targets:
            results.append(run_tests("dev", targets, patterns))
    if targets:
        results.append(run_tests("asan", targets, patterns))
    print("changed tests:", ", ".join([*targets, *sorted(selection.patterns)]) or "none")
    for file in selection.untested:
        print(f"changed tests: no test was selected for {file}")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
