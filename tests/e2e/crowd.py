#!/usr/bin/env python3
"""Connections that do a node no good: they hold what they have, say what nobody needs, and come again when they are
closed. Once a second a line of JSON says what they are up to; they end with standard input.

usage: crowd.py --connections N --kind KIND[,KIND...] PORT...     ports of nodes that the caller started, on loopback
"""
import argparse
import errno
import json
import os
import random
import resource
import select
import socket
import ssl
import sys
import time
from collections import deque
from collections.abc import Callable, Iterator

# The hello of docs/internals/wire-format.md, as far as it goes before it names anybody.
HALF_HELLO = bytes.fromhex("31000000 29105ac8 01004361 b45c39c7 9fa6636175637573 0201 00 cf01234567")
GET = b"GET /livez HTTP/1.1\r\nHost: node\r\n\r\n"
POST = b"POST /livez HTTP/1.1\r\nHost: node\r\nTransfer-Encoding: chunked\r\n\r\n"
LARGE_POST = b"POST /livez HTTP/1.1\r\nHost: node\r\nContent-Length: 2000000\r\n\r\n"

Kind = Callable[[], Iterator[bytes]]


def once(text: bytes) -> Kind:
    def pieces() -> Iterator[bytes]:
        yield text
    return pieces


def then_forever(first: bytes, rest: Callable[[], bytes]) -> Kind:
    def pieces() -> Iterator[bytes]:
        yield first
        while True:
            yield rest()
    return pieces


def client_hello() -> bytes:
    """What a client of TLS says first. The node answers with its certificate and waits for the rest."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    said = ssl.MemoryBIO()
    try:
        context.wrap_bio(ssl.MemoryBIO(), said, server_hostname="127.0.0.1").do_handshake()
    except ssl.SSLWantReadError:
        pass
    return said.read()


def byte_by_byte() -> Iterator[bytes]:
    for byte in b"GET /livez HTTP/1.1\r\nHost: " + b"a" * 10000:
        yield bytes([byte])


# What each says, a piece a second.
KINDS: dict[str, Kind] = {
    "silence": once(b""),
    "byte_a_second": byte_by_byte,
    "half_hello": once(HALF_HELLO),
    "half_handshake": once(client_hello()),
    "endless_header": then_forever(GET[:-2], lambda: b"X-More: " + b"a" * 1000 + b"\r\n"),
    "garbage": then_forever(b"", lambda: os.urandom(200)),
    "endless_requests": then_forever(GET, lambda: GET),  # Nobody reads the answers.
    "endless_body": then_forever(POST, lambda: b"2000\r\n" + b"a" * 0x2000 + b"\r\n"),
    "announced_body": then_forever(LARGE_POST, lambda: b"a" * 100),
}
STEP = 0.05
FIRST_PER_STEP = 200  # Until all have connected once, which takes less time than they are given to say something.
AGAIN_SECONDS = 4  # Who was closed comes again within this time.


class Visitor:
    def __init__(self, port: int, kind: Kind) -> None:
        self.kind = kind
        self.pieces = kind()
        self.unsent = b""
        self.socket = socket.socket()
        self.socket.setblocking(False)
        self.is_connecting = self.socket.connect_ex(("127.0.0.1", port)) in (0, errno.EINPROGRESS)

    def speak(self) -> None:
        text = self.unsent or next(self.pieces, b"")
        self.unsent = text
        try:
            self.unsent = text[self.socket.send(text):]
        except BlockingIOError:
            pass


class Crowd:
    def __init__(self, ports: list[int], kinds: list[Kind], count: int) -> None:
        self.ports = ports
        self.poll = select.epoll()
        self.visitors: dict[int, Visitor] = {}
        self.turns: deque[int] = deque()  # Who speaks next.
        self.missing = deque(kinds[i % len(kinds)] for i in range(count))
        self.begun = 0
        self.ended = 0

    def connect(self) -> None:
        one = Visitor(random.choice(self.ports), self.missing.popleft())
        if not one.is_connecting:
            one.socket.close()
            self.missing.append(one.kind)
            return
        self.begun += 1
        file = one.socket.fileno()
        self.visitors[file] = one
        self.turns.append(file)
        self.poll.register(file, select.EPOLLRDHUP)  # What the node answers stays unread.
        self.speak(file)

    def drop(self, file: int) -> None:
        self.poll.unregister(file)
        self.turns.remove(file)
        one = self.visitors.pop(file)
        one.socket.close()
        self.missing.append(one.kind)
        self.ended += 1

    def speak(self, file: int) -> None:
        try:
            self.visitors[file].speak()
        except OSError:
            self.drop(file)

    def step(self, may_connect: int) -> None:
        for _ in range(min(may_connect, len(self.missing))):
            self.connect()
        for _ in range(int(len(self.turns) * STEP)):
            self.turns.rotate(-1)
            self.speak(self.turns[-1])
        for file, _ in self.poll.poll(0, 10000):
            self.drop(file)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--connections", type=int, required=True)
    parser.add_argument("--kind", required=True)
    parser.add_argument("ports", type=int, nargs="+")
    arguments = parser.parse_args()
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    kinds = [KINDS[x] for x in arguments.kind.split(",")]
    crowd = Crowd(arguments.ports, kinds, arguments.connections)
    again_per_step = max(1, int(arguments.connections / AGAIN_SECONDS * STEP))
    told = time.monotonic()
    while not select.select([sys.stdin], [], [], STEP)[0]:
        is_complete = crowd.begun >= arguments.connections
        crowd.step(again_per_step if is_complete else FIRST_PER_STEP)
        if time.monotonic() >= told + 1:
            told = time.monotonic()
            report = {"at": told, "is_complete": is_complete, "open": len(crowd.visitors), "ended": crowd.ended}
            print(json.dumps(report), flush=True)


if __name__ == "__main__":
    main()
