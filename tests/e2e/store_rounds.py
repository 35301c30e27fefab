#!/usr/bin/env python3
"""Clients of three real nodes of caucus-kv read, put, and compare and set, while nodes are killed, paused and started
again. caucus-sim judges what they saw.

usage: store_rounds.py BIN_DIRECTORY [--seconds 15] [--seed 1]
"""
import argparse
import base64
import http.client
import json
import random
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
from e2e import JUDGES_SPEED, QUICK, wait_until  # noqa: E402
from store_cluster import StoreCluster, b64  # noqa: E402

ANSWERS_MIN = 200  # A shorter history says little.
OPTIONS = [*QUICK, "--proposal-timeout-ms", "2000"]
CLIENTS, KEYS = 6, 3


def body_of(operation):
    key = b64(f"key {operation['object']}")
    put = {"key": key, "value": b64(str(operation.get("argument"))), "prev_kv": True}
    if operation["op"] == "get":
        return "range", {"key": key}
    if operation["op"] == "put":
        return "put", put
    expected = operation["expected"]
    compare = {"key": key, "target": "VALUE", "value": b64(str(expected))} if expected else {"key": key}
    return "txn", {"compare": [compare], "success": [{"request_put": put}],
                   "failure": [{"request_range": {"key": key}}]}


def number_of(pairs):
    return int(base64.b64decode(pairs[0]["value"])) if pairs else 0


def told_by(operation, answer):
    """(value before, whether it was done)"""
    if operation["op"] == "get":
        return number_of(answer.get("kvs")), True
    if operation["op"] == "put":
        return number_of([answer["prev_kv"]] if "prev_kv" in answer else None), True
    one = answer["responses"][0]
    if answer.get("succeeded"):
        return number_of([one["response_put"]["prev_kv"]] if "prev_kv" in one["response_put"] else None), True
    return number_of(one["response_range"].get("kvs")), False


class Clients:
    def __init__(self, cluster, seed):
        self.cluster = cluster
        self.seed = seed
        self.history = []
        self.lock = threading.Lock()
        self.last_value = 0
        self.over = threading.Event()
        self.threads = [threading.Thread(target=self.run, args=(i,)) for i in range(CLIENTS)]
        for thread in self.threads:
            thread.start()

    def run(self, number):
        choose = random.Random(self.seed * 100 + number)
        seen = 0
        while not self.over.is_set():
            with self.lock:
                self.last_value += 1
                value = self.last_value
            operation = {"client": number, "op": choose.choice(["get", "put", "cas"]), "object": choose.randrange(KEYS),
                         "argument": value, "expected": seen, "called": time.monotonic_ns()}
            link = http.client.HTTPConnection(choose.choice(self.cluster.nodes).client, timeout=2)
            is_sent = False
            try:
                link.connect()
                path, body = body_of(operation)
                is_sent = True
                link.request("POST", "/v3/kv/" + path, json.dumps(body))
                response = link.getresponse()
                answer = json.loads(response.read())
                if response.status == 200:
                    operation["value"], operation["ok"] = told_by(operation, answer)
                    operation["returned"] = time.monotonic_ns()
                    seen = operation["value"]
                elif answer["message"] == "etcdserver: no leader":
                    continue  # It certainly never happened.
            except (OSError, http.client.HTTPException, ValueError):
                if not is_sent:
                    self.over.wait(0.02)
                    continue
            finally:
                link.close()
            if "returned" in operation or operation["op"] != "get":
                with self.lock:
                    self.history.append(operation)

    def answered(self):
        return sum("returned" in x for x in list(self.history))

    def end(self):
        self.over.set()
        for thread in self.threads:
            thread.join()


def without_unseen(history):
    """Leaves out what may not have happened, and nobody saw: each operation tells the value before it, and no value is
    written twice. The judge would try all these everywhere, which takes hours after half an hour of clients."""
    while True:
        seen = {x["value"] for x in history if "returned" in x}
        seen |= {x["expected"] for x in history if "returned" not in x and x["op"] == "cas"}
        kept = [x for x in history if "returned" in x or x["argument"] in seen]
        if len(kept) == len(history):
            return kept
        history = kept


def disturb(cluster, clients, choose, until):
    """One node at a time, so that a majority is left, for as long as it takes to answer some operations."""
    def work_on(answers):
        wanted = len(clients.history) + choose.randrange(answers)
        wait_until("the store to answer", lambda: len(clients.history) >= wanted, 30)
    while time.monotonic() < until or clients.answered() < ANSWERS_MIN:
        node = choose.choice(cluster.nodes)
        if choose.random() < 0.5:
            node.kill()
            work_on(400)
            node.start()
        else:
            node.pause()
            work_on(10)  # A client that asks this one waits for it, and then tries another.
            node.resume()
        work_on(400)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--seconds", type=float, default=15)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="caucus-e2e-") as directory:
        cluster = StoreCluster(options.programs / "caucus-kv", Path(directory), 3, OPTIONS)
        try:
            cluster.start()
            cluster.wait_for_leader()
            clients = Clients(cluster, options.seed)
            try:
                disturb(cluster, clients, random.Random(options.seed), time.monotonic() + options.seconds)
            finally:
                clients.end()
        finally:
            cluster.end()
        file = Path(directory) / "history.jsonl"
        file.write_text("".join(json.dumps(x) + "\n" for x in without_unseen(clients.history)))
        answered = clients.answered()
        judged = subprocess.run([str(options.programs / "caucus-sim"), "--check-history", str(file)], check=False)
        print(f"seed {options.seed}: {answered} operations answered, {len(clients.history) - answered} of unknown fate")
        sys.exit(judged.returncode or int(JUDGES_SPEED and answered <= 20 * options.seconds))


if __name__ == "__main__":
    main()
