"""A node of example-accounts with certificates and tokens, and walks over all its routes and frames."""
import contextlib
import functools
import http.client
import json
import re
import ssl
import subprocess

import frames
from accounts_cluster import AccountsNode
from e2e import BUILD, QUICK_CAF, ROOT, ProcessTest, free_ports

CALLER, OPERATOR = "caller-token-0123456789", "operator+token/0123456789=="
TOKENS = f"caller {CALLER}\noperator {OPERATOR}\n"
BALANCE = "/v1/actors/account/alice/balance"
METHODS = ["GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS"]


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


@functools.cache
def routes_in_source():
    """Every literal that looks like a path. Routers spell their verbs as separate words, so the paths below /v1 are
    also continued with a name and each word that stands in a router's file."""
    paths, words = {"/"}, set()
    for file in (x for folder in ("actors", "transport") for x in (ROOT / folder).rglob("*.?pp")):
        text = file.read_text()
        found = re.findall(r'"(/[a-z][\w./*-]*)[?"]', text)
        paths.update(found)
        if re.search(r'"/v1|[.>]path\b', text):
            words.update(re.findall(r'"/?([a-z][a-z-]*)"', text))
    literal = {x.replace("*", "account") for x in paths}
    continued = {f"{x.rstrip('/')}/1/{word}" for x in literal if x.count("/") - x.endswith("/") == 2
                 and x.startswith("/v1/") for word in words}
    return sorted(literal), sorted(continued)


def is_for_callers(path):
    return (path.startswith(("/v1/actors/", "/v1/search/"))
            or path in ("/v1/subscriptions", "/v1/openapi.json", "/livez", "/readyz"))


class AccessTest(ProcessTest):
    host = "127.0.0.1"

    def setUp(self):
        super().setUp()
        self.port, self.admin = free_ports(2)
        self.tokens = self.directory / "tokens"
        self.tokens.touch(0o600)
        self.tokens.write_text(TOKENS)
        self.make_credentials()

    def make_credentials(self):
        for words in (["ca"], ["node", "127.0.0.1"], ["client", "anna"], ["caller", "shop"]):
            self.assertEqual(self.tool("cert", *words).returncode, 0)
        self.tls = [f"--tls-cert={self.directory}/node-127.0.0.1.pem", f"--tls-ca={self.directory}/ca.pem",
                    f"--tls-key={self.directory}/node-127.0.0.1-key.pem"]
        self.secured = [*self.tls, f"--tokens-file={self.tokens}"]

    def tool(self, *words):
        return subprocess.run([BUILD / "bin/caucus", *words], cwd=self.directory, capture_output=True, text=True,
                              timeout=120)

    def node(self, *options):
        node = AccountsNode(self.directory / "node-1", [*QUICK_CAF, f"--admin={self.host}:{self.admin}", *options])
        self.addCleanup(node.kill)
        return node

    def start(self, *options):
        return self.node(f"--members=1={self.host}:{self.port}", *options).start()

    def log(self):
        return (self.directory / "node-1.log").read_text()

    def context(self, certificate=None):
        context = ssl.create_default_context(cafile=self.directory / "ca.pem")
        if certificate:
            context.load_cert_chain(self.directory / f"{certificate}.pem", self.directory / f"{certificate}-key.pem")
        return context

    def https(self, certificate=None):
        link = http.client.HTTPSConnection(self.host, self.port, timeout=60, context=self.context(certificate))
        self.addCleanup(link.close)
        return link

    def http(self, port=None):
        link = http.client.HTTPConnection(self.host, port or self.port, timeout=60)
        self.addCleanup(link.close)
        return link

    @staticmethod
    def ask(link, path, headers=None, method="GET"):
        link.request(method, path, b"{}" if method in ("POST", "PUT") else None,
                     {"Content-Type": "application/json", **(headers or {})})
        answer = link.getresponse()
        answer.body = answer.read()
        return answer

    def is_admitted(self, *request):
        return self.ask(*request).status not in (401, 403)

    def check_refused(self, answer, status, code):
        told = json.loads(answer.body)
        self.assertEqual((answer.status, told["error"], told["outcome"]), (status, code, "not_executed"), told)

    def walk(self, visitors, status, open_path=None):
        """All routes but those for callers, and but `open_path`, must answer with this status."""
        literal, continued = routes_in_source()
        for known in ("/metrics", "/v1/init", "/v1/groups/1/backup", "/v1/nodes/1/drain", "/v1/kinds/1/state"):
            self.assertIn(known, literal + continued)
        lookalikes = ["/v1/actors", "/v1/actorsx/a", "/v1/openapi.json/", "//v1/actors/a/b/c", "/v1/%61ctors/a/b/c",
                      "/v1/status?/v1/actors/", "/livez/../metrics", "/not/yet/invented"]
        requests = [(method, path) for path in literal + lookalikes for method in METHODS]
        requests += [("POST", path) for path in continued]
        for link, headers in visitors:
            for method, path in requests:
                if not is_for_callers(path) and path not in ("/v1/frames", open_path):  # Frames have their own test.
                    self.assertEqual(self.ask(link, path, headers, method).status, status, (method, path, headers))

    def answer_to(self, layers, data):
        """The first frame that the node sends, and what came with it; nothing if it hangs up. Each layer is "tunnel",
        "grpc" or a context for TLS."""
        link = frames.Plain(self.port, self.host)
        with contextlib.closing(link.socket):
            for layer in layers:
                link = (frames.Tunnel(link, CALLER) if layer == "tunnel" else frames.GrpcCall(link) if layer == "grpc"
                        else frames.Encrypted(link, layer))
            link.send(data)
            head = link.read(16)
            return head and head + link.read(16 + int.from_bytes(head[:4], "little") - len(head))

    def check_frames(self, roles):
        caller, nobody = self.context("caller-shop"), self.context()
        as_client = frames.hello(frames.ROLES["client"])
        anna = self.context("client-anna")
        for layers in ([anna], ["tunnel", anna], ["grpc", anna]):
            is_accepted, reason, cluster, _ = frames.parse_reply(self.answer_to(layers, as_client))
            self.assertTrue(is_accepted, reason)
        for layers in (["grpc"], ["grpc", nobody], ["grpc", caller], ["grpc", anna]):  # It leads to no route at all.
            self.assertEqual(self.answer_to(layers, b"GET /livez HTTP/1.1\r\nHost: node\r\n\r\n"), b"", layers)
        others = [frames.frame(x, b"" if name == "keep_alive" else b"\x90")
                  for name, x in frames.KINDS.items() if name != "hello"]
        self.assertGreaterEqual(len(others), 6)
        for layers, why in (([], "only encrypted"), ([nobody], "no certificate"), ([caller], "is for callers"),
                            (["tunnel"], "only encrypted"), ([caller, "tunnel"], "only encrypted"),
                            (["tunnel", caller], "is for callers"), ([nobody, "tunnel", nobody], "no certificate"),
                            (["grpc"], "only encrypted"), (["grpc", nobody], "no certificate"),
                            (["grpc", caller], "is for callers")):
            for other in others:
                self.assertEqual(self.answer_to(layers, other), b"", (layers, other))
            for role in roles:
                hello = frames.hello(role, cluster, sender=2, to=1)
                for other in [b"", *others]:
                    is_accepted, reason, _, rest = frames.parse_reply(self.answer_to(layers, hello + other))
                    self.assertEqual((is_accepted, rest), (False, b""), (layers, role))
                    self.assertIn(why, reason)
