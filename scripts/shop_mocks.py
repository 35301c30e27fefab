"""The other services of example-shop: a sign-in without passwords, a payment provider and a carrier."""
from __future__ import annotations

import base64
import http.server
import itertools
import json
import subprocess
import tempfile
import threading
import time
import uuid
from pathlib import Path
from urllib.parse import parse_qs, quote, urlsplit

from accounts_nodes import request

CENTS_MAX = 10_000
SHIPPING_SECONDS = 3


def to_base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class ShopMocks(http.server.ThreadingHTTPServer):
    def __init__(self, port: int, directory: Path, shop_addresses: list[str]) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.url, self.shop_addresses = f"http://127.0.0.1:{port}", shop_addresses
        self.charges: set[str] = set()
        self.parcel_numbers = itertools.count(1)
        self.key_file = directory / "issuer.pem"
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", self.key_file], check=True)

    def public_keys(self) -> object:
        encoded = subprocess.check_output(["openssl", "pkey", "-in", self.key_file, "-pubout", "-outform", "DER"])
        return {"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "mock", "x": to_base64url(encoded[-32:])}]}

    def token(self, user: str, roles: list[str]) -> str:
        claims = {"iss": self.url, "aud": "shop", "sub": user, "roles": roles, "exp": int(time.time()) + 86400}
        text = ".".join(to_base64url(json.dumps(x).encode()) for x in ({"alg": "EdDSA", "kid": "mock"}, claims))
        with tempfile.NamedTemporaryFile() as file:  # OpenSSL can't sign a stream with Ed25519.
            Path(file.name).write_text(text)
            return text + "." + to_base64url(subprocess.check_output(
                ["openssl", "pkeyutl", "-sign", "-rawin", "-inkey", self.key_file, "-in", file.name]))

    def ship(self, order: str) -> None:
        """Calls the shop's webhook until a node has given an outcome."""
        parcel, token = f"parcel-{next(self.parcel_numbers)}", self.token("carrier", ["carrier"])
        for address in itertools.cycle(self.shop_addresses):
            time.sleep(SHIPPING_SECONDS)
            path = f"/v1/actors/order/{quote(order, safe='')}/shipped"
            if request(address, path, json.dumps({"parcel": parcel}), parcel, token)[0] not in (0, 429, 503, 504):
                return


class Handler(http.server.BaseHTTPRequestHandler):
    server: ShopMocks

    def answer(self, status: int, body: str) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Access-Control-Allow-Origin", "*")
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self) -> None:
        query = parse_qs(urlsplit(self.path).query)
        if "user" in query:
            self.answer(200, self.server.token(query["user"][0], query.get("role", [])))
        else:
            self.answer(404, "Ask for /token?user=NAME, and optionally &role=ROLE.\n")

    def do_POST(self) -> None:
        body, key = self.rfile.read(int(self.headers.get("Content-Length", 0))), self.headers["Idempotency-Key"]
        if self.path == "/charges" and key not in self.server.charges:
            charge = json.loads(body)
            if charge["cents"] > CENTS_MAX:
                return self.answer(402, "the card's limit is exceeded")
            self.server.charges.add(key)
            threading.Thread(target=self.server.ship, args=(charge["order"],), daemon=True).start()
        self.answer(200, json.dumps({"id": uuid.uuid5(uuid.NAMESPACE_URL, key).hex}))

    def log_message(self, format: str, *arguments: object) -> None:
        pass
