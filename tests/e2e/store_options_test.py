#!/usr/bin/env python3
"""caucus-kv with the command line of another store, whose paths lead into a volume."""
import json
import shutil
import subprocess

from e2e import ProcessTest, free_ports, skips, wait_until
from store_cluster import ask
from store_test import PROGRAM

PATHS = ["--log-entry-path=../volume/log", "--raft-state-path", "../volume/state/state.json"]


class Paths(ProcessTest):
    def setUp(self):
        super().setUp()
        peer, self.client = (f"127.0.0.1:{port}" for port in free_ports(2))
        nodes = json.dumps([{"node_id": "a", "rpc_url": peer, "api_url": self.client}])
        (self.directory / "nodes.json").write_text(nodes, encoding="utf-16")
        self.container = self.directory / "container"
        self.container.mkdir()

    def run_node(self, options, method, body=None):
        """The body of the answer to one request, and what the node has warned of."""
        with subprocess.Popen([PROGRAM, "serve", "--id=a", "--cluster-config-path=../nodes.json", *options],
                              cwd=self.container, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as node:
            try:
                self.assertIn("node ", node.stdout.readline())
                answer = wait_until("an answer", lambda: (
                    x := ask(self.client, method, "/v1/data/a?raw", body)).status != 503 and x, 60)
            finally:
                node.terminate()
            warnings = [x for x in node.communicate()[1].splitlines() if x.startswith("caucus-kv: ")]
        return answer.body, "\n".join(warnings)

    def test_the_data_go_where_the_paths_lead(self):
        _, warnings = self.run_node([*PATHS, "--join-mode=cluster-file", "--heartbeat=200", "--api-timeout=9000",
                                     "--rpc-timeout=1000"], "PUT", b"1")
        self.assertEqual(warnings, "caucus-kv: all data are kept in one directory, ../volume/log/caucus-kv-a; the "
                         "other paths stay unused\ncaucus-kv: --rpc-timeout=1000 means nothing here and is ignored")
        self.assertEqual(list(self.container.iterdir()), [])
        self.assertEqual(self.run_node(PATHS, "GET")[0], b"1")

    def test_data_in_the_working_directory_stay_in_use_until_they_are_moved(self):
        self.run_node([], "PUT", b"1")
        value, warnings = self.run_node(PATHS, "GET")
        self.assertEqual(value, b"1")
        self.assertIn("move that directory to ../volume/log/caucus-kv-a", warnings)
        shutil.move(self.container / "caucus-kv-a", self.directory / "volume/log/caucus-kv-a")
        self.assertEqual(self.run_node(PATHS, "GET")[0], b"1")


if __name__ == "__main__":
    skips.main(verbosity=2)
