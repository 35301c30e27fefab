"""Processes of a program whose actors are called over HTTP."""
import random

from accounts_cluster import AccountsCluster
from e2e import wait_until
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS, request


class ServiceCluster(AccountsCluster):
    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.end()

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
