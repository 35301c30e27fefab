#!/usr/bin/env python3
"""`caucus cert`: what it makes works with another program's TLS, and nothing of value is written over."""
import os
import resource
import shutil
import stat
import subprocess
import tempfile
import unittest
from pathlib import Path

from e2e import BUILD, skips
from faked_clock import FakedClock
from slow_sync_test import strace_problem

PROGRAM = BUILD / "bin" / "caucus"
YEAR_MS = 365 * 24 * 3600 * 1000


class CertTest(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory(prefix="caucus-cert-")
        self.addCleanup(temporary.cleanup)
        self.folder = Path(temporary.name)
        self.folder.chmod(0o755)

    def cert(self, *arguments, prefix=(), **options):
        # In a session of its own there is no terminal, and passphrases come from standard input.
        options.setdefault("input", "")
        return subprocess.run([*prefix, PROGRAM, "cert", *map(str, arguments)], capture_output=True, text=True,
                              timeout=60, cwd=self.folder, start_new_session=True, **options)

    def make(self, *arguments, **options):
        done = self.cert(*arguments, **options)
        self.assertEqual((done.returncode, done.stderr.removeprefix("passphrase of ca-key.pem: ").strip()), (0, ""))
        return done.stdout

    def content(self):
        return {x.relative_to(self.folder).as_posix(): x.read_bytes() for x in self.folder.rglob("*") if x.is_file()}

    def refused(self, words, *arguments, status=1, **options):
        """Refused in one line that has the words, and nothing was written."""
        before = self.content()
        done = self.cert(*arguments, **options)
        self.assertEqual((done.returncode, done.stdout), (status, ""), done)
        self.assertIn(words, done.stderr)
        self.assertEqual(len(done.stderr.splitlines()), 1, done.stderr)
        self.assertEqual(self.content(), before)


class Files(CertTest):
    def test_two_authorities_of_one_day_have_different_names(self):
        names = set()
        for folder in "one", "two":
            self.make("ca", "--out", folder)
            names.add(subprocess.check_output(["openssl", "x509", "-noout", "-subject", "-in",
                                               self.folder / folder / "ca.pem"]))
        self.assertEqual(len(names), 2)

    def test_three_commands_make_what_a_cluster_needs_and_say_how_to_use_it(self):
        self.assertIn("valid until 20", self.make("ca"))
        told = self.make("node", "host1:7101", "10.0.0.1", "--id", 3)
        self.assertIn("node 3 at host1 10.0.0.1\n", told)
        self.assertIn("--tls-cert node-host1.pem --tls-key node-host1-key.pem --tls-ca ca.pem\n", told)
        self.make("client", "anna")
        self.assertEqual(sorted(self.content()), ["ca-key.pem", "ca.pem", "client-anna-key.pem", "client-anna.pem",
                                                  "node-host1-key.pem", "node-host1.pem"])
        for file in self.folder.iterdir():
            is_key = file.name.endswith("-key.pem")
            self.assertEqual(stat.S_IMODE(file.stat().st_mode), 0o600 if is_key else 0o644, file)
        shown = self.make("show", "node-host1.pem").splitlines()
        self.assertIn("for     node 3 alone", shown)
        self.assertIn("host    10.0.0.1", shown)

    def test_files_that_exist_are_replaced_only_if_told_so(self):
        self.make("ca")
        self.make("node", "host1")
        self.refused("ca.pem exists already", "ca")
        self.refused("node-host1.pem exists already", "node", "host1")
        (self.folder / "client-anna-key.pem").write_text("precious")
        self.refused("client-anna-key.pem exists already", "client", "anna")
        before = self.content()
        self.make("node", "host1", "--force")
        after = self.content()
        self.assertEqual(sorted(after), sorted(before))
        self.assertEqual([x for x in after if after[x] != before[x]], [x for x in after if x.startswith("node-")])
        (self.folder / "client-bob.pem").mkdir()
        self.refused("client-bob.pem is a folder", "client", "bob", "--force")

    def test_names_stay_text_and_files_have_names_that_any_system_can_have(self):
        self.make("ca")
        for name, file in (("Jürgen \"J\" O'Neil", "client-Jürgen _J_ O'Neil"), ("../../etc/x", "client-.._.._etc_x"),
                           ("[a,b]", "client-[a,b]"), ("%s %n", "client-%s %n"), ("ü" * 64, "client-" + "ü" * 64),
                           ("語" * 64, "client-" + "語" * 64)):
            self.make("client", name)
            made = next(x for x in self.content() if x == file + ".pem" or len(name.encode()) > 190 and "語" in x)
            self.assertIn(f"name    {name}\n", self.make("show", made))
        self.make("client", "--", "-x")
        self.make("node", "*.example.org")
        self.assertIn("host    *.example.org\n", self.make("show", "node-_.example.org.pem"))
        self.make("node", "a." * 126 + "b")
        self.refused("empty", "client", "")
        self.refused("'host 1' is not a host", "node", "host 1")

    def test_other_places(self):
        self.make("ca", "--out", "certs")
        self.make("node", "host1", "--out", "nodes/", "--ca", "certs/ca.pem", "--days", "7")
        (self.folder / "certs" / "ca-key.pem").rename(self.folder / "secret.pem")
        self.refused("certs/ca-key.pem is missing", "node", "host2", "--ca", "certs/ca.pem")
        self.make("node", "host2", "--ca", "certs/ca.pem", "--ca-key", "secret.pem")
        self.assertIn("nodes/node-host1.pem", self.content())

    def test_mistakes_are_answered_with_what_to_do(self):
        self.refused("make one with 'caucus cert ca'", "node", "host1")
        self.make("ca")
        self.make("ca", "--out", "other")
        self.refused("doesn't belong to ca.pem", "node", "host1", "--ca-key", "other/ca-key.pem")
        self.refused("--days", "node", "host1", "--days", "0", status=2)
        self.refused("--days", "node", "host1", "--days", "99999999999", status=2)
        self.refused("HOST", "node", status=2)
        self.refused("there is no command frobnicate", "frobnicate", status=2)
        self.refused("has no certificate", "show", "ca-key.pem")
        self.refused("certs/missing/", "client", "anna", "--out", "certs/missing")
        (self.folder / "closed").mkdir(mode=0o555)
        as_other = {"user": 65534, "group": 65534, "extra_groups": []} if os.geteuid() == 0 else {}
        if as_other:
            (self.folder / "ca-key.pem").chmod(0o644)
        self.refused("closed/client-anna-key.pem can't be made: Permission denied", "client", "anna", "--out", "closed",
                     **as_other)
        (self.folder / "ca-key.pem").chmod(0o000)
        self.refused("ca-key.pem can't be read: Permission denied", "client", "anna", **as_other)

    def test_an_expired_authority_signs_nothing(self):
        self.make("ca")
        clock = FakedClock(self.folder)
        clock.set(ahead_ms=9 * YEAR_MS)
        self.assertIn("when the authority itself expires", self.make("client", "late", prefix=clock.prefix))
        clock.set(ahead_ms=11 * YEAR_MS)
        self.refused("expired on 20", "client", "anna", prefix=clock.prefix)
        clock.set(ahead_ms=-YEAR_MS)
        self.refused("is this machine's clock right?", "client", "anna", prefix=clock.prefix)

    def test_both_files_are_there_or_none(self):
        self.make("ca")

        def small_files():  # The key fits, the certificate doesn't.
            resource.setrlimit(resource.RLIMIT_FSIZE, (400, 400))
        self.refused("client-anna.pem can't be written: File too large", "client", "anna", preexec_fn=small_files)

    def test_a_replacement_that_fails_halfway_is_taken_back(self):
        problem = strace_problem()
        if problem:
            self.skipTest(problem)
        self.make("ca")
        self.make("client", "anna")

        def failing(*faults):
            calls = ",".join({x.split(":")[0] for x in faults})
            return ["strace", "-E", "ASAN_OPTIONS=detect_leaks=0", "-f", "-qq", "-o", "/dev/null",
                    "-e", f"trace={calls}", *(y for x in faults for y in ("-e", f"inject={x}"))]
        # The key's rename works, the certificate's fails.
        self.refused("client-anna.pem can't be made: Input/output error", "client", "anna", "--force",
                     prefix=failing("rename:error=EIO:when=2"))
        self.refused("client-bob.pem can't be made: Input/output error", "client", "bob",
                     prefix=failing("link:error=EPERM", "rename:error=EIO:when=2"))
        # Where there are no hard links it works all the same.
        self.make("client", "bob", prefix=failing("link:error=EPERM"))
        before = self.content()
        self.make("client", "bob", "--force", prefix=failing("link:error=EPERM"))
        self.assertEqual(sorted(self.content()), sorted(before))
        self.assertNotEqual(self.content(), before)


class Openssl(CertTest):
    """Debian's openssl, a program that knows nothing of ours."""

    def setUp(self):
        super().setUp()
        if not shutil.which("openssl"):
            self.skipTest("there is no openssl")

    def openssl(self, *arguments, **options):
        return subprocess.run(["openssl", *map(str, arguments)], capture_output=True, text=True, timeout=60,
                              cwd=self.folder, **options)

    def accepts(self, certificate, *arguments):
        return self.openssl("verify", "-CAfile", "ca.pem", *arguments, certificate).returncode == 0

    def test_it_accepts_each_certificate_for_its_purpose_and_hosts(self):
        self.make("ca")
        self.make("node", "host1:7101", "10.0.0.1", "[::1]:7101")
        self.make("client", "anna")
        node, client = "node-host1.pem", "client-anna.pem"
        self.assertTrue(self.accepts(node, "-x509_strict", "-purpose", "sslserver", "-verify_hostname", "host1"))
        self.assertTrue(self.accepts(node, "-purpose", "sslclient", "-verify_ip", "::1"))
        self.assertFalse(self.accepts(node, "-verify_hostname", "host2"))
        self.assertFalse(self.accepts(node, "-verify_ip", "10.0.0.2"))
        self.assertTrue(self.accepts(client, "-purpose", "sslclient"))
        self.assertFalse(self.accepts(client, "-purpose", "sslserver"))

    def test_two_programs_of_its_own_shake_hands_with_them(self):
        self.make("ca")
        self.make("node", "host1", "127.0.0.1")
        self.make("client", "anna")
        common = ["-CAfile", "ca.pem", "-verify_return_error", "-tls1_3"]
        server = subprocess.Popen(["openssl", "s_server", "-accept", "127.0.0.1:0", "-cert", "node-host1.pem", "-key",
                                   "node-host1-key.pem", "-Verify", "1", "-rev", *common], cwd=self.folder, text=True,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        try:
            address = next(x for x in server.stdout if x.startswith("ACCEPT")).split()[1]
            for verified in (["-verify_ip", "127.0.0.1"], ["-verify_hostname", "host1"]):
                done = self.openssl("s_client", "-connect", address, "-cert", "client-anna.pem", "-key",
                                    "client-anna-key.pem", "-quiet", *verified, *common,
                                    input="hello\nCLOSE\n")
                self.assertIn("olleh", done.stdout, done.stderr)
        finally:
            server.kill()
            server.communicate()

    def test_authorities_that_others_made_sign(self):
        self.assertEqual(self.openssl("req", "-x509", "-newkey", "rsa:2048", "-keyout", "ca-key.pem", "-out", "ca.pem",
                                      "-subj", "/O=Example/CN=Our own", "-passout", "pass:a secret").returncode, 0)
        self.refused_passphrase("needs a passphrase", "")
        self.refused_passphrase("doesn't open ca-key.pem", "wrong\n")
        self.make("node", "host1", input="a secret\n")
        self.assertTrue(self.accepts("node-host1.pem", "-purpose", "sslserver", "-verify_hostname", "host1"))
        # As some editors save it.
        text = (self.folder / "ca.pem").read_text()
        (self.folder / "ca.pem").write_bytes(("Our own\n" + text).replace("\n", "\r\n").encode("utf-16"))
        self.make("client", "anna", input="a secret\n")

    def refused_passphrase(self, words, answer):
        done = self.cert("node", "host1", input=answer)
        self.assertEqual(done.returncode, 1)
        self.assertIn(words, done.stderr)
        self.assertEqual(sorted(self.content()), ["ca-key.pem", "ca.pem"])


if __name__ == "__main__":
    skips.main()
