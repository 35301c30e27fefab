#!/usr/bin/env python3
"""Generated requests with sound and unsound framing, for the servers of HTTP/1.1 and HTTP/2.

Each request puts a key of its own, so the store shows what was executed. CAUCUS_FRAMING_ROUNDS sets their number.
"""
from __future__ import annotations

import base64
import contextlib
import os
import random
import re
import socket

from drop_in_case import DropInTest
from e2e import skips
from http2_frames import (DATA, END_HEADERS, END_STREAM, HEADERS, PREFACE, SETTINGS, WINDOW_UPDATE, frame, grpc_call,
                          header_block, is_reset, read_to_end)
from store_cluster import b64

ROUNDS = int(os.environ.get("CAUCUS_FRAMING_ROUNDS", "400"))
CHUNKED = "Transfer-Encoding: chunked"
BAD_CODINGS = ["gzip", "identity", "", "chunked, gzip", "gzip, chunked", "chunked, chunked", "xchunked", "chunked;q=1",
               '"chunked"', ",chunked", "chunked\v", "chunked x"]
BAD_LENGTHS = ["-1", "+5", "0x5", "5 5", "5,6", "", "5.0", "9" * 25]
FAILING_CONDITION = ("if-match", '"999999999"')  # As a header, it would refuse the put.


def split_at_random(dice: random.Random, data: bytes) -> list[bytes]:
    cuts = sorted({0, len(data), *(dice.randint(0, len(data)) for _ in range(dice.randrange(5)))})
    return [data[begin:end] for begin, end in zip(cuts, cuts[1:])]


def http1_request(dice: random.Random, start: str, body: bytes) -> tuple[bytes, list[int]]:
    """A request, and the statuses that it must get."""
    def chunks(extension: bytes = b"", trailer: str = "") -> bytes:
        return b"".join(b"%x%s\r\n%s\r\n" % (len(x), extension, x) for x in split_at_random(dice, body)) \
            + f"0\r\n{trailer}\r\n".encode()
    length, long = f"Content-Length: {len(body)}", dice.choice([17_000, 70_000, 600_000])
    coding = "Transfer-Encoding: " + dice.choice(BAD_CODINGS)
    version, headers, payload, statuses = dice.choice([
        (1, [length], body, [200]),
        (1, [dice.choice([CHUNKED, CHUNKED.upper()])], chunks(dice.choice([b"", b";a=b"])), [200]),
        (1, [CHUNKED], chunks(trailer="%s: %s\r\nOrigin: http://other.example\r\n" % FAILING_CONDITION), [200]),
        (1, [coding], dice.choice([body, chunks()]), [400]),
        (1, [dice.choice([coding, CHUNKED]), dice.choice([length, CHUNKED])], chunks(), [400]),
        (1, [dice.choice(["Transfer-Encoding : chunked", f"A: b\n{CHUNKED}", f"A: b\r{CHUNKED}"])], chunks(), [400]),
        (0, [CHUNKED], chunks(), [400]),
        (1, ["Content-Length: " + dice.choice(BAD_LENGTHS)], body, [400]),
        (1, [length, "Content-Length: 0"], body, [400]),
        (1, [length], body[:dice.randrange(len(body))], []),
        (1, [CHUNKED], chunks()[:-dice.randint(1, 8)], []),
        (1, [CHUNKED], dice.choice([b"1", b"-1", b"0x1", b"f" * 17, b"1\n"]) + b"\r\n%s\r\n0\r\n\r\n" % body, [400]),
        (1, [CHUNKED], chunks(b";a=" + b"x" * long), [431]),
        (1, [CHUNKED], chunks(trailer=dice.choice([f"A: {'x' * long}\r\n", "A: b\r\n" * (long // 6)])), [431])])
    dice.shuffle(headers)
    head = [f"{start} HTTP/1.{version}", "Host: localhost", "Content-Type: application/json", *headers, "", ""]
    return "\r\n".join(head).encode() + payload, statuses


def http2_request(dice: random.Random, stream: int, key: str, value: bytes) -> tuple[bytes, bool]:
    """A put as a page or by gRPC, and whether it is sound."""
    is_grpc = dice.random() < 0.5
    message = bytes([10, len(key)]) + key.encode() + bytes([18, len(value)]) + value
    body = len(message).to_bytes(5, "big") + message if is_grpc else value
    fields = ([(":method", "POST"), (":path", "/etcdserverpb.KV/Put"), ("content-type", "application/grpc")]
              if is_grpc else [(":method", "PUT"), (":path", f"/v1/data/{key}")])
    length = ("content-length", str(len(body)))
    other = ("content-length", str(len(body) + dice.choice([-len(body), -1, 1, 100])))
    more, is_sound = dice.choice([([], True), ([length], True), ([other], False), ([other, length], False),
                                  ([("content-length", dice.choice(BAD_LENGTHS))], False), ([fields[1]], False),
                                  ([("transfer-encoding", "chunked")], False)])
    end = dice.choice([frame(DATA, END_STREAM, stream, b""),
                       frame(HEADERS, END_HEADERS | END_STREAM, stream, header_block([FAILING_CONDITION, length]))])
    return (frame(HEADERS, END_HEADERS, stream, header_block(fields + more))
            + b"".join(frame(DATA, 0, stream, x) for x in split_at_random(dice, body)) + end), is_sound


class Framing(DropInTest):
    def setUp(self) -> None:
        super().setUp()
        self.member, = self.plan(1)
        self.launch_all()
        self.dice = random.Random(ROUNDS)

    def open_socket(self, address: str) -> socket.socket:
        link = socket.create_connection(("127.0.0.1", int(address.split(":")[1])), timeout=60)
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return link

    def statuses_for(self, address: str, request: bytes) -> list[int]:
        with self.open_socket(address) as link:
            with contextlib.suppress(OSError):  # The refusal may come before the request's end.
                for piece in split_at_random(self.dice, request):
                    link.sendall(piece)
                link.shutdown(socket.SHUT_WR)
            return [int(x) for x in re.findall(rb"HTTP/1\.1 (\d+)", read_to_end(link))]

    def stored(self) -> dict[str, bytes]:
        found = self.call(self.member, "kv/range", key=b64("k"), range_end=b64("l")).get("kvs", [])
        return {base64.b64decode(x["key"]).decode(): base64.b64decode(x.get("value", "")) for x in found}

    def test_http1_on_the_client_port_executes_only_sound_requests(self) -> None:
        expected = {}
        hidden = b"PUT /v1/data/k-hidden HTTP/1.1\r\nContent-Length: 1\r\n\r\nx"
        for number in range(ROUNDS):
            request, statuses = http1_request(self.dice, f"PUT /v1/data/k{number}", hidden)
            self.assertEqual(self.statuses_for(self.member.client, request), statuses, request[:400])
            if statuses == [200]:
                expected[f"k{number}"] = hidden
        self.assertEqual(self.stored(), expected)

    def test_http1_on_the_nodes_port_has_the_same_rules(self) -> None:
        for _ in range(ROUNDS):
            request, statuses = http1_request(self.dice, "POST /v1/log-level", b'{"level": "info"}')
            self.assertEqual(self.statuses_for(self.member.peer, request), statuses, request[:400])

    def test_http2_executes_only_sound_requests(self) -> None:
        expected = {}
        with self.open_socket(self.member.client) as link, link.makefile("rb") as answers:
            link.sendall(PREFACE + frame(SETTINGS, 0, 0, b"") + frame(WINDOW_UPDATE, 0, 0, b"\x40\0\0\0"))
            for stream in range(1, 2 * ROUNDS, 2):
                value = self.dice.randbytes(self.dice.randint(6, 100))
                request, is_sound = http2_request(self.dice, stream, f"k{stream}", value)
                for piece in split_at_random(self.dice, request):
                    link.sendall(piece)
                self.assertEqual(is_reset(answers, stream), not is_sound, request)
                if is_sound:
                    expected[f"k{stream}"] = value
        self.assertEqual(self.stored(), expected)

    def test_damaged_requests_do_not_end_the_node(self) -> None:
        for _ in range(ROUNDS):
            for start, request in ((b"", http1_request(self.dice, "PUT /v1/data/k", b"a value")[0]),
                                   (PREFACE + frame(SETTINGS, 0, 0, b""), http2_request(self.dice, 1, "k", b"v")[0])):
                at = self.dice.randrange(4, min(len(request), 200))
                noise = self.dice.choice([b"", b"\r", b"\n", b"\r\n", b" ", b"0", b";", self.dice.randbytes(1)])
                self.statuses_for(self.member.client, start + request[:at] + noise + request[at + 1:])
        self.put(self.member)

    def test_a_call_is_not_started_after_its_deadline(self) -> None:
        with self.open_socket(self.member.client) as link, link.makefile("rb") as answers:
            link.sendall(PREFACE + frame(SETTINGS, 0, 0, b""))
            for stream, timeout in ((1, "0n"), (3, "1H")):
                link.sendall(grpc_call(stream, "/etcdserverpb.KV/Put", b"\x0a\x02k%d" % stream,
                                       ("grpc-timeout", timeout)))
                self.assertFalse(is_reset(answers, stream))
        self.assertEqual(list(self.stored()), ["k3"])

    def test_headers_beyond_the_limit_are_not_scanned(self) -> None:
        """A scan would find the zero byte, and reset the stream instead of answering."""
        indexed = b"\x40\x01a\x7e" + b"x" * 126
        start, invalid = header_block([(":method", "GET"), (":path", "/version")]), header_block([("b", "\0" * 126)])
        with self.open_socket(self.member.client) as link, link.makefile("rb") as answers:
            link.sendall(PREFACE + frame(SETTINGS, 0, 0, b""))
            for stream, repetitions in ((1, 0), (3, 10_000)):
                link.sendall(frame(HEADERS, END_HEADERS | END_STREAM, stream,
                                   start + indexed + b"\xbe" * repetitions + invalid))
                self.assertEqual(is_reset(answers, stream), repetitions == 0)


if __name__ == "__main__":
    skips.main(verbosity=2)
