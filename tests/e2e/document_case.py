"""Nodes of document_node."""
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from e2e import BUILD, QUICK_CAF
from operator_case import OperatorCase
from service_cluster import ServiceCluster

MIB = 1 << 20
SMALL_MEMORY = f"--caucus.actor-memory-bytes={2 * MIB}"


def disk_bytes(node, pattern="*"):
    total = 0
    for file in node.data.glob(pattern):
        with suppress(FileNotFoundError):
            total += file.stat().st_blocks * 512
    return total


class DocumentCase(OperatorCase):
    def prepare_documents(self, shards, *options, count=1):
        os.environ["SHARDS"] = str(shards)
        cluster = ServiceCluster(self.directory / str(len(self.clusters)),
                                 [*QUICK_CAF, "--caucus.segment-bytes=1048576", *options], BUILD / "bin/document_node")
        self.clusters.append(cluster)
        return cluster.prepare(count)

    def start(self, shards, *options, count=1):
        cluster = self.prepare_documents(shards, *options, count=count).init()
        cluster.call("document/nobody/count")
        return cluster

    def call_each(self, cluster, count, message, body=None):
        """For the documents 0 to `count` - 1."""
        with ThreadPoolExecutor(4) as pool:
            return list(pool.map(lambda x: cluster.call(f"document/{x}/{message}", body), range(count)))
