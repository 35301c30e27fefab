"""What the tests of caucus-kv over gRPC share."""
import subprocess

from e2e import BUILD, ProcessTest, wait_until
from store_cluster import StoreCluster, ask

STORE = BUILD / "bin" / "caucus-kv"


def has_grpc():
    told = subprocess.run([STORE, "serve", "--grpc", "nowhere"], capture_output=True, text=True, check=False)
    return "built without gRPC" not in told.stderr


class GrpcTest(ProcessTest):
    def cluster(self, count=3, options=()):
        if not has_grpc():
            self.skipTest("caucus-kv was built without gRPC")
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
