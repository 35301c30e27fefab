"""The differences from etcd that etcd_comparison_test.py tolerates. The manual must list each of them."""
from __future__ import annotations

from typing import Any, Callable, Iterator, NamedTuple

from etcd_calls import Json, Reply
from etcd_operations import Operation

NO_USER = "etcdserver: user name is empty"
BAD_TOKEN = "etcdserver: invalid auth token"
DENIED = "etcdserver: permission denied"
NO_SPACE = "etcdserver: mvcc: database space exceeded"
CORRUPT = "etcdserver: corrupt cluster"
ACCESS_ERRORS = {NO_USER, BAD_TOKEN, DENIED}
LOCK_METHODS = {"Lock", "Unlock", "Campaign", "Proclaim", "Resign", "Leader"}
OLDER_ETCD = "older versions of etcd"  # The manual has one row for what etcd itself has changed.
NOT_SENT = Reply(-1, "the call wasn't sent", {})


class Comparison(NamedTuple):
    version: str  # Of etcd, such as 3.5.
    is_enabled: bool  # Whether authentication was on before the call.
    has_alarm: bool
    lease_has_other_keys: bool  # Whether the lease of a lock or election has keys outside its queue.
    operation: Operation
    ours: Reply
    etcd: Reply = NOT_SENT

    @property
    def method(self) -> str:
        return self.operation.method

    @property
    def request(self) -> Json:
        return self.operation.request

    def steps(self, kind: str) -> list[Json]:
        """The requests of this kind in a transaction, also in nested ones."""
        def walk(transaction: Json) -> Iterator[Json]:
            for step in transaction.get("success", []) + transaction.get("failure", []):
                yield step
                yield from walk(step.get("request_txn", {}))
        return [step["request_" + kind] for step in walk(self.request) if "request_" + kind in step]

    def differs_only_in(self, *names: str) -> bool:
        return self.ours.code == self.etcd.code == 0 and without(self.ours.body, set(names)) == without(
            self.etcd.body, set(names))


class Difference(NamedTuple):
    name: str
    in_manual: str  # Words of its row under "Differences from etcd" in docs/store/reference.md.
    applies: Callable[[Comparison], bool]


def without(value: Any, names: set[str]) -> Any:
    if isinstance(value, dict):
        return {name: without(part, names) for name, part in value.items() if name not in names}
    return [without(part, names) for part in value] if isinstance(value, list) else value


def without_nested_headers(transaction: Json) -> Json:
    return transaction | {"responses": [
        {"response_txn": without_nested_headers(x["response_txn"]) | {"header": {}}} if "response_txn" in x else x
        for x in transaction.get("responses", [])]}


# caucus-kv refuses these calls, and etcd might execute them. They aren't sent to etcd, so that both stores keep the
# same state. store_users_test.py checks that exactly the right callers are refused.
REFUSALS = [
    Difference("every lease call and the list of alarms need a user", "need a user",
               lambda c: c.ours.text in (NO_USER, BAD_TOKEN) and (c.method.startswith("Lease") or c.method == "Alarm")),
    Difference("renewing a lease and listing its keys need permissions", "Renewing a lease",
               lambda c: c.ours.text == DENIED and (c.method == "LeaseKeepAlive" or (
                   c.version == "3.4" and c.method == "LeaseTimeToLive" and "keys" in c.request))),
    Difference("Compact, MoveLeader and changes of alarms need root", "need the role `root`",
               lambda c: c.ours.text in ACCESS_ERRORS and (
                   c.method in ("Compact", "MoveLeader") or c.request.get("action", "GET") != "GET")),
    Difference("all parts of a transaction are checked", "nested transactions",
               lambda c: c.method == "Txn" and (
                   (c.ours.text in (NO_USER, DENIED, NO_SPACE) and bool(c.steps("txn")))
                   or (c.ours.text == DENIED and any(x.keys() & {"lease", "prev_kv"} for x in c.steps("put")))
                   or (c.ours.text == NO_USER and not any(c.request.values())))),
    Difference("the lease of a lock or election is checked like that of a put", "nested transactions",
               lambda c: c.ours.text == DENIED and c.lease_has_other_keys),
    Difference("a refused Campaign leaves no key", "refused `Campaign`",
               lambda c: c.method == "Campaign" and c.ours.text == DENIED),
    Difference("permissions also hold during an alarm", "during an alarm",
               lambda c: c.has_alarm and c.ours.text in ACCESS_ERRORS),
    Difference("the alarm CORRUPT also stops reads", "CORRUPT",
               lambda c: c.has_alarm and c.ours.text == CORRUPT and c.method in ("Range", "Txn", "Leader")),
    Difference("a put within a deleted range without an end", "deletes a range with that key",
               lambda c: "duplicate key" in c.ours.text
               and any(x.get("range_end") == b"\0" for x in c.steps("delete_range"))),
    Difference("MemberUpdate checks its URLs", "member update",
               lambda c: c.method == "MemberUpdate" and c.request["peerURLs"] == ["no URL"]
               and c.ours.text == "etcdserver: given member URLs are invalid"),
    Difference("hashedPassword is refused", "hashedPassword", lambda c: "hashedPassword" in c.ours.text),
    Difference("etcd 3.4 grants permissions for empty ranges", OLDER_ETCD,
               lambda c: c.version == "3.4" and c.method == "RoleGrantPermission"
               and c.ours.text == "etcdserver: invalid auth management"
               and c.request["perm"].get("key", b"") >= c.request["perm"].get("range_end", b"")),
    Difference("etcd 3.4 crashes at a grant without a permission", OLDER_ETCD,
               lambda c: c.version == "3.4" and c.ours.text == "etcdserver: permission not given"),
]
# Both stores get these calls.
REPLIES = [
    Difference("errors of locks and maintenance have their usual codes", "code 2",
               lambda c: c.etcd.code == 2 and c.ours.text == c.etcd.text.replace("auth: ", "etcdserver: ")
               and c.method in LOCK_METHODS | {"Defragment", "Hash", "HashKV", "Snapshot"}),
    Difference("a request with several faults may get another one's error", "several reasons",
               lambda c: 0 not in (c.ours.code, c.etcd.code) and c.ours.text != c.etcd.text and (
                   (c.ours.text in ACCESS_ERRORS | {NO_SPACE, CORRUPT} and c.etcd.code == 3
                    and c.etcd.text not in ACCESS_ERRORS)
                   or (c.method == "RoleGrantPermission" and "perm" not in c.request and c.etcd.text in ACCESS_ERRORS)
                   or (c.method == "UserGet" and not c.request["name"] and c.ours.text == NO_USER))),
    Difference("every response has a header", "has a header",
               lambda c: (c.method in ("Defragment", "Alarm") and c.differs_only_in("header")
                          and "header" not in c.etcd.body) or (
                   c.method == "Txn" and c.ours.code == c.etcd.code == 0
                   and without_nested_headers(c.ours.body) == without_nested_headers(c.etcd.body))),
    Difference("hashes of earlier compactions aren't kept", "hashkv",
               lambda c: c.method == "HashKV" and "revision" in c.request and (
                   c.differs_only_in("compact_revision") or (c.ours.text.endswith("compacted") and c.etcd.code == 0))),
    Difference("etcd 3.4 and 3.5 list no permission of the role root", OLDER_ETCD,
               lambda c: c.method == "RoleGet" and c.request["role"] == "root" and c.differs_only_in("perm")),
    Difference("etcd refuses a hash at the revision of the last compaction", "hashkv",
               lambda c: c.method == "HashKV" and c.etcd.text.endswith("compacted")
               and c.ours.body.get("compact_revision") == str(c.request.get("revision"))),
    Difference("a watch without an end needs READ on its whole range", "watch without an end",
               lambda c: c.request.get("create_request", {}).get("range_end") == b"\0"
               and c.ours.body.get("cancel_reason", "").endswith(DENIED) and "canceled" not in c.etcd.body),
    Difference("etcd 3.4 has no AuthStatus", OLDER_ETCD,
               lambda c: c.version == "3.4" and c.method == "AuthStatus" and c.etcd.code == 12),
]
# The test leaves out these calls, because the two stores would have different states from then on.
REPEATED_LOCK = Difference("a repeated Lock or Campaign makes a revision", "same lease", lambda c: False)
REPEATED_GRANT = Difference("a grant always replaces the permission for the same range", "same range", lambda c: False)
# etcd gets such a call without the token.
NEEDLESS_TOKEN = Difference("etcd 3.4 checks tokens that aren't needed", OLDER_ETCD,
                            lambda c: c.version == "3.4" and c.operation.caller != "no token"
                            and (not c.is_enabled or c.method == "Authenticate"))
DIFFERENCES = [*REFUSALS, *REPLIES, REPEATED_LOCK, REPEATED_GRANT, NEEDLESS_TOKEN]
