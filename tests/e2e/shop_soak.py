#!/usr/bin/env python3
"""example-shop runs on five nodes, under load and with random accidents. Its totals must be exact in each round, and
the nodes' memory, disk space, file descriptors and threads must stop growing.

The shop keeps orders for months, so each round erases its own. The first node is never restarted, so that leaks add up.
"""
import argparse
import itertools
import random
import re
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote

from e2e import wait_until
from gateway_client import request
from shop_rounds import open_shop, restart

ORDERS_IN_ROUND = 1000
# These budgets are small, so that they are used up early in the run. So are the segments: disk space changes by
# whole ones, and one more must not look like growth.
OPTIONS = ["--caucus.actor-memory-bytes=8388608", "--caucus.idempotency-key-timeout-ms=180000",
           "--caucus.snapshot-entries=2000", "--caucus.segment-bytes=1048576"]
GROWTH_MAX = 1.15


def cause_accident(nodes):
    first, second = random.sample(nodes, 2)
    choice = random.choice(["kill", "wipe", "stop", "freeze", "kill two"])
    if choice == "freeze":
        first.process.send_signal(signal.SIGSTOP)
        end = time.monotonic() + random.uniform(0.5, 5)
        wait_until("the end of the freeze", lambda: time.monotonic() > end, 60)
        first.process.send_signal(signal.SIGCONT)
    elif choice == "stop":
        first.stop()
        first.start()
    elif choice == "kill two":
        second.kill()
        restart(first)
        second.start()
    else:
        restart(first, wipes=choice == "wipe")


def erase(nodes, kind, name):
    def is_gone():
        node = random.choice(nodes)
        actor = request(node, f"/v1/kinds/{kind}/inspect?name={name}").json()
        if actor.get("exists"):
            path = f"/v1/groups/{quote(actor['group'], safe='')}/erase-actor"
            return request(node, path, {"name": name}).status == 200
        return "exists" in actor
    wait_until(f"the erasure of {kind}/{name}", is_gone, 120)


def usage_of(node):
    process = Path(f"/proc/{node.process.pid}")
    status = dict(re.findall(r"(\w+):\s*(\d+)", (process / "status").read_text()))
    disk = subprocess.run(["du", "-sm", node.data], capture_output=True, check=False).stdout  # Files come and go.
    return {"memory MiB": int(status["VmRSS"]) // 1024, "disk MiB": int(disk.split()[0]),
            "descriptors": len(list((process / "fd").iterdir())), "threads": int(status["Threads"])}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, default=60)
    end, samples = time.monotonic() + 60 * parser.parse_args().minutes, []
    with open_shop(5, *OPTIONS) as shop, ThreadPoolExecutor(64) as callers:
        nodes = shop.cluster.nodes
        for first in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count(0, ORDERS_IN_ROUND)):
            customers = range(first, first + ORDERS_IN_ROUND)
            shop.run_round(callers, customers, lambda: cause_accident(nodes[1:]))
            shop.check(callers)
            shop.orders.clear()
            list(callers.map(lambda x: erase(nodes, "order", f"{x}:1") or erase(nodes, "cart", str(x)), customers))
            each = [usage_of(x) for x in nodes]
            samples.append({name: max(x[name] for x in each) for name in each[0]})
            print(f"exact after {customers.stop} checkouts; the largest node has {samples[-1]}", flush=True)
    third = len(samples) // 3
    assert third > 0, "there were too few rounds to compare"
    for name in samples[0]:
        middle, last = (max(x[name] for x in part) for part in (samples[third:-third], samples[-third:]))
        assert last <= GROWTH_MAX * middle, f"{name} has grown from {middle} to {last} in the last third"


if __name__ == "__main__":
    main()
