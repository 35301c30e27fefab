#!/usr/bin/env python3
"""caucus-kv with the command line of another store, or with addresses that have no host."""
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
                         "other paths stay unused\ncaucus-kv: --rpc-timeout means nothing here and is ignored")
        self.assertEqual(list(self.container.iterdir()), [])
        self.assertEqual(self.run_node(PATHS, "GET")[0], b"1")

    def test_data_in_the_working_directory_stay_in_use_until_they_are_moved(self):
        self.run_node([], "PUT", b"1")
        value, warnings = self.run_node(PATHS, "GET")
        self.assertEqual(value, b"1")
        self.assertIn("move that directory to ../volume/log/caucus-kv-a", warnings)
        shutil.move(self.container / "caucus-kv-a", self.directory / "volume/log/caucus-kv-a")
        self.assertEqual(self.run_node(PATHS, "GET")[0], b"1")


class WholeCommandLines(ProcessTest):
    def start(self, *options):
        node = subprocess.Popen([PROGRAM, *options], cwd=self.directory, stdout=subprocess.PIPE,
                                stderr=subprocess.DEVNULL, text=True)
        self.addCleanup(lambda: (node.kill(), node.communicate()))
        return node

    def assert_replicates(self, nodes, clients):
        for node in nodes:
            self.assertRegex(node.stdout.readline(), "^node ")
        for words, port, output in ((["put", "a", "1"], clients[0], ""), (["get", "a", "--raw"], clients[2], "1")):
            wait_until(words[0], lambda: (done := subprocess.run(
                [PROGRAM, *words, f"--nodes=:{port}"], capture_output=True, text=True)).returncode == 0
                and done.stdout.startswith(output), 60)

    def test_options_without_the_word_serve(self):
        peers, clients = free_ports(3), free_ports(3)
        (self.directory / "nodes.json").write_text(json.dumps(
            [{"node_id": f"node-{i}", "rpc_url": f"localhost:{peers[i]}", "api_url": f"localhost:{clients[i]}"}
             for i in range(3)]))
        self.assert_replicates([self.start(*(
            f"--id=node-{i} --api-port={clients[i]} --rpc-port={peers[i]} --log-entry-path={i}/entries "
            f"--log-metadata-path={i}/metadata --raft-state-path={i}/state --snapshot-path={i}/snapshots "
            "--join-mode=cluster-file --cluster-config-path=nodes.json --election-timeout=3000 --heartbeat=500 "
            "--rpc-timeout=1000 --api-timeout=2000 --api-fwd-timeout=1500 --max-conn-retry-attempts=3").split())
            for i in range(3)], clients)

    def test_members_without_hosts(self):
        peers, clients = free_ports(3), free_ports(3)
        members = ",".join(f"{i + 1}=:{port}" for i, port in enumerate(peers))
        self.assert_replicates([self.start(f"--id={i + 1}", f"--members={members}", f"--client=:{clients[i]}")
                                for i in range(3)], clients)

    def test_join_at_without_hosts(self):
        peers, clients = free_ports(3), free_ports(3)
        nodes = [self.start("--join-at", ",".join(f":{x}" for x in peers), "--listen", f":{peers[i]}",
                            "--client", f":{clients[i]}", "--data", str(i)) for i in range(3)]
        wait_until("init", lambda: subprocess.run([PROGRAM.parent / "caucus", "init", "--nodes", f":{peers[0]}"],
                                                  capture_output=True).returncode == 0, 60)
        self.assert_replicates(nodes, clients)

    def test_an_older_snapshot_file_is_a_backup(self):
        peer, client = free_ports(2)
        options = [f"--members=1=:{peer}", f"--client=:{client}", "--snapshots-kept=3"]
        node = self.start(*options, "--data=first")
        self.assertRegex(node.stdout.readline(), "^node ")
        for digit in b"1234":  # Small snapshots are no files.
            wait_until("a put", lambda: ask(f"127.0.0.1:{client}", "PUT", "/v1/data/a",
                                            bytes([digit]) * 100_000).status == 200, 60)
            subprocess.run([PROGRAM, "snapshot", f"--nodes=:{client}"], check=True, capture_output=True)
        oldest, _, _ = wait_until("three files", lambda: (
            len(files := sorted(self.directory.glob("first/snap-*"))) == 3 and files), 60)
        oldest = shutil.copy(oldest, self.directory)  # The snapshot at the stop may replace it.
        node.terminate()
        node.wait()
        self.assertRegex(self.start(*options, "--data=second", f"--restore={oldest}").stdout.readline(), "^node ")
        wait_until("the old value", lambda: ask(f"127.0.0.1:{client}", "GET", "/v1/data/a?raw").body[:1] == b"2", 60)


if __name__ == "__main__":
    skips.main(verbosity=2)
