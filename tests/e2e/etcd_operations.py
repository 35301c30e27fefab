"""Random calls of etcd's API, for etcd_comparison_test.py. Most are sensible, and some must be refused."""
from __future__ import annotations

import random
from typing import Any, Callable, Iterator, NamedTuple, Sequence

from etcd_calls import GRPC, PATHS, Json

USERS = ["ann", "bob", "eve"]
ROLES = ["red", "green", "blue"]
KEYS = [b"a", b"b", b"ba", b"c", b"d", b"z"]
RANGES = [(b"a", b"c"), (b"b", b"bb"), (b"b", b"e"), (b"c", b"e"), (b"a", b"e"), (b"b", b"\0"), (b"\0", b"\0")]
QUEUES = [b"lock/1", b"lock/2"]
QUEUE_RANGES = [(b"lock/", b"lock0"), (b"lock/1/", b"lock/10"), (b"lock/2/", b"lock/2/5")]
LEASES = [0x11, 0x22, 0x77]
OPERATIONS_MAX = 5  # --max-txn-ops
UNKNOWN_MEMBER = 12345
OWN_MEMBER, OWN_PEER_URL = "<member id>", "<peer URL>"  # Each store gets its own value in their place.


class Operation(NamedTuple):
    caller: str  # A user, whose last token is sent, "no token" or "invalid token".
    method: str
    request: Json
    route: str = GRPC


class Operations:
    """`observe` tells the generator the outcome of each operation, so that later ones can refer to it."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.revision = 1
        self.leaders: list[Json] = []
        self.passwords: dict[str, str] = {}
        self.is_enabled = False

    def observe(self, operation: Operation, body: Json) -> None:
        """Takes a successful response."""
        self.revision = max(self.revision, int(body.get("header", {}).get("revision", 0)))
        if operation.method == "Campaign":
            self.leaders = [*self.leaders[-2:], body["leader"]]
        elif operation.method in ("UserAdd", "UserChangePassword"):
            self.passwords[operation.request["name"]] = operation.request.get("password", "")
        elif operation.method in ("AuthEnable", "AuthDisable"):
            self.is_enabled = operation.method == "AuthEnable"

    def pick(self, choices: Sequence[Any]) -> Any:
        return self.random.choice(choices)

    def chance(self, percent: int) -> bool:
        return self.random.randrange(100) < percent

    def maybe(self, percent: int, **fields: Any) -> Json:
        return fields if self.chance(percent) else {}

    def span(self) -> Json:
        return {"key": self.pick(KEYS)} if self.chance(50) else dict(zip(("key", "range_end"), self.pick(RANGES)))

    def some_revision(self) -> int:
        return max(1, self.revision + self.pick([0, 0, -1, -3, -10, -40, 1000]))

    def user(self) -> str:
        return str(self.pick(USERS if self.chance(90) else ["root", "unknown", ""]))

    def role(self) -> str:
        return str(self.pick(ROLES if self.chance(90) else ["root", "unknown", ""]))

    def range(self) -> Json:
        return (self.span() | self.maybe(20, limit=2) | self.maybe(20, revision=self.some_revision())
                | self.maybe(20, serializable=True) | self.maybe(10, count_only=True))

    def put(self) -> Json:
        value = {"value": self.pick([b"", b"1", b"2"])} if self.chance(93) else {"ignore_value": True}
        return ({"key": self.pick(KEYS)} | value | self.maybe(30, lease=self.pick(LEASES))
                | self.maybe(25, prev_kv=True) | self.maybe(5, ignore_lease=True))

    def delete(self) -> Json:
        return self.span() | self.maybe(40, prev_kv=True)

    def transaction(self, depth: int = 0) -> Json:
        def step() -> Json:
            kind = self.pick(["put", "range", "delete_range"] * 2 + ["txn"] * (depth < 2))
            request = {"put": self.put, "range": self.range, "delete_range": self.delete,
                       "txn": lambda: self.transaction(depth + 1)}[kind]()
            return {"request_" + kind: request}

        def condition() -> Json:
            return self.span() | {"result": self.pick(["EQUAL", "GREATER", "LESS"]), "version": self.pick([0, 1, 2])}

        def several(draw: Callable[[], Json]) -> list[Json]:
            count = self.pick([0, 1, 1, 2]) if self.chance(95) else OPERATIONS_MAX + self.pick([-1, 0, 1])
            return [draw() for _ in range(count)]
        return {"compare": several(condition), "success": several(step), "failure": several(step)}

    def permitted_range(self) -> Json:
        if self.chance(25):
            return dict(zip(("key", "range_end"), self.pick(QUEUE_RANGES)))
        return self.span() if self.chance(95) else self.pick([{"key": b"c", "range_end": b"a"}, {}])

    def permission(self) -> Json:
        return {"permType": self.pick(["READ", "WRITE", "READWRITE", "READWRITE"])} | self.permitted_range()

    def new_user(self) -> Json:
        return {"name": self.user()} | self.pick([{"password": "one"}] * 8 + [
            {}, {"options": {"no_password": True}}, {"hashedPassword": "JDJhJDA0JA=="}])

    def login(self) -> Json:
        user = self.user()
        return {"name": user, "password": self.passwords.get(user, "") if self.chance(80) else "wrong"}

    def candidate(self) -> Json:
        return {"name": self.pick(QUEUES), "lease": self.pick(LEASES)}

    def leader(self) -> Json:
        if self.leaders and self.chance(85):
            return {"leader": self.pick(self.leaders)}
        return self.maybe(70, leader={"name": QUEUES[0], "key": QUEUES[0] + b"/11", "rev": 1, "lease": 0x11})

    def data_calls(self) -> list[tuple[int, str, Callable[[], Json]]]:
        """The weight, method and request of calls that any user makes."""
        return [
            (10, "Range", self.range), (14, "Put", self.put), (3, "DeleteRange", self.delete),
            (14, "Txn", self.transaction), (5, "Watch", lambda: {"create_request": self.span()}),
            (6, "LeaseGrant", lambda: {"ID": self.pick(LEASES), "TTL": 9000}), (1, "LeaseLeases", dict),
            (2, "LeaseRevoke", lambda: {"ID": self.pick(LEASES)}),
            (2, "LeaseKeepAlive", lambda: {"ID": self.pick(LEASES)}),
            (3, "LeaseTimeToLive", lambda: {"ID": self.pick(LEASES)} | self.maybe(60, keys=True)),
            (3, "Lock", self.candidate), (4, "Campaign", lambda: self.candidate() | {"value": b"first"}),
            (3, "Unlock", lambda: {"key": b"%s/%x" % (self.pick(QUEUES), self.pick(LEASES))}),
            (2, "Proclaim", lambda: self.leader() | {"value": b"second"}), (2, "Resign", self.leader),
            (2, "Leader", lambda: {"name": self.pick(QUEUES)}), (3, "Authenticate", self.login),
            (1, "Alarm", lambda: {"action": "GET"}), (1, "MemberList", dict), (1, "Status", dict),
        ]

    def management_calls(self) -> list[tuple[int, str, Callable[[], Json]]]:
        """The same for calls that root makes more often than others."""
        return [
            (1, "AuthDisable", dict), (2, "AuthEnable", dict), (2, "AuthStatus", dict),
            (6, "UserAdd", self.new_user), (1, "UserDelete", lambda: {"name": self.user()}),
            (4, "UserGet", lambda: {"name": self.user()}), (1, "UserList", dict),
            (2, "UserChangePassword", lambda: {"name": self.user(), "password": self.pick(["one", "two"])}),
            (10, "UserGrantRole", lambda: {"user": self.user(), "role": self.role()}),
            (4, "UserRevokeRole", lambda: {"name": self.user(), "role": self.role()}),
            (5, "RoleAdd", lambda: {"name": self.role()}), (1, "RoleDelete", lambda: {"role": self.role()}),
            (4, "RoleGet", lambda: {"role": self.role()}), (1, "RoleList", dict),
            (14, "RoleGrantPermission", lambda: {"name": self.role()} | self.maybe(97, perm=self.permission())),
            (8, "RoleRevokePermission", lambda: {"role": self.role()} | self.permitted_range()),
            (2, "Compact", lambda: {"revision": self.some_revision(), "physical": True}),
            (3, "HashKV", lambda: self.maybe(70, revision=self.some_revision())), (1, "Hash", dict),
            (1, "Defragment", dict), (1, "Snapshot", dict),
            (1, "MemberAdd", lambda: {"peerURLs": [self.pick([OWN_PEER_URL, "no URL"])], "isLearner": True}),
            (1, "MemberRemove", lambda: {"ID": UNKNOWN_MEMBER}),
            (1, "MemberUpdate", lambda: {"ID": self.pick([UNKNOWN_MEMBER, OWN_MEMBER]),
                                         "peerURLs": [self.pick([OWN_PEER_URL, "no URL"])]}),
            (1, "MemberPromote", lambda: {"ID": self.pick([UNKNOWN_MEMBER, OWN_MEMBER])}),
            (1, "MoveLeader", lambda: {"targetID": self.pick([UNKNOWN_MEMBER, OWN_MEMBER])}),
        ]

    def route(self, method: str) -> str:
        # Before 3.6, etcd's gateway has one path for both hashes.
        return GRPC if method.startswith("Hash") or self.chance(50) else "/v3/" + self.pick(PATHS[method])

    def draw(self, calls: list[tuple[int, str, Callable[[], Json]]], root_percent: int) -> Operation:
        _, method, request = self.random.choices(calls, [weight for weight, _, _ in calls])[0]
        caller = "root" if self.chance(root_percent) else self.pick(USERS * 5 + ["no token", "invalid token"])
        if not self.is_enabled and self.chance(80):
            caller = "no token"
        return Operation(caller, method, request(), self.route(method))

    def log_in(self, user: str) -> Operation:
        return Operation("no token", "Authenticate", {"name": user, "password": self.passwords.get(user, "")})

    def alarm(self) -> Iterator[Operation]:
        """An alarm is disarmed soon, because the stores refuse most calls in the meantime."""
        alarm = {"memberID": UNKNOWN_MEMBER, "alarm": self.pick(["NOSPACE", "NOSPACE", "CORRUPT"])}
        yield Operation(self.pick(["root", "root", *USERS]), "Alarm", {"action": "ACTIVATE", **alarm},
                        self.route("Alarm"))
        yield Operation("root", "Alarm", {"action": "GET"}, self.route("Alarm"))
        for _ in range(8):
            yield self.draw(self.data_calls(), 50)
        yield self.log_in("root")
        for caller in (self.pick(USERS), "root"):
            yield Operation(caller, "Alarm", {"action": "DEACTIVATE", **alarm}, self.route("Alarm"))

    def enable(self) -> Iterator[Operation]:
        for method, request in (("AuthEnable", {}), ("UserAdd", {"name": "root", "password": "one"}),
                                ("UserChangePassword", {"name": "root", "password": "one"}), ("AuthEnable", {}),
                                ("UserGrantRole", {"user": "root", "role": "root"}), ("AuthEnable", {})):
            yield Operation("no token", method, request, self.route(method))
        yield self.log_in("root")
        for user, role in zip(USERS, ROLES):
            for method, request in (("UserAdd", {"name": user, "password": "one"}), ("RoleAdd", {"name": role}),
                                    ("UserGrantRole", {"user": user, "role": role}),
                                    *(("RoleGrantPermission", {"name": role, "perm": self.permission()})
                                      for _ in range(3))):
                yield Operation("root", method, request, self.route(method))
            yield self.log_in(user)

    def __iter__(self) -> Iterator[Operation]:
        while True:
            if not self.is_enabled and self.chance(4):
                yield from self.enable()
            elif self.chance(1):
                yield from self.alarm()
            elif self.chance(65):
                yield self.draw(self.data_calls(), 20)
            else:
                operation = self.draw(self.management_calls(), 80)
                if operation.method == "UserAdd" and operation.request["name"] == "root":
                    operation.request.pop("options", None)  # Nobody could log in as root.
                yield operation
                if operation.method in ("UserAdd", "UserChangePassword", "AuthEnable") and self.chance(80):
                    yield self.log_in(operation.request.get("name", "root"))
