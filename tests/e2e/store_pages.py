#!/usr/bin/env python3
"""Measures a page of 500 keys with its count, among 10,000 keys and among a million."""
import statistics
import time

from e2e import skips
from store_cluster import ask, b64
from store_test import StoreTest


class Pages(StoreTest):
    def fill(self, count):
        node, = self.cluster(1, []).nodes
        for first in range(0, count, 125):
            puts = [{"request_put": {"key": b64(f"item/{i:07}"), "value": b64("x" * 32)}}
                    for i in range(first, first + 125)]
            self.assertEqual(ask(node.client, "POST", "/v3/kv/txn", {"success": puts}).status, 200)
        return node

    def time_page(self, node, count, first):
        began = time.perf_counter()
        answer = ask(node.client, "POST", "/v3/kv/range",
                     {"key": b64(f"item/{first:07}"), "range_end": b64("item0"), "limit": 500})
        seconds = time.perf_counter() - began
        self.assertEqual((len(answer.json()["kvs"]), answer.json()["count"]), (500, str(count - first)))
        return seconds

    def test_a_page_takes_about_as_long_among_many_keys(self):
        nodes = {count: self.fill(count) for count in (10_000, 1_000_000)}
        times = [[self.time_page(node, count, 40 * i) for count, node in nodes.items()] for i in range(200)]
        few, many = map(statistics.median, zip(*times))
        print(f"a page: {1000 * few:.2f} ms among 10,000 keys, {1000 * many:.2f} ms among a million")
        self.check_speed(many, 3 * few)


if __name__ == "__main__":
    skips.main(verbosity=2)
