"""Processes of checkout_node.cpp."""
import json
import random

from accounts_cluster import AccountsCluster
from e2e import BUILD, QUICK_CAF, wait_until
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS, request
from mock_service import Answer


def receipt_for(charge):
    return Answer(body={"id": charge.headers["Idempotency-Key"]})


class CheckoutCluster(AccountsCluster):
    def __init__(self, directory, *options, **destinations):
        self.file = directory / "destinations.json"
        super().__init__(directory, [*QUICK_CAF, f"--destinations-file={self.file}", *options],
                         BUILD / "bin/checkout_node")
        self.configure(**destinations)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.end()

    def configure(self, **destinations):
        self.file.touch(0o600)
        self.file.write_text(json.dumps(destinations))

    def call(self, path, body=None):
        """As an operator, on any node, until the outcome is known."""
        key = random.randbytes(8).hex()

        def attempt():
            try:
                response = request(random.choice(self.nodes), f"/v1/actors/{path}", body, key)
            except CONNECTION_ERRORS:
                return None
            return response.status not in (503, 504) and response
        response = wait_until(f"an outcome of {path}", attempt, TIMEOUT_SECONDS)
        assert response.status == 200, response
        return response.json()

    def place(self, order):
        self.call(f"order/{order}/place", {"cents": 5})

    def await_history(self, actor):
        return wait_until(f"an event of {actor}", lambda: self.call(f"{actor}/history"), TIMEOUT_SECONDS)

    def await_figures(self, destination, seconds=TIMEOUT_SECONDS, **wanted):
        def are_shown():
            done = self.run_tool("destinations", "--json")
            shown = json.loads(done.stdout)["destinations"] if done.returncode == 0 else {}
            return wanted.items() <= shown.get(destination, {}).items()
        wait_until(f"{wanted} for {destination}", are_shown, seconds, poll=0.2)
