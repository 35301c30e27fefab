#!/usr/bin/env python3
"""The members of a caucus-kv cluster, started with etcd's flags and changed with etcdctl."""
from __future__ import annotations

import http.client
import json
import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Sequence

from e2e import BUILD, QUICK, ProcessTest, free_ports, skips, wait_until
from store_cluster import StoreCluster, ask, b64

STORE = BUILD / "bin" / "caucus-kv"
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("ETCD")}
PATIENCE = 90


class Member:
    """One process with etcd's flags."""

    def __init__(self, directory: Path, name: str, tls: Sequence[str]) -> None:
        self.name = name
        self.tls = tls
        self.data = directory / name
        self.log = directory / f"node-{name}.log"
        self.client, self.peer = (f"127.0.0.1:{port}" for port in free_ports(2))
        self.initial: list[str] = []
        self.process: subprocess.Popen[bytes] | None = None

    @property
    def peer_url(self) -> str:
        return ("https://" if self.tls else "http://") + self.peer

    def lists(self, members: Sequence[Member], *more: str) -> Member:
        self.initial = ["--initial-cluster", ",".join(f"{x.name}={x.peer_url}" for x in members), *more]
        return self

    def flags(self) -> list[str]:
        return ["--name", self.name, "--data-dir", str(self.data), "--initial-advertise-peer-urls", self.peer_url,
                *self.initial]

    def start(self, *more: str) -> None:
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                [str(STORE), *self.flags(), "--listen-peer-urls", self.peer_url, "--heartbeat-interval", "20",
                 "--listen-client-urls", f"http://{self.client}", "--advertise-client-urls", f"http://{self.client}",
                 *self.tls, *more], stdout=log, stderr=log, env=ENVIRONMENT)

    def exit_status(self) -> int:
        assert self.process
        return self.process.wait(PATIENCE)

    def end(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def wipe(self) -> None:
        self.end()
        shutil.rmtree(self.data)

    def call(self, path: str, **request: Any) -> dict[str, Any]:
        """The JSON gateway's answer, or an empty one if the node doesn't answer."""
        try:
            answer: dict[str, Any] = ask(self.client, "POST", f"/v3/{path}", request, timeout=30).json()
            return answer
        except (OSError, http.client.HTTPException):
            return {}

    def listed(self) -> dict[str, dict[str, Any]]:
        """The members by their first peer URL."""
        return {x["peerURLs"][0]: x for x in self.call("cluster/member/list").get("members", [])}

    def id(self) -> int:
        return int(wait_until(f"{self.name}'s id", lambda: self.call("maintenance/status").get("header"),
                              PATIENCE)["member_id"])

    def put(self, key: str) -> None:
        wait_until(f"a write at {self.name}", lambda: "header" in self.call("kv/put", key=b64(key)), PATIENCE, 0.1)

    def await_key(self, key: str) -> None:
        wait_until(f"{key} at {self.name}", lambda: "kvs" in self.call("kv/range", key=b64(key)), PATIENCE, 0.1)


class MembersTest(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        if not shutil.which("etcdctl"):
            self.skipTest("there is no etcdctl (Debian: etcd-client)")
        self.tls: list[str] = []

    def member(self, name: str) -> Member:
        self.clusters.append(Member(self.directory, name, self.tls))
        return self.clusters[-1]

    def found(self, names: str, *flags: str) -> list[Member]:
        members = [self.member(name) for name in names]
        for member in members:
            member.lists(members, *flags).start()
        self.await_started(members)
        return members

    def await_started(self, members: Sequence[Member]) -> None:
        wanted = {x.peer_url: [x.name, [f"http://{x.client}"]] for x in members}
        for member in members:
            wait_until(f"{member.name} to list {wanted}", lambda: wanted == {
                url: [x.get("name"), x.get("clientURLs")] for url, x in member.listed().items()}, PATIENCE, 0.1)

    def run_etcdctl(self, at: Any, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["etcdctl", "--endpoints", at.client, "--dial-timeout=30s", "--command-timeout=30s",
                               *words], capture_output=True, text=True, timeout=200, env=ENVIRONMENT, check=False)

    def etcdctl(self, at: Any, *words: str) -> str:
        done = self.run_etcdctl(at, *words)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def refused(self, text: str, at: Any, *words: str) -> None:
        self.assertIn("etcdserver: " + text, self.run_etcdctl(at, *words).stderr)

    def until_accepted(self, at: Any, *words: str) -> str:
        """Repeats a change while a member that has just started isn't in sync yet."""
        def attempt() -> str:
            done = self.run_etcdctl(at, *words)
            if done.returncode != 0:
                self.assertRegex(done.stderr, "in sync with leader|unhealthy cluster")
            return done.stdout if done.returncode == 0 else ""
        return str(wait_until(" ".join(words), attempt, PATIENCE, 0.1))

    def add(self, at: Any, new: Any, *more: str) -> int:
        words = ["member", "add", "unused", "--peer-urls", new.peer_url, "-w", "json", *more]
        return int(json.loads(self.until_accepted(at, *words).splitlines()[0])["member"]["ID"])

    def join(self, new: Member, members: list[Member]) -> None:
        """Adds a voter, and waits until it votes."""
        self.add(members[0], new)
        members.append(new)
        new.lists(members, "--initial-cluster-state", "existing").start()
        self.await_started(members)
        self.await_voters(members)

    def await_voters(self, members: Sequence[Member], after: Sequence[int] = (-1, -1)) -> list[int]:
        """Waits until these members, and no others, vote in the store's group and in the catalog, in configurations
        that are newer than `after`. Returns their numbers."""
        def settled(group: str, old: int) -> Any:
            page = ask(members[0].peer, "GET", f"/v1/groups/{group}").json()
            roles = [x["role"] for x in page.get("members", [])]
            return roles == ["voter"] * len(members) and page["configuration"] > old and page
        return [wait_until(f"the voters of {group}", lambda: settled(group, old), PATIENCE, 0.1)["configuration"]
                for group, old in zip(("kv", "caucus%2Fdirectory"), after)]

    def leader_first(self, members: Sequence[Member]) -> list[Member]:
        leader = int(wait_until("a leader", lambda: members[0].call("maintenance/status").get("leader"), PATIENCE))
        return sorted(members, key=lambda x: x.id() != leader)

    def restart(self, members: Sequence[Member]) -> None:
        for member in members:
            member.end()
        for member in members:
            member.start()


class Sequences(MembersTest):
    def use_peer_tls(self) -> None:
        """One certificate for all members, from an authority that knows nothing of Caucus."""
        def openssl(*words: str) -> None:
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                            *words], cwd=self.directory, check=True, capture_output=True)
        openssl("-subj", "/CN=etcd-ca", "-keyout", "ca.key", "-out", "ca.crt")
        openssl("-subj", "/CN=peer", "-keyout", "peer.key", "-out", "peer.crt", "-CA", "ca.crt", "-CAkey", "ca.key",
                "-addext", "basicConstraints=CA:FALSE", "-addext", "extendedKeyUsage=serverAuth,clientAuth",
                "-addext", "subjectAltName=IP:127.0.0.1")
        self.tls = [f"--peer-cert-file={self.directory}/peer.crt", f"--peer-key-file={self.directory}/peer.key",
                    f"--peer-trusted-ca-file={self.directory}/ca.crt", "--peer-client-cert-auth=true"]

    def test_members_join_as_learners_and_restart_with_stale_flags(self) -> None:
        self.use_peer_tls()
        members = self.found("a")
        first = members[0]
        first.put("before")
        for name in "bc":
            at, new = members[-1], self.member(name)  # The second change is made through a follower.
            added = self.add(at, new, "--learner")
            self.assertEqual({key: value for key, value in at.listed()[new.peer_url].items() if value},
                             {"ID": str(added), "peerURLs": [new.peer_url], "isLearner": True})
            self.refused("can only promote a learner member which is in sync", at, "member", "promote", f"{added:x}")
            self.refused("too many learner", at, "member", "add", "x", "--learner", "--peer-urls=https://127.0.0.1:1")
            members.append(new)
            new.lists(members, "--initial-cluster-state", "existing").start()
            self.await_started(members)
            self.assertEqual(new.id(), added)
            self.assertEqual(ask(new.client, "GET", "/readyz/non_learner").status, 503)
            self.until_accepted(at, "member", "promote", f"{added:x}")
            self.assertNotIn("isLearner", at.listed()[new.peer_url])
            wait_until("readiness", lambda: ask(new.client, "GET", "/readyz").status == 200, PATIENCE)
        ids = [x.id() for x in members]
        self.restart(members)
        first.put("after")
        self.assertEqual([x.id() for x in members], ids)
        listed = subprocess.run(
            [BUILD / "bin" / "caucus", "members", "kv", "--nodes", first.peer, "--tls-cert", "peer.crt", "--tls-key",
             "peer.key", "--tls-ca", "ca.crt", "--tls-without-roles"], cwd=self.directory, capture_output=True,
            text=True, check=False)
        self.assertEqual(listed.stdout.count("voter"), 3, listed.stderr)

        # The first member still lists only itself, but must not found a second cluster.
        for member in members[1:]:
            member.await_key("after")
        first.wipe()
        first.start()
        first.await_key("before")
        self.assertEqual(first.id(), ids[0])

    def test_all_members_are_replaced_and_the_cluster_shrinks_to_one(self) -> None:
        members = self.found("a", "--initial-cluster-token", "secret")
        members[0].put("kept")
        for name in "bc":
            self.join(self.member(name), members)
        # The founder removes itself, and ends as etcd does, also at its next start.
        founder = members.pop(0)
        answer = founder.call("cluster/member/remove", ID=founder.id())
        self.assertEqual({x["name"] for x in answer["members"]}, {"b", "c"})
        self.join(self.member("d"), members)
        self.assertEqual(founder.exit_status(), 0)
        self.assertIn("has been removed from its cluster", founder.log.read_text())
        founder.start()
        # As kubeadm does it, each member is stopped right after its removal.
        while len(members) > 1:
            leader, *members = self.leader_first(members)
            self.etcdctl(members[0], "member", "remove", f"{leader.id():x}")
            leader.end()
            members[0].put("kept")
        last = members[0]
        self.await_voters(members)
        self.refused("re-configuration failed due to not enough started", last, "member", "remove", f"{last.id():x}")
        self.restart(members)
        last.await_key("kept")
        self.await_started(members)
        self.assertEqual(founder.exit_status(), 0)


class Changes(MembersTest):
    def test_leadership_and_peer_urls_move(self) -> None:
        members = self.found("abc")
        leader, follower, moved = self.leader_first(members)
        self.assertEqual(follower.call("maintenance/transfer-leadership", targetID=moved.id())["error"],
                         "etcdserver: not leader")
        self.refused("bad leader transferee", leader, "move-leader", "1")
        wait_until("the transfer", lambda: self.run_etcdctl(leader, "move-leader", f"{follower.id():x}").returncode == 0
                   or self.leader_first(members)[0] is follower, PATIENCE)
        self.assertIs(self.leader_first(members)[0], follower)

        number = f"{moved.id():x}"
        self.refused("Peer URLs already exists", leader, "member", "update", number, "--peer-urls", leader.peer_url)
        moved.end()
        moved.peer = f"127.0.0.1:{free_ports(1)[0]}"
        urls = [moved.peer_url, moved.peer_url.replace("127.0.0.1", "localhost")]
        self.until_accepted(leader, "member", "update", number, "--peer-urls", ",".join(urls))
        self.assertEqual(leader.listed()[moved.peer_url]["peerURLs"], urls)
        moved.start()  # --initial-cluster still has the old URL.
        self.restart([leader])
        follower.end()
        leader.put("needs the moved member")
        self.assertEqual(f"{moved.id():x}", number)

    def test_changes_that_etcd_refuses(self) -> None:
        members = self.found("abc")
        leader, follower, lost = self.leader_first(members)
        for call in ("remove", "promote"):
            self.refused("member not found", follower, "member", call, "1")
        self.refused("can only promote a learner member", follower, "member", "promote", f"{leader.id():x}")
        for urls in ([], ["127.0.0.1:1"], ["http://127.0.0.1"], ["http://127.0.0.1:1/path"]):
            self.assertEqual(follower.call("cluster/member/add", peerURLs=urls)["error"],
                             "etcdserver: given member URLs are invalid")

        new = self.member("d")
        self.etcdctl(leader, "member", "remove", f"{self.add(leader, new, '--learner'):x}")
        with ThreadPoolExecutor() as pool:
            answers = list(pool.map(lambda x: x.call("cluster/member/add", peerURLs=[new.peer_url], isLearner=True),
                                    members))
        self.assertEqual(sorted(x.get("error", "") for x in answers),
                         ["", *["etcdserver: Peer URLs already exists"] * 2])
        self.etcdctl(leader, "member", "remove", f"{int(leader.listed()[new.peer_url]['ID']):x}")

        # A node that isn't a member doesn't start, whichever state it claims.
        for state in ("new", "existing"):
            new.lists([*members, new], "--initial-cluster-state", state).start()
            self.assertEqual(new.exit_status(), 1)
        self.assertEqual(new.log.read_text().count("has no member with the peer URL"), 2)
        # With another token, it takes itself for the founder of another cluster.
        new.lists([*members, new], "--initial-cluster-token", "other").start()
        wait_until("its refusal by the others", lambda: "identity_mismatch" in new.log.read_text(), PATIENCE)
        new.end()

        lost_id = lost.id()
        lost.end()
        wait_until("the leader to miss the member", lambda: not all(
            x["is_active"] for x in ask(leader.peer, "GET", "/v1/groups/kv").json()["members"]), PATIENCE)
        self.assertEqual(follower.call("cluster/member/add", peerURLs=[new.peer_url])["error"],
                         "etcdserver: unhealthy cluster")
        self.assertEqual(leader.call("cluster/member/remove", ID=follower.id())["error"],
                         "etcdserver: unhealthy cluster")
        self.etcdctl(follower, "member", "remove", f"{lost_id:x}")
        self.await_voters([leader, follower])

    def test_only_root_changes_members(self) -> None:
        only, = self.found("a")
        for words in (["user", "add", "root:secret"], ["user", "grant-role", "root", "root"], ["auth", "enable"]):
            self.etcdctl(only, *words)
        request = {"ID": only.id(), "targetID": only.id(), "peerURLs": ["http://127.0.0.1:1"]}
        for path, fields in (("cluster/member/add", ["peerURLs"]), ("cluster/member/update", ["ID", "peerURLs"]),
                             ("cluster/member/remove", ["ID"]), ("cluster/member/promote", ["ID"]),
                             ("maintenance/transfer-leadership", ["targetID"])):
            self.assertEqual(only.call(path, **{x: request[x] for x in fields})["error"],
                             "etcdserver: user name is empty")
        self.add(only, self.member("b"), "--user", "root:secret")
        only.end()
        only.start()
        wait_until("two members", lambda: len(only.listed()) == 2, PATIENCE)

    def test_a_cluster_with_our_own_options_gains_a_member(self) -> None:
        store = StoreCluster(STORE, self.directory, 1, QUICK)
        self.clusters.append(store)
        store.start()
        first, new = store.nodes[0], self.member("b")
        wait_until("the store", lambda: store.status(first), PATIENCE)
        added = self.add(first, new)
        with new.log.open("ab") as log:
            new.process = subprocess.Popen(
                [str(STORE), "serve", "--id", str(added), "--members", f"{added}={new.peer}", "--join",
                 "--client", new.client, "--data", str(new.data), *QUICK], stdout=log, stderr=log)
        new.put("key")
        wait_until("its name", lambda: new.listed()[new.peer_url].get("name") == f"node-{added}", PATIENCE)
        self.assertEqual(new.listed()[new.peer_url]["clientURLs"], [f"http://{new.client}"])


class Starts(MembersTest):
    def test_a_late_founder_and_lost_disks_join_the_running_cluster(self) -> None:
        members = [self.member(name) for name in "abc"]
        first, second, late = (x.lists(members) for x in members)
        first.start()
        second.start()
        first.put("kept")
        self.assertEqual(first.listed()[late.peer_url]["name"], "c")
        late.start()
        self.await_started(members)
        configurations = self.await_voters(members)
        ids = [x.id() for x in members]
        for member, state in ((late, "existing"), (second, "new")):
            member.wipe()
            member.lists(members, "--initial-cluster-state", state).start()
            member.await_key("kept")
            configurations = self.await_voters(members, configurations)
        first.end()
        late.put("needs both new disks")
        self.assertEqual([second.id(), late.id()], ids[1:])

    def test_force_new_cluster_keeps_the_data_and_drops_the_others(self) -> None:
        survivor, lost = self.found("ab")
        survivor.put("kept")
        lost.wipe()
        survivor.end()
        survivor.start("--force-new-cluster")
        survivor.await_key("kept")
        self.await_started([survivor])
        self.join(lost, [survivor])
        self.restart([survivor])
        lost.put("after")

    def test_the_founders_of_an_offline_restore_count_instead_of_the_flags(self) -> None:
        source, = self.found("s")
        source.put("kept")
        source.end()
        source.start("--force-new-cluster")  # It means nothing to the only member.
        source.await_key("kept")
        backup = str(self.directory / "store.backup")
        subprocess.run([str(STORE), "backup", backup, "--nodes", source.client], check=True, capture_output=True)
        members = [self.member(name) for name in "ab"]
        for member in members:
            subprocess.run([str(STORE), "restore", backup, "--offline", *member.lists(members).flags()], check=True,
                           capture_output=True, env=ENVIRONMENT)
        members[0].lists(members[:1]).start()
        members[1].lists(members, "--initial-cluster-state", "existing").start()
        self.await_started(members)
        members[1].await_key("kept")

    def restored_cluster(self) -> list[Member]:
        """Three members that began with a snapshot in etcd's format, and that are all down now."""
        source, = self.found("s")
        source.put("kept")
        snapshot = str(self.directory / "snapshot.db")
        self.etcdctl(source, "snapshot", "save", snapshot)
        source.end()
        members = [self.member(name) for name in "abc"]
        for member in members:
            subprocess.run([str(STORE), "restore", snapshot, "--offline", "--data-dir", str(member.data)], check=True,
                           capture_output=True, env=ENVIRONMENT)
            member.lists(members).start()
        self.await_started(members)
        for member in members:
            member.end()
        return members

    def test_a_restored_cluster_takes_back_a_disk_that_was_lost_without_a_leader(self) -> None:
        wiped, second, third = self.restored_cluster()
        wiped.wipe()
        wiped.log.unlink()
        wiped.start()
        # A member that learns of its past during its start doesn't end, but rejoins at once.
        wait_until("its start", lambda: "event=node_started" in wiped.log.read_text(), PATIENCE)
        second.start()
        self.assertNotEqual(wiped.exit_status(), 0)
        wiped.start("--force-new-cluster")
        self.assertNotEqual(wiped.exit_status(), 0)
        self.assertIn("has no state for a new cluster", wiped.log.read_text())
        wiped.start()
        third.start()
        wiped.await_key("kept")

    def test_a_wiped_member_that_starts_beside_a_restored_one_rejoins_after_at_most_one_restart(self) -> None:
        wiped, second, third = self.restored_cluster()
        wiped.wipe()
        second.start()
        wiped.start()
        wait_until("its end or its return",
                   lambda: wiped.process.poll() or "event=rejoins" in wiped.log.read_text(), PATIENCE)
        if wiped.process.returncode:
            wiped.start()
        third.start()
        wiped.await_key("kept")

    def test_an_empty_cluster_stops_when_it_meets_the_restored_one(self) -> None:
        *wiped, survivor = self.restored_cluster()
        for member in wiped:
            member.wipe()
            member.start()
        wiped[0].put("in the wrong cluster")
        survivor.start()
        for member in wiped:
            self.assertNotEqual(member.exit_status(), 0)
            self.assertIn("began a second cluster", member.log.read_text())

    def test_wrong_flags_are_refused(self) -> None:
        one, other = self.member("a"), self.member("b")
        for flags, text in ((["--initial-cluster", f"b={other.peer_url}"], "has no member called 'a'"),
                            (["--initial-cluster", f"a={other.peer_url}"], "give the same URLs in both"),
                            (["--initial-cluster-state", "existing"], "lists no other member"),
                            (["--force-new-cluster"], "has none")):
            one.start(*flags)
            self.assertEqual(one.exit_status(), 1)
            self.assertIn(text, one.log.read_text())


if __name__ == "__main__":
    skips.main(verbosity=2)
