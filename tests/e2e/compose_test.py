#!/usr/bin/env python3
"""deploy/compose.yaml: the Compose tool accepts it, and the commands of its services make a cluster."""
import subprocess

import yaml

import containers
from e2e import ROOT, ProcessTest, skips, wait_until
from store_cluster import ask

FILE = ROOT / "deploy" / "compose.yaml"


def compose_config(file):
    return subprocess.run(["docker-compose", "--project-name", "test", "--file", file, "config"], capture_output=True,
                          text=True, check=False)


class Compose(ProcessTest):
    def test_the_tool_refuses_a_mistyped_field(self):
        wrong = self.directory / "compose.yaml"
        wrong.write_text(FILE.read_text().replace("read_only", "readonly"))
        self.assertIn("readonly", compose_config(wrong).stderr)

    def test_the_services_make_a_cluster(self):
        resolved = compose_config(FILE)
        self.assertEqual(resolved.returncode, 0, resolved.stderr)
        services = yaml.safe_load(resolved.stdout)["services"]
        self.assertEqual(len(services), 3)
        if not containers.is_available():
            self.skipTest("needs namespaces")
        nodes = containers.Network(self, [[x] for x in services]).containers
        for node in nodes:
            command = services[node.name]["command"]  # Compose 1 leaves a text as it is.
            node.start(command.split() if isinstance(command, str) else command)
        wait_until("the nodes to start", lambda: all(x.status_of("/livez") == 200 for x in nodes), 60)
        self.assertEqual(nodes[0].execute(["caucus", "init", "--nodes", "localhost:7101"]).wait(), 0)
        wait_until("the nodes to be ready", lambda: all(x.status_of("/readyz") == 200 for x in nodes), 60)
        wait_until("a put", lambda: ask(nodes[0].http, "PUT", "/v1/data/a", b"1").status == 200, 60)
        nodes[0].kill()
        wait_until("the value", lambda: ask(nodes[1].http, "GET", "/v1/data/a?raw").body == b"1", 60)


if __name__ == "__main__":
    skips.main(verbosity=2)
