#!/usr/bin/env python3
"""The import of a large etcd snapshot needs at most 1.5 times the memory of the running store.

CAUCUS_IMPORT_MIB is the size of the keys and values (default 1024), and CAUCUS_IMPORT_VALUE_BYTES that of one value
(default 1000). The test needs about five times that size on disk, and three times in memory.
"""
from __future__ import annotations

import os
import random
import time
from pathlib import Path

import grpc
from etcd3 import etcdrpc

from e2e import skips
from snapshot_case import Server, SnapshotTest, StoreNode
from store_cluster import b64

MIB = 1 << 20
IMPORT_BYTES = int(os.environ.get("CAUCUS_IMPORT_MIB", 1024)) * MIB
VALUE_BYTES = int(os.environ.get("CAUCUS_IMPORT_VALUE_BYTES", 1000))
KEY_BYTES = 48
BATCH = max(1, min(1000, MIB // (KEY_BYTES + VALUE_BYTES)))


def fill(etcd: Server) -> None:
    """Every tenth batch replaces the previous one, and the first half of the history is compacted."""
    values = random.Random(1)
    batches = IMPORT_BYTES // (BATCH * (KEY_BYTES + VALUE_BYTES))
    with grpc.insecure_channel(etcd.grpc, [("grpc.enable_http_proxy", 0)]) as channel:
        keys = etcdrpc.KVStub(channel)
        for batch in range(batches):
            request = etcdrpc.TxnRequest()
            for i in range(BATCH):
                put = request.success.add().request_put
                put.key = f"/registry/{i}/{batch - (batch % 10 == 9)}/".ljust(KEY_BYTES, "k").encode()
                put.value = values.randbytes(VALUE_BYTES)
            keys.Txn(request, timeout=300)
    etcd.call("kv/compaction", revision=batches // 2)


def summarize(server: Server) -> tuple[str, str, str]:
    answer = server.call("kv/range", key=b64("/"), range_end=b64("0"), limit=10)
    return answer["header"]["revision"], answer["count"], str(answer["kvs"])


def resident_bytes(node: StoreNode) -> int:
    return int(Path(f"/proc/{node.process.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")


def kill_for_peak_bytes(node: StoreNode) -> int:
    """The kernel reports the larger of the process's own peak and that of the child which did the conversion."""
    node.process.kill()
    _, _, usage = os.wait4(node.process.pid, 0)
    node.process.wait()
    return usage.ru_maxrss * 1024


class LargeImport(SnapshotTest):
    def test_peak_memory(self) -> None:
        etcd = self.start_etcd(options=[f"--quota-backend-bytes={4 * IMPORT_BYTES}", f"--max-txn-ops={BATCH}",
                                        "--snapshot-count=100"])
        fill(etcd)
        expected = summarize(etcd)
        snapshot = self.save(etcd)
        self.stop_etcd()

        node = self.make_nodes()[0]
        began = time.monotonic()
        store = node.serve(snapshot)
        store.wait_until_healthy(600)
        self.assertEqual(summarize(store), expected)
        seconds = time.monotonic() - began
        peak = kill_for_peak_bytes(node)

        # jemalloc keeps freed memory for a minute, which would make the running store look larger than it is.
        node.prefix = ["env", "MALLOC_CONF=dirty_decay_ms:0"]
        store = node.serve()
        store.wait_until_healthy(600)
        self.assertEqual(summarize(store), expected)
        running = resident_bytes(node)
        print(f"snapshot {snapshot.stat().st_size // MIB} MiB, {expected[1]} keys, import {seconds:.1f} s, "
              f"peak {peak // MIB} MiB, running store {running // MIB} MiB, ratio {peak / running:.2f}")
        self.assertLessEqual(peak, 1.5 * running)


if __name__ == "__main__":
    skips.main(verbosity=2)
