#!/usr/bin/env python3
"""What nodes tell Prometheus over TLS: its own tool accepts it, and all that the alerts look at is there."""
import re
import shutil
import ssl
import subprocess
import unittest

from e2e import BUILD, ROOT, ProcessTest, free_ports, skips, wait_until
from examples_test import Example
from web import fetch, fetch_text

PROMTOOL = shutil.which("promtool")


def samples(text: str) -> dict[str, float]:
    """Series with their labels -> value."""
    return {series: float(value) for series, value in
            (line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#"))}


def promtool(*arguments: str, given: str = "") -> str:
    """What it finds fault with."""
    done = subprocess.run([str(PROMTOOL), *arguments], input=given, capture_output=True, text=True, timeout=60,
                          check=False)
    return done.stdout + done.stderr if done.returncode else ""


@unittest.skipUnless(PROMTOOL, "promtool is missing: install the package prometheus")
class Rules(unittest.TestCase):
    def test_each_alert_fires_when_it_should(self) -> None:
        self.assertEqual(promtool("check", "rules", str(ROOT / "docs/alerts.yml")), "")
        self.assertEqual(promtool("test", "rules", str(ROOT / "tests/alerts_test.yml")), "")
        tested = (ROOT / "tests/alerts_test.yml").read_text()
        for alert in re.findall(r"alert: (\w+)", (ROOT / "docs/alerts.yml").read_text()):
            self.assertIn(alert, tested)


class Metrics(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        for words in (["ca"], ["node", "127.0.0.1"], ["client", "prometheus"]):
            subprocess.run([str(BUILD / "bin/caucus"), "cert", *words], cwd=self.directory, check=True,
                           stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        self.tls = ssl.create_default_context(cafile=str(self.directory / "ca.pem"))
        self.tls.load_cert_chain(self.directory / "client-prometheus.pem", self.directory / "client-prometheus-key.pem")
        self.ports = free_ports(3)
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(self.ports))
        files = {"cert": "node-127.0.0.1.pem", "key": "node-127.0.0.1-key.pem", "ca": "ca.pem"}
        options = [f"--tls-{name}={self.directory / file}" for name, file in files.items()]
        self.nodes = [Example("web_counter", i, members, self.directory, *options) for i in (1, 2, 3)]
        self.addCleanup(lambda: [x.kill() for x in self.nodes])

    def ask(self, path: str, body: str | None = None, node: int = 0) -> tuple[int, str]:
        """Status and text; status 0 if nobody answers."""
        return fetch_text(self.ports[node], path, body, self.tls)

    def wait_for(self, series: str, value: float) -> dict[str, float]:
        def look() -> dict[str, float] | None:
            now = samples(self.ask("/metrics")[1])
            return now if now.get(series) == value else None
        return wait_until(f"{series} {value}", look, 30)

    def check_text(self) -> str:
        status, text = self.ask("/metrics")
        self.assertEqual(status, 200)
        if PROMTOOL:
            self.assertEqual(promtool("check", "metrics", given=text), "")
        return text

    def test_values_follow_what_happens(self) -> None:
        for node in range(3):
            wait_until("a node that is ready", lambda x=node: self.ask("/readyz", node=x) == (200, "ok"), 30)
        for i in range(30):
            self.assertEqual(self.ask("/count", "1"), (200, f"{i + 1}\n"))
        for peer in (2, 3):
            self.wait_for(f'caucus_peer_connected{{peer="{peer}"}}', 1)
        now = samples(self.check_text())
        for series, least in {
                'caucus_commands_total{outcome="committed"}': 30, "caucus_command_duration_seconds_count": 30,
                "caucus_command_duration_seconds_sum": 1e-5, "caucus_apply_duration_seconds_count": 1,
                "caucus_log_sync_duration_seconds_count": 1, "caucus_log_sync_duration_seconds_sum": 1e-6,
                'caucus_group_executed_total{group="counter"}': 30,
                'caucus_peer_round_trip_seconds{peer="3"}': 1e-6, "caucus_log_file_bytes": 1e6,
                "caucus_disk_free_bytes": 1, "process_resident_memory_bytes": 1e6, "process_open_fds": 10}.items():
            self.assertGreaterEqual(now.get(series, 0), least, series)
        self.assertGreater(now["caucus_disk_size_bytes"], now["caucus_disk_free_bytes"])
        self.assertGreater(now["caucus_certificate_expiry_timestamp_seconds"],
                           now["caucus_start_time_seconds"] + 700 * 86400)
        self.assertEqual((now["caucus_groups_open"], now["caucus_node_ready"]), (1, 1))

        self.assertEqual(now["caucus_leader_changes_total"], 0)  # The first one that a node hears of is no change.
        status, told = fetch(self.ports[0], "/v1/groups/counter/step-down", "{}", {"Content-Type": "application/json"},
                             self.tls)
        self.assertEqual(status, 200, told)
        wait_until("a change of the leader",
                   lambda: samples(self.ask("/metrics")[1])["caucus_leader_changes_total"] > 0, 30)

        self.nodes[2].kill()
        self.wait_for('caucus_peer_connected{peer="3"}', 0)
        self.nodes[1].kill()
        now = self.wait_for("caucus_node_ready", 0)
        self.assertEqual(now['caucus_peer_connected{peer="2"}'], 0)
        self.assertEqual(now['caucus_groups_unready{lack="leader"}'] + now['caucus_groups_unready{lack="majority"}'], 1)
        self.assertTrue(any(x.startswith('caucus_group_unready{group="counter"') for x in now))
        self.check_text()

    def test_alerts_and_the_manual_name_what_there_is(self) -> None:
        wait_until("a node that is ready", lambda: self.ask("/readyz") == (200, "ok"), 30)
        self.wait_for("caucus_disk_has_room", 1)
        told = set(re.findall(r"^# TYPE (\w+)", self.check_text(), re.M))
        rules = re.findall(r"expr: (.*?)\n +(?:for|labels):", (ROOT / "docs/alerts.yml").read_text(), re.S)
        used = {re.sub("_bucket$", "", x) for rule in rules for x in re.findall(r"\b(?:caucus|process)_\w+", rule)}
        self.assertGreater(len(used), 15)
        self.assertLessEqual(used, told)
        explained = set(re.findall(r"^\| `(\w+)", (ROOT / "docs/reference/metrics.md").read_text(), re.M))
        self.assertEqual(explained, told)


if __name__ == "__main__":
    skips.main(verbosity=2)
