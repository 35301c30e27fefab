"""Processes of a program whose actors are called over HTTP."""
import random

from accounts_cluster import AccountsCluster
from e2e import wait_until
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS, request


class ServiceCluster(AccountsCluster):
    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        try:
            if failure:
                self.print_diagnosis()
        finally:
            self.end()

    def print_diagnosis(self):
        for node in self.running():
            print(f"{node.log.name}, exit status {node.process.poll()}:", node.log.read_text()[-10000:], sep="\n")
        for command in "nodes", "status":
            print(self.tool(command, status=None), flush=True)

    def respond(self, path, body=None):
        """As an operator, on any node, until the outcome is known."""
        key = random.randbytes(8).hex()

        def attempt():
            try:
                response = request(random.choice(self.nodes), f"/v1/actors/{path}", body, key)
            except CONNECTION_ERRORS:
                return None
            return response.status not in (503, 504) and response
        return wait_until(f"an outcome of {path}", attempt, TIMEOUT_SECONDS)

    def call(self, path, body=None):
        response = self.respond(path, body)
        assert response.status == 200, response
        return response.json()
