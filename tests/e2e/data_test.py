#!/usr/bin/env python3
"""Exports, imports, searches and feeds, through the tool and HTTP."""
import gzip
import json
import lzma
import os
import random
import signal
import sqlite3
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from e2e import BUILD, QUICK_CAF, ProcessTest, wait_until
from gateway_client import request
from service_cluster import ServiceCluster

CONSUMER = Path(__file__).resolve().parents[2] / "apps/examples/copy_to_sqlite.py"


def line(**fields):
    return json.dumps(fields, separators=(",", ":"), ensure_ascii=False) + "\n"


def product(name, category="tea", cents=1, prices=()):
    return ("".join(line(name=name, collection="prices", value=x) for x in prices)
            + line(name=name, state={"category": category, "cents": cents}))


class Data(ProcessTest):
    def start(self, shards, nodes=1):
        os.environ["SHARDS"] = str(shards)
        cluster = ServiceCluster(self.directory / str(len(self.clusters)), QUICK_CAF, BUILD / "bin/data_node")
        self.clusters.append(cluster)
        return cluster.prepare(nodes).init()

    def load(self, cluster, text, *options, encoding="utf-8", status=0):
        file = self.directory / "products.jsonl"
        file.write_bytes(text.encode(encoding))
        return cluster.tool("import", "product", file, *options, status=status)

    def export(self, cluster):
        done = cluster.run_tool("export", "product")
        self.assertEqual(done.returncode, 0, done.stderr)
        first, *lines, last = done.stdout.split("\n")[:-1]
        self.assertEqual([json.loads(first), json.loads(last)], [{"export": 2}, {"lines": len(lines), "left_out": {}}])
        return "".join(x + "\n" for x in lines)

    def test_an_export_is_the_imported_file_with_any_number_of_shards(self):
        text = (product('"', "\ufffdbase64://4=") + "".join(product(f"{x:04}", cents=x) for x in range(3000))
                + product("large", prices=range(8000)) + product("é😀"))
        for shards, encoding, ending in (1, "utf-8-sig", "\r\n"), (5, "utf-16", "\r\n"), (2, "utf-16-be", "\r"):
            cluster = self.start(shards)
            saved = "\ufeff" * (encoding == "utf-16-be") + f"# products\n\n{text.rstrip()}".replace("\n", ending)
            self.assertIn("imported: 3003", self.load(cluster, saved, encoding=encoding))
            self.assertTrue(self.export(cluster) == text)
        self.assertEqual(json.loads(cluster.tool("show", "product/large"))["prices"],
                         {"size": "8000", "first": list(range(20))})
        node, search = cluster.nodes[0], "/v1/search/product/shelf"
        self.assertIn(search, request(node, "/v1/openapi.json").json()["paths"])
        cluster.tool("configure", "product", "--refill-indexes")
        wait_until("the index", lambda: request(node, search).status == 200, 120)
        page = request(node, f"{search}?equal=tea&from=2998").json()
        self.assertEqual((page["items"], page["has_more"]), (["2998", "2999"], False))
        cursor = request(node, f"{search}?equal=tea&limit=1").json()["cursor"]
        self.assertEqual(request(node, f"{search}?equal=tea&limit=2&cursor={cursor}").status, 200)
        for other in "equal=rice", "equal=tea&below=7", "limit=1":
            self.assertIn(b"invalid_cursor", request(node, f"{search}?{other}&cursor={cursor}").body)
        self.assertIn("left as they are: 1", self.load(cluster, product("large")))
        self.load(cluster, product("large", prices=[7]), "--replace")
        self.assertEqual(cluster.call("product/large/recent_prices"), [7])

    def test_a_file_with_a_mistake_imports_nothing(self):
        cluster, element = self.start(2), line(name="b", collection="stock", key="north", value=1)
        for rest, cause in [(product("b", cents="x"), "line 2: 'state.cents' must be an integer"),
                            (product("a"), "line 2: its actor or key is also in line 1"),
                            (2 * element + product("b"), "line 3: its actor or key is also in line 2"),
                            (element, "ends before the line with the state of 'b'"),
                            (element + product("c"), "line 3: the line with the state of 'b'"),
                            (line(export=2) + product("b"), "it is cut"),
                            (line(export=2) * 2, "line 3: an export begins here"),
                            (line(export=3), "line 2: a newer release"),
                            (line(lines=1, left_out={}), "its first line is missing"),
                            (line(export=2) + line(lines=1, left_out={}), "another number of lines than its 0"),
                            (line(export=2) + line(lines=0, left_out={"dead_letters": 2}), "(dead_letters: 2)"),
                            (line(name="b", timer="1", due_ns="1", message="offer()", arguments=""), "no command"),
                            (product("b", "x" * 9_000_000), "line 2: it has more than")]:
            self.assertIn(cause, self.load(cluster, product("a") + rest, status=1))
        self.assertEqual(self.export(cluster), "")

    def test_a_file_of_the_wrong_sort_is_named(self):
        cluster, file = self.start(1), self.directory / "products"
        self.assertIn("No such file", cluster.tool("import", "product", file, status=2))
        file.write_text(cluster.run_tool("export", "nothing").stdout)
        self.assertIn("it is cut", cluster.tool("import", "product", file, status=1))
        self.assertIn("directory", cluster.tool("import", "product", self.directory, status=2))
        for module in gzip, lzma:
            file.write_bytes(module.compress(product("a").encode()))
            self.assertIn("without compression", cluster.tool("import", "product", file, status=1))
        os.mkfifo(self.directory / "pipe")
        self.assertIn("a pipe won't do", cluster.tool("import", "product", self.directory / "pipe", status=2))

    def test_a_copy_in_sqlite_equals_the_export_after_crashes(self):
        cluster, database = self.start(4, nodes=3), self.directory / "copy.db"
        self.load(cluster, "".join(product(str(x)) for x in range(6000)))
        self.assertIn("has no feed", cluster.tool("changes", "product", status=1))
        cluster.tool("configure", "product", "--feed", "on")
        command = [sys.executable, CONSUMER, database, "product", "--nodes", ",".join(x.address for x in cluster.nodes)]
        environment = {**os.environ, "PATH": str(BUILD / "bin")}

        def change(cents):
            message, body = ("discontinue", {}) if cents % 5 == 0 else ("offer", {"category": "tea", "cents": cents})
            cluster.call(f"product/{random.randrange(200)}/{message}", body)
        for victim in cluster.nodes:
            with (subprocess.Popen(command, env=environment, start_new_session=True) as consumer,
                  ThreadPoolExecutor(4) as callers):
                try:
                    for number, _ in enumerate(callers.map(change, range(300))):
                        if number == 150:
                            victim.kill()
                    self.assertIsNone(consumer.poll())
                finally:
                    os.killpg(consumer.pid, signal.SIGKILL)
            victim.start()
            wait_until("the repair", cluster.is_repaired, 300, poll=0.2)
        subprocess.run([*command, "--no-wait"], env=environment, check=True, timeout=300)
        with closing(sqlite3.connect(database)) as copy:
            copied = {name: json.loads(state) for name, state in copy.execute("SELECT * FROM actors")}
        exported = {x["name"]: x["state"] for x in map(json.loads, self.export(cluster).splitlines()) if "state" in x}
        self.assertGreaterEqual(len(exported), 5800)
        self.assertTrue(copied == exported)


if __name__ == "__main__":
    unittest.main()
