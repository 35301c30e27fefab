"""Clocks of processes that a test sets, by faked_clock.c."""
import struct

from preload import preload_prefix


class FakedClock:
    """The clocks of all processes that are started with `prefix` in front of their command."""

    def __init__(self, directory):
        self._file = directory / "clock"
        self._file.touch()
        self.set()
        self.prefix = [*preload_prefix("faked_clock.c", directory), f"CLOCK={self._file}"]

    def set(self, ahead_ms=0, slept_ms=0, skipped_ms=0):
        """`ahead_ms`: the wall clock's error. `slept_ms`: how much of the past time counts as a suspension.
        `skipped_ms`: time that passes at once for sessions and leases."""
        with open(self._file, "r+b") as file:  # The processes have mapped it, so it is never truncated.
            file.write(struct.pack("qqq", ahead_ms, slept_ms, skipped_ms))

    def attach(self, nodes):
        for node in nodes:
            node.prefix = self.prefix
        return self
