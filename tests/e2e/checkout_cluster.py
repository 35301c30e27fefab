"""Processes of checkout_node.cpp, or of another program that makes outside calls."""
import json

from e2e import BUILD, QUICK_CAF, wait_until
from gateway_client import TIMEOUT_SECONDS
from mock_service import Answer
from service_cluster import ServiceCluster


def receipt_for(charge):
    return Answer(body={"id": charge.headers["Idempotency-Key"]})


class CheckoutCluster(ServiceCluster):
    def __init__(self, directory, *options, program="checkout_node", **destinations):
        self.file = directory / "destinations.json"
        super().__init__(directory, [*QUICK_CAF, f"--destinations-file={self.file}", *options],
                         BUILD / "bin" / program)
        self.configure(**destinations)

    def configure(self, **destinations):
        self.file.touch(0o600)
        self.file.write_text(json.dumps(destinations))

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
