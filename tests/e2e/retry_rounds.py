#!/usr/bin/env python3
"""Transfers money over HTTP while leaders are killed, and repeats each transfer with its idempotency key until it is
acknowledged. Every account must end with the exact balance. Python's standard library only."""
import argparse
import random
import shutil
import tempfile
import threading
from collections import Counter, namedtuple
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from accounts_cluster import AccountsCluster
from e2e import QUICK_CAF, wait_until
from gateway_client import (CONNECTION_ERRORS, balance, call, connect, exchange, led_shards, path_of,
                            wait_until_serving)

OPENING_CENTS = 1_000_000_000  # No transfer is refused for lack of money, so their order doesn't matter.
EXTRA_ROUNDS_MAX = 10
COUNTS = ("acknowledged", "replayed", "lost", "unknown", "not executed")

Transfer = namedtuple("Transfer", "key payer payee cents")


class Callers:
    """Threads with a connection each. A thread moves on to the next node after any failure."""

    def __init__(self, addresses, count, uses_keys):
        self.addresses, self.uses_keys = addresses, uses_keys
        self.pool = ThreadPoolExecutor(count, initializer=self.start_thread)
        self.thread = threading.local()
        self.lock = threading.Lock()
        self.counts = Counter()
        self.thread_count = 0
        self.is_cancelled = False

    def start_thread(self):
        with self.lock:
            self.thread.node = self.thread_count = self.thread_count + 1
        self.use_next_node()

    def use_next_node(self):
        self.thread.node = (self.thread.node + 1) % len(self.addresses)
        self.thread.connection = connect(self.addresses[self.thread.node])

    def count(self, what):
        with self.lock:
            self.counts[what] += 1

    def attempt(self, transfer):
        """The response if the transfer was acknowledged, and otherwise None."""
        assert not self.is_cancelled
        try:
            response = exchange(self.thread.connection, path_of(transfer.payer, "transfer"),
                                {"to": transfer.payee, "cents": transfer.cents},
                                transfer.key if self.uses_keys else None)
            if response.status == 200:
                self.count("acknowledged")
                if response.is_replay:
                    self.count("replayed")
                return response
            assert response.status in (503, 504), (transfer, response)
            self.count("unknown" if response.status == 504 else "not executed")
        except ConnectionRefusedError:
            pass  # Nothing was sent.
        except CONNECTION_ERRORS:
            self.count("lost")
        self.thread.connection.close()
        self.use_next_node()
        return None

    def submit(self, transfer):
        """A future of the payer's balance after the transfer."""
        return self.pool.submit(
            lambda: wait_until(f"the outcome of {transfer}", lambda: self.attempt(transfer), 300, poll=0.05).json())

    def summary(self):
        return "  ".join(f"{x} {self.counts[x]:5}" for x in COUNTS)

    def cancel(self):
        self.is_cancelled = True
        self.pool.shutdown(wait=False, cancel_futures=True)


def run_round(cluster, callers, transfers, restarts_at_once):
    """Kills the node that leads most shards after a third of the transfers. Returns that node and the results."""
    victim = max(cluster.nodes, key=lambda x: len(led_shards(x)))
    futures = [callers.submit(x) for x in transfers]
    futures[len(futures) // 3].result()
    victim.kill()
    if restarts_at_once:
        victim.start()
    results = [x.result() for x in futures]
    if not restarts_at_once:
        victim.start()
    wait_until_serving(cluster.nodes)
    return victim, results


def check_late_repetitions(cluster, results, rng):
    """Also after all later failovers, a key brings back the first result."""
    for transfer, result in rng.sample(list(results.items()), min(100, len(results))):
        response = call(rng.choice(cluster.nodes), transfer.payer, "transfer",
                        {"to": transfer.payee, "cents": transfer.cents}, transfer.key)
        assert (response.status, response.is_replay, response.json()) == (200, True, result), (transfer, response)


def check_balances(cluster, names, transfers):
    expected = dict.fromkeys(names, OPENING_CENTS)
    for transfer in transfers:
        expected[transfer.payer] -= transfer.cents
        expected[transfer.payee] += transfer.cents
    wait_until("all payments to arrive",
               lambda: sum(balance(cluster.nodes[0], x) for x in names) >= sum(expected.values()), 300, poll=0.2)
    cluster.wait_for_delivery()
    for node in cluster.nodes:
        errors = {name: difference for name in names if (difference := balance(node, name) - expected[name])}
        assert not errors, f"on node {node.id}, {len(errors)} accounts are off by these cents: {errors}"


def run(cluster, arguments):
    rng = random.Random(arguments.seed)
    wait_until_serving(cluster.found(3).nodes)
    names = [f"account-{i}" for i in range(arguments.accounts)]
    for name in names:
        assert call(cluster.nodes[0], name, "deposit", {"cents": OPENING_CENTS}, "opening").status == 200
    callers = Callers([x.address for x in cluster.nodes], arguments.callers, not arguments.without_keys)
    results = {}
    try:
        for number in range(1, arguments.rounds + EXTRA_ROUNDS_MAX + 1):
            transfers = [Transfer(f"transfer-{number}-{i}", *rng.sample(names, 2), rng.randint(1, 10_000))
                         for i in range(arguments.transfers // arguments.rounds)]
            victim, balances = run_round(cluster, callers, transfers, restarts_at_once=number % 2 == 0)
            results.update(zip(transfers, balances))
            print(f"round {number:3}  killed {victim.id}  {callers.summary()}", flush=True)
            # The run proves nothing until a kill has taken away the response to a transfer that was executed.
            if number >= arguments.rounds and (callers.counts["replayed"] or arguments.without_keys):
                break
        else:
            raise AssertionError("no retry was answered with a replay")
    finally:
        callers.cancel()
    assert callers.counts["lost"] + callers.counts["unknown"] > 0, "no outcome was in doubt"
    if not arguments.without_keys:
        check_late_repetitions(cluster, results, rng)
    check_balances(cluster, names, results)
    print(f"{len(results)} transfers were executed once each: all {len(names)} balances are exact")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--transfers", type=int, default=20_000)
    parser.add_argument("--rounds", type=int, default=20, help="each kills one node")
    parser.add_argument("--accounts", type=int, default=200)
    parser.add_argument("--callers", type=int, default=32)
    parser.add_argument("--without-keys", action="store_true", help="retry without keys, to see the check fail")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    arguments = parser.parse_args()
    directory = Path(tempfile.mkdtemp(prefix="caucus-retries-"))
    print(f"seed {arguments.seed}; after a failure the logs stay in {directory}", flush=True)
    cluster = AccountsCluster(directory, [*QUICK_CAF, "--caucus.cores=16"])  # Several threads for each stage.
    try:
        run(cluster, arguments)
    finally:
        cluster.end()
    for log in directory.glob("node-*.log"):
        for report in ("quarantined", "ERROR: AddressSanitizer", "runtime error: "):
            assert report not in log.read_text(errors="replace"), f"{log}: {report}"
    shutil.rmtree(directory)


if __name__ == "__main__":
    main()
