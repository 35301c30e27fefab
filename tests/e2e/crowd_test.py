#!/usr/bin/env python3
"""Thousands of connections to a node's port that do it no good: it needs little memory for them, keeps its links to the
other members, and goes on to serve.

usage: crowd_test.py [--connections 2000] [--seconds 5] [--each] [--kinds KIND,...] [--tls]
                     [--rss-max-mib 64] [--percentile 99]
  --seconds   how long they stay beyond the commands that are measured
  --each      one kind of connection after the other, instead of all together
  --kinds     these alone, see crowd.py
  --tls       the nodes encrypt their connections
  --percentile  of the commands' times that is compared; on a busy machine the slowest ones tell nothing
"""
import json
import resource
import subprocess
import sys
import time
from pathlib import Path

from crowd import KINDS
from e2e import BUILD, ProcessTest, skips, wait_until
from limits_test import rss_mib

CONNECTIONS = 2000
SECONDS = 5
RSS_MAX_MIB = 64.0
IS_EACH = False
HAS_TLS = False
CHOSEN = ",".join(KINDS)
COMMANDS = 500
PERCENTILE = 99
# What a busy machine adds to a slow command, whoever is connected.
NOISE_MS = 20.0


class Crowd:
    """crowd.py as a process of its own, so that its work doesn't count for the commands' time."""

    def __init__(self, ports, kinds, connections):
        self.process = subprocess.Popen(
            [sys.executable, Path(__file__).with_name("crowd.py"), "--connections", str(connections), "--kind",
             ",".join(kinds), *map(str, ports)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.communicate()

    def report(self):
        line = self.process.stdout.readline()
        if not line:
            raise RuntimeError(f"the crowd ended with status {self.process.wait()}")
        return json.loads(line)


class CrowdTest(ProcessTest):
    usual_mib = most_mib = 0.0

    def setUp(self):
        super().setUp()
        files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        if files_max < CONNECTIONS + 1000:
            self.skipTest(f"a process may open {files_max} files here, fewer than {CONNECTIONS + 1000}")
        resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))  # The nodes', too.

    def certified(self):
        for words in (["ca"], ["node", "127.0.0.1"]):
            subprocess.run([BUILD / "bin" / "caucus", "cert", *words, "--force"], cwd=self.directory, check=True,
                           timeout=60, stdout=subprocess.DEVNULL)
        return ["--tls-cert", str(self.directory / "node-127.0.0.1.pem"), "--tls-key",
                str(self.directory / "node-127.0.0.1-key.pem"), "--tls-ca", str(self.directory / "ca.pem")]

    def start(self):
        """New nodes: memory that was used once stays the old ones'."""
        self.nodes = self.cluster(options=self.certified() if HAS_TLS else [])
        self.nodes.start()
        self.leader = self.nodes.leader()
        self.shell = self.nodes.shell(self.leader.client)
        self.note_usual_memory()
        self.slow_ms()  # Warms everything up.
        self.note_usual_memory()

    def slow_ms(self):
        times = []
        for i in range(COMMANDS):
            begin = time.perf_counter()
            self.assertRegex(self.shell.ask("add 1"), "^ok ")
            times.append((time.perf_counter() - begin) * 1000)
            if i % 20 == 0:
                self.check_memory()
        return sorted(times)[COMMANDS * PERCENTILE // 100]

    def note_usual_memory(self):
        self.usual_mib = self.most_mib = rss_mib(self.leader.process)

    def check_memory(self):
        """At once: the machine's own memory is at stake."""
        self.most_mib = max(self.most_mib, rss_mib(self.leader.process))
        if self.most_mib - self.usual_mib > RSS_MAX_MIB:
            self.fail(f"the node's memory grew from {self.usual_mib:.0f} to {self.most_mib:.0f} MiB")

    def lost_links(self):
        """Of members: 0 is who hasn't said that it is one."""
        return {(node.id, number, line) for node in self.nodes.nodes
                for number, line in enumerate(node.log.read_text(errors="replace").splitlines())
                if "event=peer_down" in line and "peer=0 " not in line}

    def withstand(self, kinds):
        """Nothing of value suffers from a crowd at the leader's port."""
        port = int(dict(x.split("=") for x in self.nodes.member_list)[str(self.leader.id)].rpartition(":")[2])
        quiet = self.slow_ms()
        lost_before = self.lost_links()  # While the nodes started.
        leader = self.nodes.leader()
        with Crowd([port], kinds, CONNECTIONS) as crowd:
            wait_until("all to have connected", lambda: crowd.report()["is_complete"], 60)
            busy = self.slow_ms()
            end = time.monotonic() + SECONDS
            while (told := crowd.report())["at"] < end:
                self.check_memory()
        print(f"{' '.join(kinds)}: p{PERCENTILE} {quiet:.1f} ms, then {busy:.1f} ms; memory {self.usual_mib:.0f} MiB, "
              f"then {self.most_mib:.0f} MiB; {told['open']} open, {told['ended']} ended", flush=True)
        self.assertEqual(self.lost_links() - lost_before, set())
        self.assertEqual(self.nodes.leader().id, leader.id, "the leader has changed")
        self.check_speed(busy, 2 * quiet + NOISE_MS)

    def test_a_crowd_does_no_harm(self):
        for kinds in ([x] for x in CHOSEN.split(",")) if IS_EACH else [CHOSEN.split(",")]:
            with self.subTest(" ".join(kinds)):
                self.start()
                try:
                    self.withstand(kinds)
                    self.withstand(kinds)  # A second crowd must fit into the memory that the first has left.
                finally:
                    self.nodes.end()


def option(name, standard):
    if name not in sys.argv:
        return standard
    at = sys.argv.index(name)
    value = sys.argv[at + 1]
    del sys.argv[at:at + 2]
    return type(standard)(value)


def flag(name):
    is_there = name in sys.argv
    if is_there:
        sys.argv.remove(name)
    return is_there


if __name__ == "__main__":
    CONNECTIONS = option("--connections", CONNECTIONS)
    SECONDS = option("--seconds", SECONDS)
    CHOSEN = option("--kinds", CHOSEN)
    RSS_MAX_MIB = option("--rss-max-mib", RSS_MAX_MIB)
    PERCENTILE = option("--percentile", PERCENTILE)
    IS_EACH = flag("--each")
    HAS_TLS = flag("--tls")
    skips.main()
