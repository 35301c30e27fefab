"""Documents in two shards whose states are only in the nodes' databases."""
from contextlib import suppress

from document_case import MIB, SMALL_MEMORY, DocumentCase
from e2e import wait_until
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS
from operator_case import group_page

SHARDS = ["document/@0-of-2", "document/@1-of-2"]
COUNT, BYTES = 60, 100_000
OPTIONS = [SMALL_MEMORY, "--caucus.snapshot-interval-ms=100", f"--caucus.snapshot-log-bytes={MIB}"]


def applied_on(node):
    with suppress(*CONNECTION_ERRORS):
        return [group_page(node, x).get("applied") for x in SHARDS]
    return [None]


class DatabaseCase(DocumentCase):
    def fill(self, count=3, *options):
        self.documents = self.start(2, *OPTIONS, *options, count=count)
        self.write()
        return self.documents.nodes

    def write(self):
        self.call_each(self.documents, COUNT, "write", {"bytes": BYTES})
        self.texts = self.call_each(self.documents, COUNT, "read")

    def await_no_files(self, nodes):
        def have_none():
            return all(not list(x.data.glob("snap-*")) and all(group_page(x, y)["snapshot"] for y in SHARDS)
                       for x in nodes)
        wait_until("snapshots without files", have_none, TIMEOUT_SECONDS, poll=0.1)

    def await_catching_up(self):
        def are_equal():
            first, *others = map(applied_on, self.documents.running())
            return all(first) and all(x == first for x in others)
        wait_until("equal replicas", are_equal, TIMEOUT_SECONDS, poll=0.1)

    def check_texts(self):
        self.assertTrue(self.call_each(self.documents, COUNT, "read") == self.texts)
