#!/usr/bin/env python3
"""Nodes that are stopped in order, as in every rolling restart: clients hardly notice."""
import signal
import threading
import time
import unittest

from e2e import QUICK, TransferTest, wait_until

# Elections take 2 to 4 s, so that it shows whether a client had to wait for one.
SLOW_ELECTIONS = ["--tick-ms", "20", "--election-ticks", "100"]
ELECTION = 2


class Load:
    """A client that adds 1 again and again, and how long it waited at most."""

    def __init__(self, shell):
        self.shell = shell
        shell.ask("add 0")  # The start of its process and its session is no wait for a leader.
        self.longest = 0.0
        self.others: list[str] = []
        self.added = 0
        self._is_over = threading.Event()
        self._thread = threading.Thread(target=self._run)
        self._thread.start()

    def _run(self):
        while not self._is_over.is_set():
            begin = time.monotonic()
            answer = self.shell.ask("add 1")
            self.longest = max(self.longest, time.monotonic() - begin)
            if answer.startswith("ok "):
                self.added += 1
            else:
                self.others.append(answer)

    def end(self):
        self._is_over.set()
        self._thread.join()


class Stops(TransferTest):
    def test_a_leader_that_is_stopped_costs_no_election_and_no_addition(self):
        cluster = self.cluster(options=SLOW_ELECTIONS)
        cluster.start()
        first_term = cluster.status_of(cluster.leader())["term"]
        loads = [Load(cluster.shell(nodes)) for nodes in
                 [cluster.addresses, *(",".join([x.client, cluster.addresses]) for x in cluster.nodes)]]
        try:
            for _ in range(4):
                leader = cluster.leader()
                self.assertEqual(leader.stop(), 0)
                cluster.leader()
                leader.start()
                wait_until("the node to follow", lambda: (cluster.status_of(leader) or {}).get("leader"), 60)
        finally:
            for load in loads:
                load.end()
        self.assertEqual([x.others for x in loads], [[]] * len(loads))
        # A node that had waited for its election timeout would have asked for pre-votes. Transfers skip them.
        self.assertEqual([x for node in cluster.nodes for x in node.events()
                          if x["role"] == "pre_candidate" and x["term"] >= first_term], [])
        self.check_speed(max(x.longest for x in loads), ELECTION / 2)
        self.assertEqual(cluster.shell().ask("get"), f"ok {sum(x.added for x in loads)}")

    def test_two_signals_at_once_are_one(self):
        cluster = self.cluster(options=QUICK)
        cluster.start()
        load = Load(cluster.shell())
        try:
            for node in cluster.nodes:
                cluster.leader()
                for _ in range(100):  # A millisecond or so, as when a wrapper passes it on.
                    node.signal(signal.SIGTERM)
                self.assertEqual(node.stop(), 0)
                node.start()
        finally:
            load.end()


if __name__ == "__main__":
    unittest.main(verbosity=2)
