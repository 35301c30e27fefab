"""A test with members that have etcd's flags, and with certificates and users for them."""
from __future__ import annotations

import http.client
import json
import ssl
from pathlib import Path
from typing import Any, Sequence

from certificates import CertificateTest
from e2e import free_ports, wait_until
from etcd_members import STORE, Server, ServerTest
from store_cluster import Answer, b64


class Member:
    """Member N has the address 127.0.0.N. With TLS, its certificate is mN, from the authority ca."""

    server: Server

    def __init__(self, directory: Path, number: int, peers: str, clients: str) -> None:
        self.name, self.host = f"m{number}", f"127.0.0.{number}"
        self.data = directory / self.name
        self.client, self.peer = (f"{self.host}:{port}" for port in free_ports(2))
        self.client_url, self.peer_url = f"{clients}://{self.client}", f"{peers}://{self.peer}"

    def peer_files(self) -> list[str]:
        return [f"--peer-cert-file={self.name}.pem", f"--peer-key-file={self.name}-key.pem",
                "--peer-trusted-ca-file=ca.pem"]

    def flags(self, cluster: Sequence[Member]) -> list[str]:
        client_files = [f"--cert-file={self.name}.pem", f"--key-file={self.name}-key.pem", "--trusted-ca-file=ca.pem",
                        "--client-cert-auth"]
        return [f"--name={self.name}", f"--data-dir={self.data}", "--heartbeat-interval=20", "--bcrypt-cost=4",
                f"--listen-peer-urls={self.peer_url}", f"--initial-advertise-peer-urls={self.peer_url}",
                f"--listen-client-urls={self.client_url}", f"--advertise-client-urls={self.client_url}",
                "--initial-cluster=" + ",".join(f"{x.name}={x.peer_url}" for x in cluster),
                *(self.peer_files() if self.peer_url.startswith("https") else []),
                *(client_files if self.client_url.startswith("https") else [])]

    def await_log(self, text: str) -> None:
        self.server.wait_for(text, lambda: text in self.server.log.read_text())


class DropInTest(CertificateTest, ServerTest):
    def setUp(self) -> None:
        super().setUp()
        self.require("etcdctl")
        self.members: list[Member] = []
        self.authority("ca")
        for name in ("root", "shop"):
            self.sign(name, "ca", ["extendedKeyUsage=clientAuth"])

    def plan(self, count: int, peers: str = "http", clients: str = "http") -> list[Member]:
        for _ in range(count):
            self.members.append(member := Member(self.directory, len(self.members) + 1, peers, clients))
            self.certify(member.name, names=f"IP:{member.host}")
        return self.members[-count:]

    def launch(self, member: Member, *flags: str, program: str = STORE) -> None:
        member.server = self.serve(member.name, program, *member.flags(self.members), *flags)

    def launch_all(self, *flags: str, program: str = STORE) -> None:
        for member in self.members:
            self.launch(member, *flags, program=program)
        for member in self.members:
            self.put(member)

    def context(self, name: str) -> ssl.SSLContext:
        """Shows this certificate, however weak it is, and believes any."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.set_ciphers("DEFAULT:@SECLEVEL=0")
        context.load_cert_chain(self.directory / f"{name}.pem", self.directory / f"{name}-key.pem")
        return context

    def link(self, url: str, name: str) -> http.client.HTTPConnection:
        address = url.partition("://")[2]
        if url.startswith("https"):
            return http.client.HTTPSConnection(address, context=self.context(name), timeout=60)
        return http.client.HTTPConnection(address, timeout=60)

    def ask(self, url: str, path: str, body: Any = None, name: str = "root", token: str = "") -> Answer:
        link = self.link(url, name)
        try:
            link.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body),
                         {"Content-Type": "application/json", **({"Authorization": token} if token else {})})
            return Answer(link.getresponse())
        finally:
            link.close()

    def call(self, member: Member, path: str, token: str = "", **fields: Any) -> Any:
        """Repeats a call of the JSON gateway until it succeeds."""
        answers = []

        def succeeds() -> bool:
            answers.append(self.ask(member.client_url, f"/v3/{path}", fields, token=token))
            return answers[-1].status == 200
        try:
            member.server.wait_for(path, succeeds)
        except AssertionError as error:
            raise AssertionError(f"{error}\nThe last answer: {[x.body for x in answers[-1:]]}") from None
        return answers[-1].json()

    def put(self, member: Member, key: str = "payroll", value: str = "only-for-root", token: str = "") -> None:
        self.call(member, "kv/put", token, key=b64(key), value=b64(value))

    def log_in(self, member: Member, user: str) -> str:
        return str(self.call(member, "auth/authenticate", name=user, password=user)["token"])

    def enable_users(self, member: Member) -> None:
        """Each user's password is its name. shop has no permissions."""
        for name in ("root", "shop"):
            self.call(member, "auth/user/add", name=name, password=name)
        self.call(member, "auth/user/grant", user="root", role="root")
        self.call(member, "auth/enable")

    def await_page(self, url: str, path: str, text: str) -> None:
        wait_until(f"{text} at {path}", lambda: text.encode() in self.ask(url, path).body, 60, 0.1)
