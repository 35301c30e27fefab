#!/usr/bin/env python3
"""caucus-kv as a service: its file of options, and what it tells systemd."""
import os
import re
import socket
import subprocess
from unittest import mock

from e2e import BUILD, ROOT, ProcessTest, free_ports, skips, wait_until
from store_cluster import ask

STORE = BUILD / "bin" / "caucus-kv"


class Service(ProcessTest):
    def setUp(self):
        super().setUp()
        self.file = self.directory / "caucus-kv.conf"
        self.client = f"127.0.0.1:{free_ports(1)[0]}"

    def start(self, content, *words, notices=""):
        """The process, and its first line."""
        self.file.write_bytes(content)
        with open(self.directory / "node-1.log", "ab") as log:
            node = subprocess.Popen([STORE, "serve", "--config", self.file, *words], cwd=self.directory, text=True,
                                    stdout=subprocess.PIPE, stderr=log, env={**os.environ, "NOTIFY_SOCKET": notices})
        self.addCleanup(lambda: (node.kill(), node.wait(), node.stdout.close()))
        return node, node.stdout.readline()

    def refusal(self, text):
        self.file.write_text(text, encoding="utf-8")
        done = subprocess.run([STORE, "serve", "--config", self.file], cwd=self.directory, capture_output=True,
                              text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 2, done.stderr)
        return done.stderr.strip().removeprefix(f"caucus-kv: {self.file}, ")

    def test_the_files_of_package_and_image_start_a_node_that_tells_systemd(self):
        ports = dict(zip(["7101", "2379", "7777"], [*free_ports(2), self.client.split(":")[1]]))
        (self.directory / "secret").write_text(os.urandom(32).hex())
        (self.directory / "root-password").write_text("unused")
        for name, address in (("debian/caucus-kv.conf", str(self.directory / "notify")),
                              ("deploy/container.conf", f"@caucus-test-{os.getpid()}")):
            text = (ROOT / name).read_text().replace("/var/lib/caucus-kv", "data").replace("0.0.0.0", "127.0.0.1")
            text = text.replace("/etc/caucus-kv/", "")
            text = re.sub(r"(?<=:)(7101|2379|7777)", lambda port: str(ports[port[0]]), text)
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
                systemd.bind(address.replace("@", "\0"))
                systemd.settimeout(60)
                node, _ = self.start(text.encode(), "--tick-ms", "20", notices=address)
                self.assertEqual(systemd.recv(100), b"READY=1")
                socket.create_connection(("127.0.0.1", ports["2379"])).close()
                wait_until("a refusal", lambda: ask(self.client, "GET", "/v1/data/a").status == 401, 60)
                node.terminate()
                self.assertEqual(systemd.recv(100), b"STOPPING=1")
                self.assertEqual(node.wait(60), 0)

    def test_a_file_is_read_however_it_was_saved(self):
        plain = f"id = 7\nclient = {self.client}\ndata = my data\ncluster-name = a#b\nrequire-empty = false\n"
        odd = (f"# A comment\n\n; another\n  ID=7 # seven\n--client\t=\t\"{self.client}\" // here\n"
               "Data\u00a0= 'my data'\ncluster_name = a#b  \nrequire-empty = False")
        for content in (plain.encode(), plain.replace("\n", "\r\n").encode("utf-8-sig"), odd.encode("utf-16")):
            node, line = self.start(content)
            self.assertRegex(line, rf"^node 7 of cluster a#b: .* clients http://{self.client}, data my data\n")
            node.terminate()
            self.assertEqual(node.wait(60), 0)

    def test_a_single_nodes_data_are_refused_with_a_list_of_three(self):
        one, two, three = (f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(free_ports(3)))
        alone, together = (f"client = {self.client}\nmembers = {x}\n".encode() for x in (one, f"{one},{two},{three}"))
        for content, status in ((alone, 0), (together, 1), (alone, 0)):
            node, line = self.start(content)
            if line:
                node.terminate()
            self.assertEqual(node.wait(60), status)
        self.assertIn("is a single node's, but --members lists others", (self.directory / "node-1.log").read_text())

    def test_grpc_needs_an_address_of_its_own(self):
        for other, told in (("client = 127.0.0.1:9", "also the address in --client"),
                            ("admin = 127.0.0.1:9", "also the address in --admin"),
                            ("members = 1=127.0.0.1:9", "the address for peers")):
            self.assertEqual(self.refusal(f"{other}\ngrpc = HTTP://127.0.0.1:9/"),
                             f"line 2: --grpc 127.0.0.1:9 is {told}; clients need a separate one")

    def test_the_programs_of_the_packages_name_their_version(self):
        for name in ("caucus-kv", "caucus"):
            told = subprocess.check_output([BUILD / "bin" / name, "--version"], text=True, timeout=60)
            self.assertRegex(told, rf"^{name} \d+\.\d+\.\d+\S*\n$")

    def test_lines_tell_their_level_to_the_journal_and_to_nobody_else(self):
        log = self.directory / "node-1.log"
        log.touch()
        here = log.stat()
        for inode, info, error in ((here.st_ino, "<6>", "<3>"), (here.st_ino + 1, "", "")):
            log.write_text("")
            with mock.patch.dict(os.environ, JOURNAL_STREAM=f"{here.st_dev}:{inode}"):
                node, _ = self.start(f"client = {self.client}\n".encode())
                node.terminate()
                self.assertEqual(node.wait(60), 0)
                self.assertEqual(self.start(b"id")[0].wait(60), 2)
            self.assertRegex(log.read_text(), rf"(?m)^{info}2\d{{3}}-\S+ info ")
            self.assertRegex(log.read_text(), rf"(?m)^{error}caucus-kv: .*expected NAME = VALUE")

    def test_the_command_line_wins(self):
        _, line = self.start(f"id = 7\nclient = {self.client}\n".encode(), "--id", "8")
        self.assertRegex(line, "^node 8 ")

    def test_a_mistake_is_refused_with_its_line(self):
        for text, told in {
                "\nclinet = a:1": "line 2: there is no option 'clinet'",
                "join = 3fa": "line 1: join is true or false",
                "id 1": "line 1: expected NAME = VALUE",
                "id = 1\n# x\nID = 2": "line 3: id is set in line 1 already",
                "data = # none": "line 1: data has no value",
                "data = \"a": "line 1: quotes must enclose the whole value",
                "id = 1,": "line 1: remove the ',' at the end",
                "data = \u201ca\u201d": "line 1: write straight quotes, or none",
                "data = ~/a": "line 1: '~' isn't expanded in this file",
                "config = other": "line 1: there is no option 'config'",
                "id = 1\ntick-ms = 0": "line 2: option --tick-ms=0 is not in its range 1..10000",
                "peer-transport = udp": "line 1: --peer-transport is tcp, http or grpc, not 'udp'"}.items():
            self.assertEqual(self.refusal(text), told)
        self.assertRegex(self.refusal("\n\nspace-mib = much"), "^line 3: --space-mib")
        self.assertRegex(self.refusal("id = 4\nmembers = 1=127.0.0.1:1"), "^line 1: --id 4 is missing in --members")
        self.assertEqual([x.name for x in self.directory.iterdir()], [self.file.name])


if __name__ == "__main__":
    skips.main(verbosity=2)
