"""Lone nodes of document_node."""
import os
from concurrent.futures import ThreadPoolExecutor

from e2e import BUILD, QUICK_CAF
from operator_case import OperatorCase
from service_cluster import ServiceCluster


class DocumentCase(OperatorCase):
    def prepare_documents(self, shards, *options):
        os.environ["SHARDS"] = str(shards)
        cluster = ServiceCluster(self.directory / str(len(self.clusters)),
                                 [*QUICK_CAF, "--caucus.segment-bytes=1048576", *options], BUILD / "bin/document_node")
        self.clusters.append(cluster)
        return cluster.prepare(1)

    def start(self, shards, *options):
        cluster = self.prepare_documents(shards, *options).init()
        cluster.call("document/nobody/count")
        return cluster

    def call_each(self, cluster, count, message, body=None):
        """For the documents 0 to `count` - 1."""
        with ThreadPoolExecutor(4) as pool:
            return list(pool.map(lambda x: cluster.call(f"document/{x}/{message}", body), range(count)))
