#!/usr/bin/env python3
"""caucus-kv runs with the command line and the certificates of kubeadm's etcd pod."""
from __future__ import annotations

import http.client
import json
import ssl

from e2e import skips
from etcd_members import STORE, ServerTest, run
from kubeadm_layout import NODE_NAME, POD_FLAGS, PROBES, Pod, etcdctl_command, make_certificates
from store_cluster import Answer, ask, b64

HOST = "127.0.0.2"  # Stands for the machine's own address.


class KubeadmPod(ServerTest):
    def setUp(self) -> None:
        super().setUp()
        self.require("openssl", "etcdctl")
        self.pki = self.directory / "pki"
        make_certificates(self.pki, HOST)
        self.pod = Pod(NODE_NAME, HOST)
        data = self.directory / "data"
        data.mkdir(mode=0o700)  # kubeadm creates it.
        self.server = self.serve(NODE_NAME, STORE, *self.pod.flags(POD_FLAGS, self.pki, data))

    def check_probes(self) -> None:
        def probe(kind: str) -> Answer:
            return ask(self.pod.metrics_address, "GET", PROBES[kind])
        self.server.wait_for("the startup probe to pass", lambda: probe("startup").status == 200)
        for kind in PROBES:
            answer = probe(kind)
            self.assertEqual((answer.status, answer.body.strip()), (200, b"ok"), kind)
        # The probes of kubeadm 1.30 and earlier.
        for path in ("/health?exclude=NOSPACE&serializable=true", "/health?serializable=false"):
            self.assertEqual(ask(self.pod.metrics_address, "GET", path).json()["health"], "true")

    def etcdctl(self, *words: str) -> str:
        return run(*etcdctl_command(self.pki, self.pod.local_address), *words).stdout

    def read_over_https(self, address: str, certificate: str) -> Answer:
        context = ssl.create_default_context(cafile=self.pki / "etcd/ca.crt")
        if certificate:
            context.load_cert_chain(self.pki / f"{certificate}.crt", self.pki / f"{certificate}.key")
        link = http.client.HTTPSConnection(address, context=context, timeout=60)
        self.addCleanup(link.close)
        link.request("POST", "/v3/kv/range", json.dumps({"key": b64("greeting")}))
        return Answer(link.getresponse())

    def check_member(self) -> str:
        """Returns its id. kubeadm compares the name and the URLs with its own as text."""
        def listed() -> list[dict]:
            return json.loads(self.etcdctl("member", "list", "-w", "json"))["members"]
        self.server.wait_for("the member to record its URLs", lambda: "clientURLs" in listed()[0])
        [member] = listed()
        self.assertEqual((member["name"], member["peerURLs"], member["clientURLs"]),
                         (NODE_NAME, [f"https://{self.pod.peer_address}"], [f"https://{self.pod.client_address}"]))
        return str(member["ID"])

    def check_strangers_are_refused(self) -> None:
        for address in (self.pod.local_address, self.pod.client_address):
            self.assertEqual(self.read_over_https(address, "apiserver-etcd-client").json()["count"], "1")
            for certificate in ("", "apiserver-kubelet-client"):  # The second is of the cluster's other authority.
                with self.assertRaises((ssl.SSLError, ConnectionError)):
                    self.read_over_https(address, certificate)
        anonymous = etcdctl_command(self.pki, self.pod.local_address, "")
        self.assertNotEqual(run(*anonymous, "--command-timeout=1s", "put", "greeting", "x", check=False).returncode, 0)
        try:
            status = ask(self.pod.local_address, "GET", "/v1/data/greeting").status
        except (OSError, http.client.HTTPException):
            status = 400
        self.assertEqual(status, 400, "a request without TLS")
        for method, path in (("GET", "/v1/data/greeting"), ("POST", "/v3/kv/range"), ("POST", "/v1/snapshot")):
            self.assertEqual(ask(self.pod.metrics_address, method, path).status, 404, path)

    def test_the_pod_serves_and_restarts(self) -> None:
        self.check_probes()
        self.etcdctl("endpoint", "health")
        self.assertEqual(self.etcdctl("put", "greeting", "hello"), "OK\n")
        member = self.check_member()
        self.assertIn(b"\netcd_server_has_leader 1\n", ask(self.pod.metrics_address, "GET", "/metrics").body)
        self.check_strangers_are_refused()
        for end in (self.server.stop, self.server.end):
            end()
            self.server.start()
            self.check_probes()
            self.assertEqual(self.etcdctl("get", "greeting"), "greeting\nhello\n")
            self.assertEqual(self.check_member(), member)


if __name__ == "__main__":
    skips.main()
