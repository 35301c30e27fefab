"""What the tests of caucus-kv over gRPC share."""
from e2e import BUILD, ProcessTest, wait_until
from store_cluster import StoreCluster, ask

STORE = BUILD / "bin" / "caucus-kv"


class GrpcTest(ProcessTest):
    def cluster(self, count=3, options=()):
        directory = self.directory / f"cluster-{len(self.clusters)}"
        directory.mkdir()
        cluster = StoreCluster(STORE, directory, count, options)
        self.clusters.append(cluster)
        cluster.serve_grpc()
        cluster.start()
        for node in cluster.nodes:
            wait_until("all nodes to tell their addresses", lambda: self.knows_all(node, count), 60)
        return cluster

    @staticmethod
    def knows_all(node, count):
        """A node tells its address for gRPC before that for HTTP."""
        members = ask(node.client, "POST", "/v3/cluster/member/list", {}).json().get("members", [])
        return sum(bool(x["clientURLs"]) for x in members) == count
