#!/usr/bin/env python3
"""A cluster gets a secret, and replaces it, while it serves. Certificates are issued from a secret."""
import os
import subprocess

from e2e import BUILD, released_program, skips, wait_until
from secret_move import SecretMoveTest

ETCD = ["caucus-kv", "--name=a"]


class Secrets(SecretMoveTest):
    def refusal(self, program, *words, **variables):
        told = subprocess.run([BUILD / "bin" / program, *words], cwd=self.directory, env=os.environ | variables,
                              capture_output=True, text=True, timeout=60)
        self.assertNotEqual(told.returncode, 0)
        return told.stdout + told.stderr

    def test_an_open_cluster_moves_to_a_secret_and_no_deposit_is_refused_or_lost(self):
        for node in self.accounts.nodes:
            node.launch("--insecure")
        self.accounts.init()
        self.move_to_secret()

    def test_a_secret_is_replaced_node_by_node_and_the_old_one_is_refused_afterwards(self):
        old, new = self.new_secret("old.secret"), self.new_secret("new.secret")
        files = [self.directory / f"node-{n}.secret" for n in range(3)]

        def write(file, *secrets):
            draft = self.directory / "draft"
            draft.touch(0o600)
            draft.write_text("".join(x.read_text() for x in secrets))
            draft.replace(file)
        for node, file in zip(self.accounts.nodes, files):
            write(file, old)
            node.options += [f"--secret-file={file}", f"--tokens-file={self.tokens}"]
        self.accounts.tool_options = ["--secret-file", files[0]]
        self.accounts.init()
        self.let_callers_trust(old)
        self.start_load()
        for secrets in ((old, new), (new, old), (new,)):
            for node, file in zip(self.accounts.nodes, files):
                loads = node.log.read_text().count("are in use")
                write(file, *secrets)
                wait_until("the new file", lambda: node.log.read_text().count("are in use") > loads, 60)
                self.await_deposits()
            self.let_callers_trust(files[0])
        self.restart_each()
        self.accounts.tool_options = ["--secret-file", old]
        self.assertIn("different secrets", self.accounts.tool("status", status=1))

    def test_a_secret_in_the_wrong_place_isnt_repeated(self):
        file = self.new_secret("cluster.secret")
        secret = file.read_text().strip()
        node, tool, store = ["example-accounts"], ["caucus", "status"], ["caucus-kv", "serve"]
        mistakes = [(x, option, file) for x, options in (
            (node, ["config-file", "cluster-file", "tokens-file", "destinations-file"]),
            (tool, ["config"]), (store, ["config"])) for option in options]
        mistakes += [(x, "secret-file", secret) for x in (node, tool, store)]
        mistakes += [(node, "tokens-file", secret), (tool, "token-file", secret), (store, "root-password-file", secret)]
        mistakes += [(node, "config-file", secret), (tool, "config", secret), (["caucus-kv"], "config-file", secret)]
        self.local_tool("cert", "client", "anna", "--secret-file", file)
        mistakes += [([*x, "--tls-cert=client-anna.pem", "--tls-ca=ca.pem"], "tls-key", secret) for x in (node, tool)]
        counter = ["caucus-counter", "serve", "--id=1", "--members=1=127.0.0.1:0", "--client=127.0.0.1:0", "--data=d"]
        mistakes += [(node, x, secret) for x in ("id", "join", "members", "listen", "log-level", "cluster-file",
                                                 "restore", "caucus.tick-ms", "destinations-file")]
        mistakes += [(x, option, secret) for x in (store, counter) for option in ("tick-ms", "cluster", "log-level")]
        mistakes += [(tool, "nodes", secret), (tool, "timeout", secret),
                     (ETCD, "heartbeat-interval", secret), (ETCD, "caucus-tick-ms", secret),
                     (["caucus", "cert", "client", "bob"], "ca", secret),
                     (["caucus-kv", "restore", "none", "--dry-run"], "quota-backend-bytes", secret)]
        for number, line in enumerate(("{}", "{} = 1", "secret = {}", 'join = "x{}"', "nodes = {}", "name: a\n{}: [",
                                       "log-level: {}")):
            wrong = self.directory / f"wrong-{number}.conf"
            wrong.write_text(line.format(secret) + "\n")
            mistakes += [(node, "config-file", wrong), (tool, "config", wrong), (store, "config", wrong)]
            mistakes += [(["caucus-kv"], "config-file", wrong)] if ":" in line else []
        lines = [[*words, f"--{option}={value}"] for words, option, value in mistakes]
        lines += [[*x, secret] for x in (node, tool, store, counter, ETCD, ["caucus"], ["caucus-kv"],
                                         ["caucus-counter"], ["caucus", "log", "verify"])]
        lines += [[*node, secret, "--caucus.tick-ms=50"], [*tool, secret[:-1]], [*tool, secret.upper()],
                  [*node, f"--secret-file={secret}", "--dump-config"], ["caucus", "secret", secret]]
        for words in lines:
            with self.subTest(words=words):
                self.assertNotIn(secret[:16], self.refusal(*words).lower())
        for words, variable in ((node, "CAUCUS_SECRET_FILE"), (tool, "CAUCUS_NODES"), (ETCD, "ETCD_LOG_LEVEL")):
            with self.subTest(variable=variable):
                self.assertNotIn(secret[:16], self.refusal(*words, **{variable: secret}))

    def test_an_unknown_option_is_named_without_its_value(self):
        for program in (["example-accounts"], ["caucus"], ["caucus", "status"], ["caucus-kv", "serve"], ETCD,
                        ["caucus-kv", "get", "key"], ["caucus-counter", "add", "--nodes=127.0.0.1:1"]):
            for words in (["--secret=tiger"], ["--secret", "tiger"], ["--secret tiger"], ["-secret=tiger"],
                          ["--caucus.secret=tiger"], ["--secret", "tiger", "--caucus.token=tiger"]):
                with self.subTest(words=program + words):
                    told = self.refusal(*program, *words)
                    self.assertRegex(told, r"-(caucus\.)?secret\b")
                    self.assertNotIn("tiger", told)
        self.assertNotIn("tiger", self.refusal("caucus", "--token", "tiger", "cert"))

    def test_a_stray_password_or_one_in_an_address_is_not_repeated(self):
        programs = (["example-accounts"], ["caucus", "status"], ["caucus-kv", "serve"], ETCD,
                    ["caucus-kv", "get", "key"], ["caucus-counter", "get", "--nodes=127.0.0.1:1"])
        strays = ("Tiger2pass", "tigerpass", "-pTiger2pass", "password=Tiger2pass")
        lines = [[*x, word] for x in programs for word in strays]
        lines += [[*x, "--config=Tiger2pass"] for x in (["caucus", "status"], ["caucus-kv", "serve"])]
        url = "http://root:Tiger2pass@127.0.0.1:1"
        lines += [["caucus", "status", "--user", "root", "Tiger2pass"], ["caucus", "status", f"--nodes={url}"],
                  ["example-accounts", f"--join-at={url}"], [*ETCD, f"--listen-client-urls={url}"]]
        for words in lines:
            with self.subTest(words=words):
                self.assertNotRegex(self.refusal(*words), "Ti|ger2?pass")
        self.assertIn("no user or password", self.refusal("example-accounts", "--join-at=root:Tiger2pass@a:1"))

    def test_a_file_of_tokens_in_place_of_the_configuration_isnt_repeated(self):
        wrong = self.directory / "tokens"
        for line in ("operator tigertigertigertiger", "tigertigertigertiger=", "root:tigertiger"):
            wrong.write_text(line + "\n")
            for program in (["caucus", "status"], ["caucus-kv", "serve"]):
                with self.subTest(line=line, program=program):
                    self.assertRegex(self.refusal(*program, f"--config={wrong}"), "line 1: expected NAME = VALUE\n$")

    def test_a_typing_mistake_is_quoted(self):
        for words, hint in ((["caucus", "stauts", "--nodes=a"], "there is no command stauts (see caucus --help)"),
                            (["caucus", "status", "--ndoes=a"], "no option --ndoes (see caucus status --help)"),
                            (["caucus", "status", "surplus"], "too many arguments"),
                            (["caucus-kv", "serve", "--dtaa=a"], "doesn't know --dtaa; did you mean --data?"),
                            (["example-accounts", "--id=one"], "--id=one")):
            self.assertIn(hint, self.refusal(*words))

    def test_the_tool_replaces_neither_a_secret_nor_another_clusters_authority(self):
        first, second = self.new_secret("first"), self.new_secret("second")
        self.assertIn("--tls-ca ca.pem", self.local_tool("cert", "client", "anna", "--secret-file", first))
        before = first.read_text(), (self.directory / "ca.pem").read_text()
        for words, cause in ((["secret", first], "exists already"),
                             (["cert", "caller", "shop", "--secret-file", second], "has another authority")):
            told = subprocess.run([BUILD / "bin/caucus", *words], cwd=self.directory, capture_output=True, text=True)
            self.assertEqual(told.returncode, 1)
            self.assertIn(cause, told.stderr)
        self.assertEqual((first.read_text(), (self.directory / "ca.pem").read_text()), before)
        self.assertFalse((self.directory / "ca-key.pem").exists())


class FromTheRelease(SecretMoveTest):
    def test_a_cluster_of_0_3_0_is_upgraded_and_gets_a_secret_in_the_same_restarts(self):
        program = released_program("example-accounts")
        for node in self.accounts.nodes:
            node.program = program
        self.accounts.init()
        self.move_to_secret()


if __name__ == "__main__":
    skips.main()
