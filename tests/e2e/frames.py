"""Speaks the frames of docs/internals/wire-format.md, directly or through TLS, WebSockets and gRPC."""
import re
import socket
import ssl
import struct

from e2e import ROOT


def enumerators(header, name):
    """The names and numbers of an enumeration in the source."""
    body = re.search(rf"enum class {name}\b.*?{{(.*?)}};", (ROOT / header).read_text(), re.DOTALL)[1]
    return {x: int(number) for x, number in re.findall(r"(?m)^\s*(\w+) = (\d+)", body)}


KINDS = enumerators("transport/wire_format.hpp", "frame_kind")
ROLES = enumerators("transport/hello.hpp", "peer_role")


def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


def frame(kind, body):
    head = struct.pack("<IIBB2s", len(body), crc32c(body), kind, 0, b"Ca")
    return head + struct.pack("<I", crc32c(head)) + body


def hello(role, cluster=0, sender=0, to=0):
    def numbers(*values):
        return b"".join(b"\xcf" + struct.pack(">Q", x) for x in values)
    return frame(KINDS["hello"], b"\xdc\x00\x12\xa6caucus" + numbers(3, 1, role, cluster, sender, 1, 1, 0) + b"\xa0"
                 + numbers(to, 1, 0) + b"\xc2" + numbers(0, 0, 0, 0))


def parse_reply(data):
    """Whether a hello_reply accepts, its reason and its cluster; and the bytes after it."""
    length, _, kind = struct.unpack_from("<IIB", data)
    assert kind == KINDS["hello_reply"], data
    body, values = data[19:16 + length], []
    while body:
        tag, body = body[0], body[1:]
        width = {0xcc: 1, 0xcd: 2, 0xce: 4, 0xcf: 8, 0xd9: 1, 0xda: 2}.get(tag, 0)
        value, body = int.from_bytes(body[:width], "big") if width else tag, body[width:]
        if tag in (0xd9, 0xda) or 0xa0 <= tag < 0xc0:
            size = value if width else tag - 0xa0
            value, body = body[:size].decode(), body[size:]
        values.append(tag == 0xc3 if tag in (0xc2, 0xc3) else value)
    return values[3], values[5], values[6], data[16 + length:]


class Layer:
    def receive(self):
        """Some bytes; none at the end."""
        raise NotImplementedError

    def read(self, count):
        """Fewer only at the end. It may return more."""
        data = b""
        while len(data) < count and (more := self.receive()):
            data += more
        return data


class Plain(Layer):
    def __init__(self, port, host="127.0.0.1"):
        self.socket = socket.create_connection((host, port), timeout=60)

    def send(self, data):
        self.socket.sendall(data)

    def receive(self):
        try:
            return self.socket.recv(65536)
        except ConnectionResetError:
            return b""


class Encrypted(Layer):
    def __init__(self, below, context):
        self.below, self.incoming, self.outgoing = below, ssl.MemoryBIO(), ssl.MemoryBIO()
        self.tls = context.wrap_bio(self.incoming, self.outgoing, server_hostname="127.0.0.1")
        self.pump(self.tls.do_handshake)

    def pump(self, step):
        while True:
            try:
                return step()
            except ssl.SSLWantReadError:
                pass
            except ssl.SSLZeroReturnError:
                return b""
            finally:
                if self.outgoing.pending:
                    self.below.send(self.outgoing.read())
            if not (data := self.below.receive()):
                return b""
            self.incoming.write(data)

    def send(self, data):
        self.pump(lambda: self.tls.write(data))

    def receive(self):
        return self.pump(lambda: self.tls.read(65536))


class Framed(Layer):
    """A layer that has frames of its own."""

    def __init__(self, below):
        self.below, self.unread = below, b""

    def take(self, count):
        self.unread += self.below.read(count - len(self.unread))
        taken, self.unread = self.unread[:count], self.unread[count:]
        return taken


class Tunnel(Framed):
    def __init__(self, below, token):
        super().__init__(below)
        below.send(f"GET /v1/frames HTTP/1.1\r\nHost: node\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                   f"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n"
                   f"Authorization: Bearer {token}\r\n\r\n".encode())
        head = b""
        while not head.endswith(b"\r\n\r\n") and (byte := self.take(1)):
            head += byte
        assert head.startswith(b"HTTP/1.1 101"), head

    def send(self, data):
        size = bytes([0x80 | len(data)]) if len(data) < 126 else b"\xfe" + struct.pack(">H", len(data))
        self.below.send(b"\x82" + size + bytes(4) + data)  # The mask is zero.

    def receive(self):
        head = self.take(2)
        if len(head) < 2 or head[0] & 15 == 8:  # A frame that closes the WebSocket.
            return b""
        return self.take(head[1] if head[1] < 126 else int.from_bytes(self.take(2 if head[1] == 126 else 8), "big"))


class GrpcCall(Framed):
    """The one call of an HTTP/2 connection (RFC 9113). It needs no library, so another user can make it, too."""
    DATA, HEADERS, RESET, SETTINGS, WINDOW_UPDATE = 0, 1, 3, 4, 8
    END_STREAM, END_HEADERS, INITIAL_WINDOW_SIZE, WINDOW = 1, 4, 4, 1 << 30

    def __init__(self, below):
        super().__init__(below)
        self.messages = b""
        fields = {":method": "POST", ":scheme": "http", ":path": "/caucus.v1.Frames/Exchange", ":authority": "node",
                  "content-type": "application/grpc", "te": "trailers"}
        literals = b"".join(b"\0%c%b%c%b" % (len(name), name.encode(), len(value), value.encode())
                            for name, value in fields.items())
        below.send(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
                   + self.frame(self.SETTINGS, struct.pack(">HI", self.INITIAL_WINDOW_SIZE, self.WINDOW), stream=0)
                   + self.frame(self.WINDOW_UPDATE, struct.pack(">I", self.WINDOW), stream=0)
                   + self.frame(self.HEADERS, literals, self.END_HEADERS))

    @staticmethod
    def frame(kind, body, flags=0, stream=1):
        return len(body).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + body

    def send(self, data):
        for at in range(0, len(data), 127):  # So a chunk's length has one byte.
            chunk = b"\x0a%c%b" % (len(data[at:at + 127]), data[at:at + 127])
            self.below.send(self.frame(self.DATA, struct.pack(">BI", 0, len(chunk)) + chunk))

    def receive(self):
        while len(self.messages) < (end := 5 + int.from_bytes(self.messages[1:5], "big")):
            head = self.take(9)
            if len(head) < 9 or head[3] == self.RESET or (head[3] == self.HEADERS and head[4] & self.END_STREAM):
                return b""
            body = self.take(int.from_bytes(head[:3], "big"))
            self.messages += body if head[3] == self.DATA else b""
        chunk, self.messages = self.messages[6:end], self.messages[end:]
        last_of_length = next(i for i, byte in enumerate(chunk) if byte < 128)
        return chunk[last_of_length + 1:]
