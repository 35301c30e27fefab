"""Clocks of processes that a test sets, by faked_clock.c."""
import os
import shutil
import struct
import subprocess
import unittest
from pathlib import Path


class FakedClock:
    """The clocks of all processes that are started with `prefix` in front of their command."""

    def __init__(self, directory):
        compiler = shutil.which(os.environ.get("CC", "cc"))
        if not compiler:
            raise unittest.SkipTest("there is no C compiler, which faked clocks need")
        library = directory / "faked_clock.so"
        subprocess.run([compiler, "-shared", "-fPIC", "-o", library, Path(__file__).with_name("faked_clock.c"), "-ldl"],
                       check=True)
        self._file = directory / "clock"
        self._file.touch()
        self.set()
        sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"
        self.prefix = ["env", f"LD_PRELOAD={library}", f"CLOCK={self._file}", f"ASAN_OPTIONS={sanitizer}"]

    def set(self, ahead_ms=0, slept_ms=0, skipped_ms=0):
        """`ahead_ms`: the wall clock's error. `slept_ms`: how much of the past time counts as a suspension.
        `skipped_ms`: time that passes at once for sessions and leases."""
        with open(self._file, "r+b") as file:  # The processes have mapped it, so it is never truncated.
            file.write(struct.pack("qqq", ahead_ms, slept_ms, skipped_ms))

    def attach(self, nodes):
        for node in nodes:
            node.prefix = self.prefix
        return self
