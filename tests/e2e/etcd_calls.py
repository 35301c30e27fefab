"""Sends any call of etcd's API over gRPC or through the JSON gateway, with the same requests and replies.

Requests and replies are dictionaries with the gateway's field names. A request may contain `bytes`.
"""
from __future__ import annotations

import http.client
import json
import queue
import socket
import sys
from contextlib import closing, suppress
from typing import Any, NamedTuple

from e2e import skips
from store_cluster import b64

try:
    import grpc
    from etcd3.etcdrpc import kv_pb2, rpc_pb2
    from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
except ImportError:
    print("SKIPPED: there is no python3-etcd3")
    sys.exit(skips.SKIPPED)

Json = dict[str, Any]
TIMEOUT = 60
UNAVAILABLE = 14

# The messages that python3-etcd3 lacks, or has in an older form. Fields are numbered from 1.
HEADER = "etcdserverpb.ResponseHeader header"
NEWER_MESSAGES = {
    "Empty": [],
    "Done": [HEADER],
    "Promote": ["uint64 ID"],
    "MemberAdd": ["repeated string peerURLs", "bool isLearner"],
    "AuthStatus": [HEADER, "bool enabled", "uint64 authRevision"],
    "UserOptions": ["bool no_password"],
    "UserAdd": ["string name", "string password", "newer.UserOptions options", "string hashedPassword"],
    "RevokePermission": ["string role", "bytes key", "bytes range_end"],
    "Campaign": ["bytes name", "int64 lease", "bytes value"],
    "Locked": [HEADER, "bytes key"],
    "Unlock": ["bytes key"],
    "LeaderKey": ["bytes name", "bytes key", "int64 rev", "int64 lease"],
    "Elected": [HEADER, "newer.LeaderKey leader"],
    "Proclaim": ["newer.LeaderKey leader", "bytes value"],
    "Leader": [HEADER, "mvccpb.KeyValue kv"],
}
NEWER_METHODS = {
    "/etcdserverpb.Cluster/MemberAdd": ("newer.MemberAdd", "etcdserverpb.MemberAddResponse"),
    "/etcdserverpb.Cluster/MemberPromote": ("newer.Promote", "etcdserverpb.MemberListResponse"),
    "/etcdserverpb.Auth/AuthStatus": ("newer.Empty", "newer.AuthStatus"),
    "/etcdserverpb.Auth/UserAdd": ("newer.UserAdd", "newer.Done"),
    "/etcdserverpb.Auth/RoleRevokePermission": ("newer.RevokePermission", "newer.Done"),
    "/v3lockpb.Lock/Lock": ("newer.Campaign", "newer.Locked"),
    "/v3lockpb.Lock/Unlock": ("newer.Unlock", "newer.Done"),
    "/v3electionpb.Election/Campaign": ("newer.Campaign", "newer.Elected"),
    "/v3electionpb.Election/Proclaim": ("newer.Proclaim", "newer.Done"),
    "/v3electionpb.Election/Resign": ("newer.Proclaim", "newer.Done"),
    "/v3electionpb.Election/Leader": ("newer.Campaign", "newer.Leader"),
    "/v3electionpb.Election/Observe": ("newer.Campaign", "newer.Leader"),
}
# The gateway's paths of each call, below a prefix such as /v3/.
PATHS = {name: paths.split() for name, paths in {
    "Range": "kv/range", "Put": "kv/put", "DeleteRange": "kv/deleterange", "Txn": "kv/txn",
    "Compact": "kv/compaction", "Watch": "watch",
    "LeaseGrant": "lease/grant", "LeaseRevoke": "lease/revoke kv/lease/revoke", "LeaseKeepAlive": "lease/keepalive",
    "LeaseTimeToLive": "lease/timetolive kv/lease/timetolive", "LeaseLeases": "lease/leases kv/lease/leases",
    "Lock": "lock/lock", "Unlock": "lock/unlock", "Campaign": "election/campaign", "Proclaim": "election/proclaim",
    "Resign": "election/resign", "Leader": "election/leader", "Observe": "election/observe",
    "MemberList": "cluster/member/list", "MemberAdd": "cluster/member/add", "MemberRemove": "cluster/member/remove",
    "MemberUpdate": "cluster/member/update", "MemberPromote": "cluster/member/promote",
    "Status": "maintenance/status", "Alarm": "maintenance/alarm", "Defragment": "maintenance/defragment",
    "Hash": "maintenance/hash", "HashKV": "maintenance/hashkv", "Snapshot": "maintenance/snapshot",
    "MoveLeader": "maintenance/transfer-leadership",
    "Authenticate": "auth/authenticate", "AuthEnable": "auth/enable", "AuthDisable": "auth/disable",
    "AuthStatus": "auth/status", "UserAdd": "auth/user/add", "UserGet": "auth/user/get", "UserList": "auth/user/list",
    "UserDelete": "auth/user/delete", "UserChangePassword": "auth/user/changepw", "UserGrantRole": "auth/user/grant",
    "UserRevokeRole": "auth/user/revoke", "RoleAdd": "auth/role/add", "RoleGet": "auth/role/get",
    "RoleList": "auth/role/list", "RoleDelete": "auth/role/delete", "RoleGrantPermission": "auth/role/grant",
    "RoleRevokePermission": "auth/role/revoke",
}.items()}
GRPC = "gRPC"  # A route is this, or a path of the gateway.
STREAMS = {"Watch", "LeaseKeepAlive", "Observe", "Snapshot"}


class Method(NamedTuple):
    full_name: str
    request: Any
    response: Any


def describe_newer_messages() -> Any:
    file = descriptor_pb2.FileDescriptorProto(name="newer.proto", package="newer", syntax="proto3",
                                              dependency=[rpc_pb2.DESCRIPTOR.name, kv_pb2.DESCRIPTOR.name])
    for message_name, declarations in NEWER_MESSAGES.items():
        message = file.message_type.add(name=message_name)
        for number, declaration in enumerate(declarations, 1):
            *repeated, kind, name = declaration.split()
            field = message.field.add(name=name, number=number)
            field.label = field.LABEL_REPEATED if repeated else field.LABEL_OPTIONAL
            if "." in kind:
                field.type, field.type_name = field.TYPE_MESSAGE, "." + kind
            else:
                field.type = getattr(field, "TYPE_" + kind.upper())
    return file


def load_methods() -> dict[str, Method]:
    pool = descriptor_pool.Default()
    pool.AddSerializedFile(describe_newer_messages().SerializeToString())
    factory = message_factory.MessageFactory(pool)
    types = {f"/{service.full_name}/{method.name}": (method.input_type.full_name, method.output_type.full_name)
             for service in rpc_pb2.DESCRIPTOR.services_by_name.values() for method in service.methods}
    return {name.rpartition("/")[2]: Method(name, *(factory.GetPrototype(pool.FindMessageTypeByName(x)) for x in pair))
            for name, pair in (types | NEWER_METHODS).items()}


METHODS = load_methods()


class Reply(NamedTuple):
    """A response, or a gRPC status code other than 0 with its text."""
    code: int
    text: str
    body: Json

    @property
    def status(self) -> tuple[int, str]:
        return self.code, self.text


END_OF_STREAM = Reply(-1, "the stream has ended without an error", {})


def to_json(request: Json) -> str:
    return json.dumps(request, default=b64)


class GrpcStream:
    """A call of any kind. On the wire, a unary call is a stream with one message in each direction."""

    def __init__(self, channel: Any, name: str, token: str) -> None:
        self.method = METHODS[name]
        self.has_one_request = name not in ("Watch", "LeaseKeepAlive")
        self.requests: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        self.call = channel.stream_stream(self.method.full_name)(
            iter(self.requests.get, None), metadata=[("token", token)] if token else [], timeout=TIMEOUT)

    def send(self, request: Json) -> None:
        self.requests.put(json_format.Parse(to_json(request), self.method.request()).SerializeToString())
        if self.has_one_request:
            self.requests.put(None)

    def receive(self) -> Reply:
        try:
            message = self.method.response.FromString(next(self.call))
        except StopIteration:
            return END_OF_STREAM
        except grpc.RpcError as error:
            return Reply(error.code().value[0], error.details(), {})
        return Reply(0, "", json_format.MessageToDict(message, preserving_proto_field_name=True))

    def close(self) -> None:
        self.requests.put(None)
        self.call.cancel()


class GatewayStream:
    """A call through the gateway, which takes one request."""

    def __init__(self, address: str, name: str, path: str, token: str) -> None:
        self.link = http.client.HTTPConnection(address, timeout=TIMEOUT)
        self.path = path
        self.headers = {"Authorization": token} if token else {}
        self.is_stream = name in STREAMS
        self.response: http.client.HTTPResponse | None = None

    def send(self, request: Json) -> None:
        self.link.request("POST", self.path, to_json(request), self.headers)

    def receive(self) -> Reply:
        self.response = self.response or self.link.getresponse()
        text = self.response.readline() if self.is_stream else self.response.read()
        if not text:
            return END_OF_STREAM
        if self.response.status == 404 and not text.startswith(b"{"):
            return Reply(12, "no such path", {})
        body = json.loads(text)
        if isinstance(error := body.get("error"), dict):  # Versions of the gateway differ in the name of the code.
            return Reply(error.get("grpc_code") or error["code"], error["message"], {})
        if self.response.status != 200:
            return Reply(body["code"], body["message"], {})
        return Reply(0, "", body["result"] if self.is_stream else body)

    def close(self) -> None:
        if self.link.sock:
            with suppress(OSError):
                self.link.sock.shutdown(socket.SHUT_RDWR)
        self.link.close()


class Client:
    """Talks to one node, without TLS."""

    def __init__(self, address: str, grpc_address: str = "") -> None:
        self.address = address
        self.grpc_address = grpc_address or address
        self.channel = self.connect()

    def connect(self) -> Any:
        return grpc.insecure_channel(self.grpc_address,
                                     [("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)])

    def open(self, name: str, request: Json, token: str = "", route: str = GRPC) -> GrpcStream | GatewayStream:
        """Begins a call, and doesn't wait for its reply."""
        stream: GrpcStream | GatewayStream = (GrpcStream(self.channel, name, token) if route == GRPC
                                              else GatewayStream(self.address, name, route, token))
        stream.send(request)
        return stream

    def call(self, name: str, request: Json, token: str = "", route: str = GRPC) -> Reply:
        """The reply, or the first one of a stream."""
        with closing(self.open(name, request, token, route)) as stream:
            reply = stream.receive()
        if route == GRPC and reply.code == UNAVAILABLE:  # A channel that has failed takes many seconds to reconnect.
            self.channel.close()
            self.channel = self.connect()
        return reply

    def must(self, name: str, request: Json, token: str = "") -> Json:
        reply = self.call(name, request, token)
        if reply.code != 0:
            raise AssertionError(f"{name} {request} has failed: {reply.status}")
        return reply.body

    def close(self) -> None:
        self.channel.close()
