"""Calls and subscriptions over HTTP to nodes of example-accounts, with the standard library alone."""
import http.client
import json
import socket
from collections import namedtuple
from urllib.parse import quote

from e2e import wait_until

TIMEOUT_SECONDS = 120
CONNECTION_ERRORS = (OSError, http.client.HTTPException)

Event = namedtuple("Event", "name id data")


class Response:
    def __init__(self, response):
        self.status, self.headers, self.body = response.status, response.headers, response.read()
        self.is_replay = self.headers["Idempotent-Replayed"] == "true"

    def json(self):
        return json.loads(self.body)

    def __repr__(self):
        return f"{self.status} {self.body!r}"


def path_of(name, message):
    return f"/v1/actors/account/{quote(name, safe='')}/{message}"


def connect(address):
    return http.client.HTTPConnection(address, timeout=TIMEOUT_SECONDS)


def exchange(connection, path, body=None, key=None, headers=None):
    """A POST if there is a body, which is either bytes or a value to be written as JSON."""
    all_headers = {} if body is None else {"Content-Type": "application/json"}
    if key is not None:
        all_headers["Idempotency-Key"] = key
    if body is not None and not isinstance(body, bytes):
        body = json.dumps(body).encode()
    connection.request("GET" if body is None else "POST", path, body, {**all_headers, **(headers or {})})
    return Response(connection.getresponse())


def request(node, path, body=None, key=None, headers=None):
    """One request on a connection of its own."""
    connection = connect(node.address)
    try:
        return exchange(connection, path, body, key, headers)
    finally:
        connection.close()


def call(node, name, message, body=None, key=None):
    """Repeats the call while that is safe: after status 503, and with a key also after 504."""
    def attempt():
        response = request(node, path_of(name, message), body, key)
        return None if response.status == 503 or (response.status == 504 and key) else response
    return wait_until(f"an outcome of {message} for {name}", attempt, TIMEOUT_SECONDS, poll=0.1)


def balance(node, name):
    response = call(node, name, "balance")
    assert response.status == 200, response
    return int(response.json())


def wait_until_serving(nodes):
    """Until each node takes idempotency keys and knows a leader of every shard."""
    for node in nodes:
        response = call(node, "probe", "deposit", {"cents": 1}, key="probe")
        assert response.status == 200, response

        def knows_all_leaders():
            groups = request(node, "/v1/groups").json()["groups"]
            return sum(1 for x in groups if x["group"].startswith("account/") and x["leader"]) == 32
        wait_until(f"node {node.id} to know all leaders", knows_all_leaders, TIMEOUT_SECONDS, poll=0.1)


def led_shards(node):
    return [x["group"] for x in request(node, "/v1/groups").json()["groups"] if x["role"] == "leader"]


class Subscription:
    """The server-sent events of an account's balance. Nothing is read from the socket until a method is called."""

    def __init__(self, node, name, receive_buffer_bytes=None):
        host, port = node.address.split(":")
        self.connection = connect(node.address)
        self.connection.sock = socket.socket()
        self.connection.sock.settimeout(TIMEOUT_SECONDS)
        if receive_buffer_bytes:
            self.connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_buffer_bytes)
        self.connection.sock.connect((host, int(port)))
        self.connection.request("GET", path_of(name, "balance"), headers={"Accept": "text/event-stream"})
        self.response = self.connection.getresponse()
        assert self.response.status == 200, Response(self.response)

    def next_event(self):
        """None at the end of the stream."""
        fields = {}
        for line in self.response:
            name, _, value = line.decode().rstrip("\n").partition(": ")
            if name:
                fields[name] = value
            elif "data" in fields:
                return Event(fields.get("event", "message"), fields.get("id"), json.loads(fields["data"]))
        return None

    def balances_until(self, cents):
        """All balances that arrive, up to the first one of at least `cents`."""
        seen = []
        while not seen or seen[-1] < cents:
            event = self.next_event()
            assert event, f"the stream has ended after {seen}"
            if event.name == "message":
                seen.append(int(event.data))
        return seen

    def close(self):
        self.response.close()
        self.connection.close()
