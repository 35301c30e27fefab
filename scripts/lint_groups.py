#!/usr/bin/env python3
"""Runs clang-tidy over several files at once: most of its time goes into headers, which neighbours share.

Neighbouring sources become one source, which includes the headers to check; findings in other headers are left out.
A group that doesn't compile as one is halved. A file with a finding is checked alone, and what is found then counts.
A group that has passed isn't checked again until something changes that it reads (lint_memory.py).

usage: lint_groups.py TREE FILE...     TREE: a build tree with compile_commands.json, where each file is compiled alone
"""
from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from itertools import groupby
from pathlib import Path

import lint_memory

FILES_MAX = 40
ROOT = Path(__file__).resolve().parents[1]


def flags_by_file(tree: Path) -> dict[Path, str]:
    """How each source is compiled, without its own name."""
    found = {}
    for entry in json.loads((tree / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        found[Path(entry["file"]).relative_to(ROOT)] = shlex.join(words[:words.index("-o")])
    return found


def flags_of(file: Path, known: dict[Path, str]) -> str:
    """A header is compiled like the sources nearest to it."""
    def nearness(other: Path) -> int:
        return len(os.path.commonpath([file.parent / "x", other]))
    return known.get(file) or known[max(known, key=nearness)]


def options_for(file: Path) -> list[str]:
    """The static analyzer gets a small budget for each function. What it could find in a test fails there anyway."""
    budget = [f"--extra-arg={word}" for word in ("-Xclang", "-analyzer-config", "-Xclang", "max-nodes=25000")]
    return ["--quiet", "--warnings-as-errors=*", *(["--checks=-clang-analyzer-*"] if "tests" in file.parts else budget)]


def parts_of(files: list[Path]) -> dict[Path, str]:
    """clang-tidy analyses what functions do only in the source itself, so that one has the text of the others."""
    headers = {file: f'#include "{ROOT / file}"\n' for file in files if file.suffix == ".hpp"}
    return headers | {file: (ROOT / file).read_text() for file in files if file not in headers}


def check(tree: Path, files: list[Path], number: int, flags: str) -> bool:
    source = tree / "groups" / str(number) / "all.cpp"
    source.parent.mkdir(parents=True, exist_ok=True)
    source.write_text("".join(parts_of(files).values()))
    options = [*shlex.split(flags), *sorted({f"-I{ROOT / file.parent}" for file in files})]
    key = lint_memory.key_of(source, options[1:], [*map(str, files), *options_for(files[0])], ROOT)
    return lint_memory.passes(key, lambda: check_together(tree, files, number, flags, [*options, "-c", str(source)]))


def check_together(tree: Path, files: list[Path], number: int, flags: str, command: list[str]) -> bool:
    source = Path(command[-1])
    if subprocess.run(["clang++", "-fsyntax-only", "-w", "-Wfatal-errors", *command[1:]], cwd=tree,
                      capture_output=True, check=False).returncode != 0:
        if len(files) == 1:
            return check_alone(tree, files[0])
        return all([check(tree, half, number, flags) for half in (files[:len(files) // 2], files[len(files) // 2:])])
    (source.parent / "compile_commands.json").write_text(json.dumps(
        [{"directory": str(tree), "arguments": command, "file": str(source)}]))
    lines = json.dumps([{"name": str(source)}] + [{"name": f"/{file}"} for file in files if file.suffix == ".hpp"])
    together = subprocess.run(
        ["clang-tidy", "-p", source.parent, *options_for(files[0]), "--header-filter=.*", f"--line-filter={lines}",
         source], capture_output=True, text=True, check=False)
    return together.returncode == 0 or all(
        [check_alone(tree, x) for x in suspects(together.stdout, source, parts_of(files))])


def suspects(findings: str, source: Path, parts: dict[Path, str]) -> list[Path]:
    """The files that the findings and their notes point at; all, if they point at none."""
    by_line = [file for file, text in parts.items() for _ in range(text.count("\n"))]
    named = {by_line[int(line) - 1] for line in re.findall(rf"{re.escape(str(source))}:(\d+):", findings)}
    return [file for file in parts if file in named or f"/{file}:" in findings] or list(parts)


def check_alone(tree: Path, file: Path) -> bool:
    told = subprocess.run(["clang-tidy", "-p", tree, *options_for(file), "--header-filter=^$", file],
                          capture_output=True, text=True, check=False)
    if told.returncode != 0:
        print(told.stdout + told.stderr, flush=True)
    return told.returncode == 0


def main() -> int:
    tree = Path(sys.argv[1]).resolve()
    lint_memory.forget_old()
    known = flags_by_file(tree)
    kinds = {file: ("tests" in file.parts, flags_of(file, known)) for file in map(Path, sys.argv[2:])}
    groups = []
    for (_, flags), same in groupby(sorted(kinds, key=lambda x: (kinds[x], x)), key=lambda x: kinds[x]):
        members = list(same)
        groups += [(members[i:i + FILES_MAX], flags) for i in range(0, len(members), FILES_MAX)]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda x: check(tree, x[1][0], x[0], x[1][1]), enumerate(groups)))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
