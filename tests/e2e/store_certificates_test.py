#!/usr/bin/env python3
"""The store accepts the certificates that etcd accepts, and reports files that it can't load again."""
from __future__ import annotations

from drop_in_case import DropInTest, Member
from e2e import skips, wait_until

RECIPE = ["keyUsage=keyEncipherment,dataEncipherment", "extendedKeyUsage=serverAuth,clientAuth"]


class Certificates(DropInTest):
    def is_admitted(self, member: Member, name: str) -> bool:
        try:
            return self.ask(member.client_url, "/version", name=name).status == 200
        except OSError:
            return False

    def to_https(self, member: Member) -> dict[str, object]:
        return {"ID": self.call(member, "maintenance/status")["header"]["member_id"],
                "peerURLs": [f"https://{member.peer}"]}

    def test_usages_and_signatures_count_as_in_etcd(self) -> None:
        for name in ("ca", "m1"):
            self.openssl("genrsa", "-out", f"{name}-key.pem", "2048")
        self.authority("ca")
        one, two = self.plan(2, "https", "https")
        self.sign("m1", "ca", [f"subjectAltName=IP:{one.host}", *RECIPE])
        self.certify("m2", names=f"IP:{two.host}", usage="anyExtendedKeyUsage")
        self.sign("root", "ca", RECIPE)
        self.certify("shop")
        self.certify("server", usage="serverAuth")
        for digest in ("md5", "sha1"):
            self.certify(digest, digest=digest)
        self.authority("weak", "ca", digest="sha1")
        self.certify("below", "weak")
        self.join("below", "below", "weak")
        self.certify("forged", "shop")
        self.join("forged", "forged", "shop")
        self.launch_all()
        for name in ("root", "m2", "server", "md5", "sha1", "below", "forged"):
            is_sound = name in ("root", "m2")
            self.assertEqual(self.is_admitted(one, name), is_sound, name)
            self.assertEqual(self.ask(one.peer_url, "/v1/status", name=name).status, 200 if is_sound else 403, name)

    def test_a_large_revocation_list_counts_on_both_ports(self) -> None:
        one, = self.plan(1, "https", "https")
        self.revoke()
        self.launch_all("--client-crl-file=crl.pem", "--peer-crl-file=crl.pem")
        self.assertTrue(self.is_admitted(one, "shop"))
        with (self.directory / "issued").open("a") as issued:
            issued.writelines(f"R\t491231000000Z\t240101000000Z\t1{x:037X}\tunknown\t/CN=x\n" for x in range(30_000))
        self.revoke("shop")
        self.assertGreater((self.directory / "crl.pem").stat().st_size, 1 << 20)
        self.assertEqual([self.is_admitted(one, x) for x in ("shop", "root")], [False, True])
        # A connection that is open when the list takes effect is closed.
        one.server.wait_for("the peer port", lambda: self.ask(one.peer_url, "/v1/status", name="shop").status == 403)

    def test_a_file_that_cannot_be_loaded_again_is_reported(self) -> None:
        one, = self.plan(1, "https", "https")
        self.revoke("shop")
        self.openssl("crl", "-in", "crl.pem", "-outform", "DER", "-out", "crl.der")
        self.join("client-key", "m1-key")
        self.launch_all("--client-crl-file=crl.der", "--peer-crl-file=crl.pem", "--key-file=client-key.pem")
        for name in ("crl.der", "crl.pem", "client-key.pem"):
            file = self.directory / name
            sound = file.read_bytes()
            file.write_bytes(sound + sound[:60] if name.startswith("crl") else b"")
            self.await_page(one.client_url, "/metrics", "\ncaucus_security_files_usable 0")
            for path, status in (("/health", 503), ("/health?serializable=true", 200), ("/livez?verbose", 200)):
                answer = self.ask(one.client_url, path)
                self.assertEqual((answer.status, name.encode() in answer.body), (status, True), path)
            self.assertRegex(self.ask(one.peer_url, "/v1/may-stop").json()["why"], f"might not come back.*{name}")
            self.assertFalse(self.is_admitted(one, "shop"))
            file.write_bytes(sound)
            self.await_page(one.client_url, "/health", '"true"')

    def test_an_expired_certificate_replaces_no_valid_one_and_is_reported(self) -> None:
        one, = self.plan(1, clients="https")
        self.launch_all()
        self.certify("m1", begin=-7200, end=-3600)
        self.await_page(one.client_url, "/health", "the earlier files stay in use")
        one.server.stop()
        self.launch_all()
        self.await_page(one.client_url, "/health", "has expired")

    def test_a_url_with_https_is_no_proof_that_its_member_has_certificates(self) -> None:
        one, two = self.plan(2)
        self.launch(one, *one.peer_files())
        self.launch(two)
        self.call(one, "cluster/member/update", **self.to_https(two))
        self.assertIn(b"cut off", self.ask(one.client_url, "/v3/cluster/member/update", self.to_https(one)).body)

    def test_the_peers_change_to_https_one_at_a_time(self) -> None:
        one, two = self.plan(2)
        self.launch_all()
        for member in self.members:
            wait_until("the refusal", lambda: b"would be cut off" in self.ask(
                one.client_url, "/v3/cluster/member/update", self.to_https(one)).body, 60, 0.1)
            member.server.stop()
            self.launch(member, *member.peer_files())
            self.put(member)
        for member in self.members:
            self.call(one, "cluster/member/update", **self.to_https(member))
            member.server.stop()
            member.peer_url = f"https://{member.peer}"
            self.launch(member)
            self.put(member)
        self.assertEqual(self.ask(f"http://{two.peer}", "/v1/status").status, 403)


if __name__ == "__main__":
    skips.main(verbosity=2)
