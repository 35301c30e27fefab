"""HTTP/2 by hand, for requests that no library would send."""
from __future__ import annotations

import socket
import ssl
from typing import BinaryIO, Iterable

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM, END_HEADERS = 1, 4


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def header_block(fields: Iterable[tuple[str, str]]) -> bytes:
    """Without compression. Each name and value has at most 126 bytes."""
    return b"".join(bytes([0, len(name)]) + name.encode() + bytes([len(value)]) + value.encode()
                    for name, value in fields)


def grpc_call(stream: int, method: str, message: bytes, *more: tuple[str, str]) -> bytes:
    """The frames of a call with one short message."""
    fields = {":method": "POST", ":scheme": "http", ":path": method, "content-type": "application/grpc"}
    return (frame(HEADERS, END_HEADERS, stream, header_block([*fields.items(), *more]))
            + frame(DATA, END_STREAM, stream, b"\0" + len(message).to_bytes(4, "big") + message))


def is_reset(answers: BinaryIO, stream: int) -> bool:
    """Reads until this stream is reset or answered."""
    while True:
        head = answers.read(9)
        assert head, "the connection has ended"
        answers.read(int.from_bytes(head[:3], "big"))
        if int.from_bytes(head[5:], "big") == stream and (head[3] == RST_STREAM or head[4] & END_STREAM):
            return head[3] == RST_STREAM


def read_to_end(link: socket.socket) -> bytes:
    received = b""
    try:
        while more := link.recv(65536):
            received += more
    except (ConnectionError, ssl.SSLError):
        pass
    return received
