#!/usr/bin/env python3
"""Every call of caucus-kv is refused without the right permission, also if it was open when the permission ended."""
from __future__ import annotations

import http.client
import itertools
import json
import re
import unittest
from typing import Any, Callable, NamedTuple

from e2e import ROOT, free_ports, skips, wait_until
from etcd_calls import GRPC, METHODS, PATHS, UNAVAILABLE, Client, Json, Reply
from grpc_cluster import GrpcTest
from store_cluster import Answer, b64

OK = (0, "")
NO_USER = (3, "etcdserver: user name is empty")
BAD_TOKEN = (16, "etcdserver: invalid auth token")
DENIED = (7, "etcdserver: permission denied")
HTTP_STATUS = {NO_USER: 401, BAD_TOKEN: 401, DENIED: 403}
PREFIXES = ["/v3/", "/v3beta/", "/v3alpha/"]

# Each permission is in a role of its own, which is named after the user and its place in the list.
PERMISSIONS: dict[str, list[tuple[str, bytes, bytes]]] = {
    "nobody": [],
    "reader": [("READ", b"k/", b"k0")],
    "writer": [("WRITE", b"k/", b"k0")],
    "half": [("READWRITE", b"k/", b"k/m/z")],
    "owner": [("READWRITE", b"k/", b"k/m"), ("READ", b"k/m", b"k0"), ("WRITE", b"k/m", b"k0")],
    "all-keys": [("READWRITE", b"\0", b"\0")],
}
ONLY_ROOT = {"root"}
OWNERS = {"root", "all-keys", "owner"}
READERS = OWNERS | {"reader"}
WRITERS = OWNERS | {"writer"}
USERS = {"root", *PERMISSIONS}
EVERYBODY = USERS | {"no token", "invalid token"}

NEAR, FAR = {"key": b"k/a"}, {"key": b"k/z"}  # The user "half" has only the first.
SPAN = {"key": b"k/", "range_end": b"k0"}
EVERY_KEY = {"key": b"\0", "range_end": b"\0"}
QUEUE = b"k/m"  # The name of a lock or election. The user "half" has its own key there, but not the whole prefix.


def status_of(reply: Reply) -> tuple[int, str]:
    """A watch is refused with a message, whose reason has the status."""
    reason = re.fullmatch(r"rpc error: code = (\w+) desc = (.*)", reply.body.get("cancel_reason", ""))
    if reason and reply.body.get("canceled") and "events" not in reply.body:
        return {"InvalidArgument": 3, "PermissionDenied": 7, "Unauthenticated": 16}[reason[1]], reason[2]
    return reply.status


def refusal_for(caller: str) -> tuple[int, str]:
    return {"no token": NO_USER, "invalid token": BAD_TOKEN}.get(caller, DENIED)


class UsersTest(GrpcTest):
    """A store with the user root. Its methods prepare requests."""

    def start(self, count: int) -> None:
        self.store = self.cluster(count, ["--bcrypt-cost", "4"])
        self.clients = [Client(node.client, address) for node, address in zip(self.store.nodes, self.store.grpc)]
        for client in self.clients:
            self.addCleanup(client.close)
        self.client = self.clients[0]
        self.tokens = {"root": "", "no token": "", "invalid token": "abcdefghijklmnop.7"}
        self.numbers = itertools.count(1000)
        root = {"name": "root", "password": "root's password"}
        wait_until("all nodes to know users", lambda: self.client.call("UserAdd", root).code == 0, 60)
        self.as_root("UserGrantRole", user="root", role="root")

    def as_root(self, method: str, **request: Any) -> Json:
        return self.client.must(method, request, self.tokens["root"])

    def add_user(self, user: str, permissions: list[tuple[str, bytes, bytes]]) -> None:
        self.as_root("UserAdd", name=user, password=f"{user}'s password")
        for place, (mode, key, end) in enumerate(permissions):
            role = f"{user}-{place}"
            self.as_root("RoleAdd", name=role)
            self.as_root("RoleGrantPermission", name=role, perm={"permType": mode, "key": key, "range_end": end})
            self.as_root("UserGrantRole", user=user, role=role)

    def log_in(self, user: str) -> str:
        self.tokens[user] = self.client.must("Authenticate", {"name": user, "password": f"{user}'s password"})["token"]
        return self.tokens[user]

    def enable(self, *users: str) -> None:
        self.as_root("AuthEnable")
        for user in {"root", *users}:
            self.log_in(user)

    def new_name(self) -> str:
        return f"name-{next(self.numbers)}"

    def new_user(self) -> str:
        name = self.new_name()
        self.add_user(name, [("READ", b"x", b"")])
        return name

    def new_lease(self, *keys: Json) -> int:
        lease = next(self.numbers)
        self.as_root("LeaseGrant", ID=lease, TTL=3600)
        for key in keys:
            self.as_root("Put", **key, lease=lease)
        return lease

    def candidate(self) -> Json:
        self.as_root("DeleteRange", key=QUEUE + b"/", range_end=QUEUE + b"0")
        return {"name": QUEUE, "lease": self.new_lease()}

    def elected(self) -> Json:
        leader: Json = self.as_root("Campaign", **self.candidate())["leader"]
        return leader

    def new_peer_urls(self) -> list[str]:
        return [f"http://127.0.0.1:{free_ports(1)[0]}"]

    def new_learner(self) -> str:
        return str(self.as_root("MemberAdd", peerURLs=self.new_peer_urls(), isLearner=True)["member"]["ID"])

    def remove_learners(self) -> None:
        for member in self.as_root("MemberList")["members"]:
            if int(member["ID"]) != self.store.nodes[0].id:
                self.as_root("MemberRemove", ID=member["ID"])

    def alarm(self, action: str) -> Json:
        return {"action": action, "memberID": self.store.nodes[0].id, "alarm": "NOSPACE"}

    def raised_alarm(self) -> Json:
        self.as_root("Alarm", **self.alarm("ACTIVATE"))
        return self.alarm("DEACTIVATE")


class Case(NamedTuple):
    """Every caller who isn't `allowed` must be refused."""
    method: str
    allowed: set[str]
    request: Json | Callable[[UsersTest], Json] = {}
    undo: Callable[[UsersTest], object] = lambda test: None
    result: tuple[int, str] = OK


def nested(operation: Json, branch: str = "success") -> Json:
    return {branch: [{"request_txn": {branch: [operation]}}]}


KEY_CASES = [
    Case("Range", READERS | {"half"}, NEAR),
    Case("Range", READERS, SPAN),
    Case("Range", READERS, {**SPAN, "serializable": True}),
    Case("Range", READERS, {**SPAN, "count_only": True}),
    Case("Range", {"root", "all-keys"}, {"key": b"k/", "range_end": b"\0"}),
    Case("Range", {"root", "all-keys"}, {"key": b"k0"}),
    Case("Put", WRITERS, FAR),
    Case("Put", OWNERS, {**FAR, "prev_kv": True}),
    Case("Put", WRITERS, lambda test: {**NEAR, "lease": test.new_lease(FAR)}),
    Case("DeleteRange", WRITERS, SPAN),
    Case("DeleteRange", OWNERS, {**SPAN, "prev_kv": True}),
    Case("Txn", USERS),
    Case("Txn", READERS, {"compare": [SPAN]}),
    Case("Txn", READERS, {"success": [{"request_range": SPAN}]}),
    Case("Txn", WRITERS, {"success": [{"request_put": NEAR}, {"request_put": FAR}]}),
    Case("Txn", WRITERS, {"success": [{"request_put": NEAR}], "failure": [{"request_delete_range": SPAN}]}),
    Case("Txn", OWNERS, {"success": [{"request_put": {**FAR, "prev_kv": True}}]}),
    Case("Txn", OWNERS, {"success": [{"request_delete_range": {**SPAN, "prev_kv": True}}]}),
    Case("Txn", WRITERS, lambda test: {"success": [{"request_put": {**NEAR, "lease": test.new_lease(FAR)}}]}),
    Case("Txn", READERS, nested({"request_range": SPAN})),
    Case("Txn", WRITERS, nested({"request_put": FAR})),
    Case("Txn", WRITERS, nested({"request_delete_range": SPAN}, "failure")),
    Case("Txn", READERS, nested({"request_txn": {"compare": [FAR]}})),
    Case("Compact", ONLY_ROOT, lambda test: {"revision": test.as_root("Put", **FAR)["header"]["revision"]}),
    Case("Watch", READERS, {"create_request": SPAN}),
    Case("Watch", READERS | {"half"}, {"create_request": NEAR}),
    Case("Watch", {"root", "all-keys"}, {"create_request": {"key": b"k/", "range_end": b"\0"}}),
]
LEASE_CASES = [
    Case("LeaseGrant", USERS, {"TTL": 3600}),
    Case("LeaseLeases", USERS),
    Case("LeaseRevoke", WRITERS, lambda test: {"ID": test.new_lease(NEAR, FAR)}),
    Case("LeaseKeepAlive", WRITERS, lambda test: {"ID": test.new_lease(NEAR, FAR)}),
    Case("LeaseTimeToLive", USERS, lambda test: {"ID": test.new_lease(NEAR, FAR)}),
    Case("LeaseTimeToLive", READERS, lambda test: {"ID": test.new_lease(NEAR, FAR), "keys": True}),
]
LOCK_CASES = [
    Case("Lock", OWNERS, UsersTest.candidate),
    Case("Unlock", WRITERS, lambda test: {"key": test.as_root("Lock", name=b"k/z", lease=test.new_lease())["key"]}),
    Case("Campaign", OWNERS, UsersTest.candidate),
    Case("Proclaim", OWNERS | {"half"}, lambda test: {"leader": test.elected(), "value": b"new"}),
    Case("Resign", OWNERS | {"half"}, lambda test: {"leader": test.elected()}),
    Case("Leader", READERS, lambda test: {"name": test.elected()["name"]}),
    Case("Observe", READERS, lambda test: {"name": test.elected()["name"]}),
]
CLUSTER_CASES = [
    Case("MemberList", EVERYBODY),
    Case("MemberAdd", ONLY_ROOT, lambda test: {"peerURLs": test.new_peer_urls(), "isLearner": True},
         UsersTest.remove_learners),
    Case("MemberRemove", ONLY_ROOT, lambda test: {"ID": test.new_learner()}),
    Case("MemberUpdate", ONLY_ROOT, lambda test: {"ID": test.new_learner(), "peerURLs": test.new_peer_urls()},
         UsersTest.remove_learners),
    Case("MemberPromote", ONLY_ROOT, lambda test: {"ID": test.new_learner()}, UsersTest.remove_learners,
         (9, "etcdserver: can only promote a learner member which is in sync with leader")),
    Case("MoveLeader", ONLY_ROOT, lambda test: {"targetID": test.store.nodes[0].id}),
    Case("Status", EVERYBODY),
    Case("Alarm", USERS, {"action": "GET"}),
    Case("Alarm", ONLY_ROOT, lambda test: test.alarm("ACTIVATE"),
         lambda test: test.as_root("Alarm", **test.alarm("DEACTIVATE"))),
    Case("Alarm", ONLY_ROOT, UsersTest.raised_alarm),
    Case("Defragment", ONLY_ROOT),
    Case("Hash", ONLY_ROOT),
    Case("HashKV", ONLY_ROOT),
    Case("Snapshot", ONLY_ROOT),
]
AUTH_CASES = [
    Case("Authenticate", EVERYBODY, {"name": "nobody", "password": "nobody's password"}),
    Case("AuthEnable", ONLY_ROOT),
    Case("AuthDisable", ONLY_ROOT, undo=lambda test: test.enable(*USERS)),
    Case("AuthStatus", ONLY_ROOT),
    Case("UserAdd", ONLY_ROOT, lambda test: {"name": test.new_name(), "password": "secret"}),
    Case("UserAdd", ONLY_ROOT, lambda test: {"name": test.new_name(), "options": {"no_password": True}}),
    Case("UserGet", {"root", "reader"}, {"name": "reader"}),
    Case("UserGet", ONLY_ROOT, {"name": "unknown"}, result=(9, "etcdserver: user name not found")),
    Case("UserList", ONLY_ROOT),
    Case("UserDelete", ONLY_ROOT, lambda test: {"name": test.new_user()}),
    Case("UserChangePassword", ONLY_ROOT, {"name": "reader", "password": "reader's password"},
         lambda test: test.log_in("reader")),
    Case("UserChangePassword", ONLY_ROOT, lambda test: {"name": test.new_user()}),
    Case("UserGrantRole", ONLY_ROOT, {"user": "reader", "role": "root"},
         lambda test: test.as_root("UserRevokeRole", name="reader", role="root")),
    Case("UserRevokeRole", ONLY_ROOT, lambda test: {"name": (user := test.new_user()), "role": f"{user}-0"}),
    Case("RoleAdd", ONLY_ROOT, lambda test: {"name": test.new_name()}),
    Case("RoleGet", {"root", "reader"}, {"role": "reader-0"}),
    Case("RoleList", ONLY_ROOT),
    Case("RoleDelete", ONLY_ROOT, lambda test: {"role": f"{test.new_user()}-0"}),
    Case("RoleGrantPermission", ONLY_ROOT, {"name": "reader-0", "perm": {"key": b"x"}},
         lambda test: test.as_root("RoleRevokePermission", role="reader-0", key=b"x")),
    Case("RoleRevokePermission", ONLY_ROOT, lambda test: {"role": f"{test.new_user()}-0", "key": b"x"}),
]
CASES = KEY_CASES + LEASE_CASES + LOCK_CASES + CLUSTER_CASES + AUTH_CASES


class Completeness(unittest.TestCase):
    """A call that is added to the product must be added to the walk."""

    @staticmethod
    def strings_in(file: str, pattern: str) -> set[str]:
        return set(re.findall(f'"({pattern})"', (ROOT / "apps" / "kv" / file).read_text()))

    def test_every_method_has_a_case(self) -> None:
        self.assertEqual(self.strings_in("grpc/service_methods.cpp", r"/\w+\.\w+/\w+"),
                         {METHODS[case.method].full_name for case in CASES})

    def test_every_path_has_a_case(self) -> None:
        served = (self.strings_in("grpc/service_methods.cpp", r"[a-z][a-z0-9/_-]*")
                  | self.strings_in("grpc/etcd_service.cpp", r"[a-z]+/[a-z/]+"))
        self.assertEqual(served, {path for case in CASES for path in PATHS[case.method]})
        self.assertEqual(self.strings_in("grpc/gateway_call.cpp", r"/v\w+/"), set(PREFIXES))


class Walk(UsersTest):
    def setUp(self) -> None:
        super().setUp()
        self.start(1)
        for user, permissions in PERMISSIONS.items():
            self.add_user(user, permissions)
        self.enable(*USERS)

    def state(self) -> Json:
        """Everything that a call can change. Each change of a user or role counts in AuthStatus."""
        state = {method: self.as_root(method) for method in
                 ("HashKV", "LeaseLeases", "AuthStatus", "MemberList", "Alarm")}
        return state | {"keys": self.as_root("Range", **EVERY_KEY)}

    def walk(self, case: Case) -> None:
        def prepare() -> Json:
            return case.request(self) if callable(case.request) else case.request

        routes = [GRPC] + [prefix + path for prefix in PREFIXES for path in PATHS[case.method]]
        request = prepare()
        before = self.state()
        for caller, route in itertools.product(sorted(EVERYBODY - case.allowed), routes):
            reply = self.client.call(case.method, request, self.tokens[caller], route)
            self.assertEqual(status_of(reply), refusal_for(caller), f"{caller} over {route}: {request}")
        self.assertEqual(self.state(), before, f"a refused call has changed the store: {request}")
        # Each allowed caller and each route gets a turn.
        turns = zip(itertools.cycle(sorted(case.allowed)), itertools.cycle(routes))
        for turn, (caller, route) in enumerate(itertools.islice(turns, max(len(case.allowed), len(routes)))):
            request = prepare() if turn else request
            reply = self.client.call(case.method, request, self.tokens[caller], route)
            case.undo(self)
            self.assertEqual(status_of(reply), case.result, f"{caller} over {route}: {request}")
            self.assertNotIn("canceled", reply.body)

    def test_etcds_calls(self) -> None:
        for number, case in enumerate(CASES):
            with self.subTest(method=case.method, case=number):
                self.as_root("Txn", success=[{"request_put": NEAR}, {"request_put": FAR}])
                self.walk(case)

    def http(self, caller: str, method: str, path: str, body: str | None = None, **headers: str) -> Answer:
        link = http.client.HTTPConnection(self.client.address, timeout=60)
        self.addCleanup(link.close)
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        link.request(method, path, body, headers | ({"Authorization": x} if (x := self.tokens[caller]) else {}))
        return Answer(link.getresponse())

    def walk_path(self, allowed: set[str], method: str, path: str, body: str | None = None, status: int = 200,
                  **headers: str) -> None:
        with self.subTest(method=method, path=path, **headers):
            self.as_root("Put", **FAR, value=b"secret")
            before = self.state()
            for caller in sorted(EVERYBODY - allowed):
                answer = self.http(caller, method, path, body, **headers)
                self.assertEqual(answer.status, HTTP_STATUS[refusal_for(caller)], caller)
                self.assertIsNone(answer.headers["ETag"])
                self.assertEqual(answer.json().keys(), {"error"})
            self.assertEqual(self.state(), before)
            for caller in sorted(allowed):
                self.assertEqual(self.http(caller, method, path, body, **headers).status, status, caller)

    def test_other_paths(self) -> None:
        path = "/v1/data/k%2Fz"
        self.walk_path(READERS, "GET", path)
        self.walk_path(READERS, "GET", path + "?raw")
        self.walk_path(READERS, "GET", path + "-missing", status=404)
        self.walk_path(WRITERS, "PUT", path, "new")
        self.walk_path(WRITERS, "POST", "/v1/data", json.dumps({"k": "k/z", "v": "new"}))
        self.walk_path(WRITERS, "DELETE", path)
        self.walk_path(OWNERS, "PUT", path, "new", 412, If_None_Match="*")
        self.walk_path(OWNERS, "DELETE", path, None, 412, If_Match='"1"')
        self.walk_path(ONLY_ROOT, "POST", "/v1/snapshot")
        index = self.http("root", "POST", "/v1/snapshot").json()["index"]
        self.walk_path(ONLY_ROOT, "GET", f"/v1/snapshot/{index}/0")
        for page in ("/health", "/livez", "/readyz", "/version", "/metrics"):
            self.walk_path(EVERYBODY, "GET", page)


class OpenCalls(UsersTest):
    """The calls are open on the second and third node, and the first one gets the change."""

    def open(self, node: int, method: str, request: Json, token: str, route: str = GRPC) -> Any:
        stream = self.clients[node].open(method, request, token, route)
        self.addCleanup(stream.close)
        return stream

    def check_calls_end(self, token: str, change: Callable[[], object], watch_status: tuple[int, str],
                        token_status: tuple[int, str], renewal_status: tuple[int, str]) -> None:
        """`watch_status` cancels the open watches, and `token_status` refuses a new one."""
        leader = self.elected()
        watches, observers, locks = [], [], []
        for node, is_grpc in ((1, True), (2, False)):
            def begin(method: str, request: Json) -> Any:
                return self.open(node, method, request, token, GRPC if is_grpc else "/v3/" + PATHS[method][0])
            observers.append(begin("Observe", {"name": QUEUE}))
            self.assertEqual(observers[-1].receive().body["kv"]["key"], leader["key"])
            watches.append(begin("Watch", {"create_request": FAR}))
            self.assertEqual(watches[-1].receive().body.keys() - {"header"}, {"created"})
            locks += [begin(method, {"name": QUEUE, "lease": self.new_lease()}) for method in ("Lock", "Campaign")]
        wait_until("the calls to queue",
                   lambda: self.as_root("Range", key=QUEUE + b"/", range_end=QUEUE + b"0")["count"] == "5", 60)
        lease = {"ID": self.new_lease(NEAR)}
        renewals = self.open(1, "LeaseKeepAlive", lease, token)
        self.assertEqual(renewals.receive().body["TTL"], "3600")
        self.as_root("Put", **FAR, value=b"before")
        for watch in watches:
            self.assertEqual([x["kv"]["value"] for x in watch.receive().body["events"]], [b64("before")])

        change()
        self.as_root("Put", **FAR, value=b"after")
        self.as_root("Proclaim", leader=leader, value=b"after")
        for watch in watches:
            self.assertEqual(status_of(watch.receive()), watch_status)
        for stream in observers + locks:
            self.assertEqual(stream.receive().status, DENIED)
        renewals.send(lease)
        self.assertEqual(renewals.receive().status, renewal_status)

        # The stream of a canceled watch stays open. A later watch on it shows that nothing else was sent.
        self.as_root("Put", **FAR, value=b"later")
        watches[0].send({"create_request": FAR})
        reply = watches[0].receive()
        self.assertEqual((status_of(reply), reply.body.get("created")), (token_status, True))

    def test_calls_end_with_their_permission(self) -> None:
        self.start(3)
        with self.subTest("authentication is enabled"):
            self.check_calls_end("", self.enable, NO_USER, NO_USER, NO_USER)
        changes: dict[str, Callable[[str], Json]] = {
            "RoleRevokePermission": lambda user: {"role": f"{user}-0", **SPAN},
            "RoleGrantPermission": lambda user: {"name": f"{user}-0", "perm": {"permType": "WRITE", **SPAN}},
            "UserRevokeRole": lambda user: {"name": user, "role": f"{user}-0"},
            "RoleDelete": lambda user: {"role": f"{user}-0"},
            "UserDelete": lambda user: {"name": user},
        }
        for method, request_for in changes.items():
            with self.subTest(method):
                user = self.new_name()
                self.add_user(user, [("READWRITE", SPAN["key"], SPAN["range_end"])])
                token_status = BAD_TOKEN if method == "UserDelete" else DENIED
                self.check_calls_end(self.log_in(user), lambda: self.as_root(method, **request_for(user)), DENIED,
                                     token_status, OK if method == "RoleGrantPermission" else DENIED)


class Tokens(UsersTest):
    def read(self, client: Client, token: str) -> tuple[int, str]:
        """Asks again while the node is unavailable."""
        reply: Reply = wait_until("the node to answer",
                                  lambda: (x := client.call("Range", NEAR, token)).code != UNAVAILABLE and x, 60)
        return reply.status

    def test_a_token_holds_in_the_whole_cluster_until_the_password_changes(self) -> None:
        self.start(3)
        self.add_user("reader", PERMISSIONS["reader"])
        self.enable()
        requests: list[tuple[str, Json]] = [("Range", {**NEAR, "serializable": True}), ("Range", NEAR),
                                            ("Watch", {"create_request": NEAR}), ("LeaseLeases", {})]
        for _, (method, request), client in itertools.product(range(5), requests, self.clients):
            self.assertEqual(status_of(client.call(method, request, self.log_in("reader"))), OK, method)

        token = self.tokens["reader"]
        leader = self.store.wait_for_leader()
        leader.kill()
        for node, client in zip(self.store.nodes, self.clients):
            if node is not leader:
                self.assertEqual(self.read(client, token), OK)
        self.store.end()
        self.store.start()
        for client in self.clients:
            self.assertEqual(self.read(client, token), OK)
            self.assertEqual(self.read(client, ""), NO_USER)

        self.as_root("UserChangePassword", name="reader", password="another")
        for client in self.clients:
            self.assertEqual(self.read(client, token), BAD_TOKEN)
            self.assertEqual(client.call("Authenticate", {"name": "reader", "password": "reader's password"}).status,
                             (3, "etcdserver: authentication failed, invalid user ID or password"))
        token = self.client.must("Authenticate", {"name": "reader", "password": "another"})["token"]
        self.assertEqual(self.read(self.clients[2], token), OK)


if __name__ == "__main__":
    skips.main()
