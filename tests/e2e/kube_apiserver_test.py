#!/usr/bin/env python3
"""kube-apiserver moves from etcd to caucus-kv and back by snapshots, with kubeadm's certificates and command line.

CAUCUS_OBJECTS is the number of objects. kube-apiserver and kubeadm come from PATH, or else from conda-forge.
"""
from __future__ import annotations

import http.client
import itertools
import json
import os
import re
import shutil
import ssl
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any, Callable

from e2e import BUILD, free_ports, skips, wait_until
from etcd_members import STORE, Server, ServerTest, etcd_version, run
from kubeadm_layout import (DATA, NODE_ADDRESS, NODE_NAME, PKI, POD_FLAGS, PROBES, Pod, etcdctl_command,
                            for_older_etcd, initial_cluster)
from store_cluster import Answer, ask, b64

Json = dict[str, Any]
OBJECTS = int(os.environ.get("CAUCUS_OBJECTS", "5000"))
NAMESPACES = [f"team-{number}" for number in range(5)]
KINDS = ["configmaps", "secrets", "serviceaccounts", "events"]  # Events have leases.
TOKEN = "token-of-the-test"
# kubeadm wants a global address. It gets one on the loopback interface of a network that has nothing else.
IN_OWN_NETWORK = ["unshare", *([] if os.geteuid() == 0 else ["--map-root-user"]), "--net", "sh", "-ec",
                  f'PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; ip address add {NODE_ADDRESS}/32 dev lo; exec "$@"',
                  "sh"]


def find_kubernetes() -> dict[str, str]:
    """The paths of the programs. conda-forge's directory stays out of PATH, because it has an etcd of its own."""
    names = ("kube-apiserver", "kubeadm")
    prefix = BUILD.resolve() / "kubernetes-server"

    def find() -> dict[str, str]:
        return {x: found for x in names if (found := shutil.which(x) or shutil.which(x, path=prefix / "bin"))}
    if len(find()) < len(names) and shutil.which("micromamba"):
        subprocess.run(["micromamba", "create", "-q", "-y", "-p", prefix, "-c", "conda-forge",
                        "kubernetes-server=1.34"], stdin=subprocess.DEVNULL, check=False)
    if len(find()) < len(names):
        raise unittest.SkipTest("there are no kube-apiserver and kubeadm, and micromamba can't install them")
    return find()


class ApiClient:
    def __init__(self, pki: Path, port: int) -> None:
        self.port = port
        self.context = ssl.create_default_context(cafile=pki / "ca.crt")

    def connect(self) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection("127.0.0.1", self.port, context=self.context, timeout=120)

    @staticmethod
    def send(link: http.client.HTTPSConnection, method: str, path: str, body: Json | None) -> http.client.HTTPResponse:
        link.request(method, path, None if body is None else json.dumps(body),
                     {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"})
        return link.getresponse()

    def ask(self, method: str, path: str, body: Json | None = None) -> Answer:
        with closing(self.connect()) as link:
            return Answer(self.send(link, method, path, body))

    def must(self, method: str, path: str, body: Json | None = None) -> Json:
        answer = self.ask(method, path, body)
        assert answer.status in (200, 201), f"{method} {path}: {answer.status} {answer.body!r}"
        result: Json = answer.json()
        return result

    def list_in_pages(self, path: str) -> list[Json]:
        page = self.must("GET", f"{path}?limit=500")
        items: list[Json] = page["items"]
        while token := page["metadata"].get("continue"):
            page = self.must("GET", f"{path}?limit=500&continue={token}")
            items += page["items"]
        return items

    def watch(self, path: str, version: str, last_name: str) -> list[tuple[str, str, str]]:
        """The events up to that of `last_name`. Like an informer, it resumes a watch that the server ends."""
        events: list[tuple[str, str, str]] = []
        for _ in range(10):
            with closing(self.connect()) as link:
                for line in self.send(link, "GET", f"{path}?watch=1&resourceVersion={version}", None):
                    event = json.loads(line)
                    assert event.get("type") not in (None, "ERROR"), f"the watch has failed: {event}"
                    name, version = name_and_version(event["object"])
                    events.append((event["type"], name, version))
                    if name == last_name:
                        return events
        raise AssertionError("the watch ends again and again")


def name_and_version(item: Json) -> tuple[str, str]:
    return item["metadata"]["name"], item["metadata"]["resourceVersion"]


def new_object(number: int) -> tuple[str, Json]:
    """The path of its collection, and the object."""
    kind, namespace = KINDS[number % len(KINDS)], NAMESPACES[number % len(NAMESPACES)]
    text = f"{number} " * (20000 if number % 500 == 0 else number % 200)
    content: dict[str, Json] = {
        "configmaps": {"data": {"text": text}},
        "secrets": {"data": {"bytes": b64(bytes(range(number % 256)))}},
        "serviceaccounts": {},
        "events": {"involvedObject": {"kind": "Pod", "namespace": namespace, "name": "pod"}, "message": text},
    }
    return f"/api/v1/namespaces/{namespace}/{kind}", {"metadata": {"name": f"object-{number}"}, **content[kind]}


class KubeApiserver(ServerTest):
    def setUp(self) -> None:
        super().setUp()
        self.require("etcd", "etcdctl", "unshare")
        if run(*IN_OWN_NETWORK, "true", check=False).returncode != 0:
            self.skipTest("this system allows no network namespaces")
        self.programs = find_kubernetes()
        self.pki = self.directory / "pki"
        self.template = self.run_kubeadm()
        self.pods = [Pod(f"node{number}", "127.0.0.1") for number in (1, 2, 3)]
        self.members: list[Server] = []
        self.api = ApiClient(self.pki, free_ports(1)[0])

    def run_kubeadm(self) -> list[str]:
        """Makes the certificates, and returns the flags in the manifest of the etcd pod."""
        kubeadm, config = self.programs["kubeadm"], self.directory / "kubeadm.yaml"
        release = run(kubeadm, "version", "-o", "short").stdout.strip()
        version = {"apiVersion": "kubeadm.k8s.io/v1beta4"}
        config.write_text("\n---\n".join(json.dumps(version | part) for part in (
            {"kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": NODE_ADDRESS},
             "nodeRegistration": {"name": NODE_NAME, "criSocket": f"unix://{self.directory}/none.sock"}},
            {"kind": "ClusterConfiguration", "certificatesDir": str(self.pki), "apiServer": {"certSANs": ["127.0.0.1"]},
             "kubernetesVersion": release, "etcd": {"local": {"dataDir": str(self.directory / "data")}}})))
        phase = [*IN_OWN_NETWORK, "env", f"KUBEADM_INIT_DRYRUN_DIR={self.directory}", kubeadm, "init", "phase"]
        run(*phase, "certs", "all", "--config", config)
        manifest = run(*phase, "etcd", "local", "--dry-run", "--config", config).stdout
        self.assertEqual(dict(re.findall(r"(\w+)Probe:.*?path: (\S+)", manifest, re.S)), PROBES)
        manifest = manifest.replace(str(self.pki), PKI).replace(str(self.directory / "data"), DATA)
        flags = re.findall(r"^ +- (--\S+)$", manifest, re.M)
        if release.startswith("v1.34."):
            self.assertEqual(flags, POD_FLAGS, "kubeadm_pod_test.py uses another command line than kubeadm")
        return flags

    def etcdctl(self, pod: Pod, *words: str | Path) -> str:
        return run(*etcdctl_command(self.pki, pod.client_address), *words).stdout

    def start_members(self, stage: str, program: str) -> None:
        self.members = []
        for pod in self.pods:
            flags = pod.flags(self.template, self.pki, self.directory / stage / pod.name, self.pods)
            if program == "etcd" and etcd_version() in ("3.4", "3.5"):
                flags = for_older_etcd(flags)
            self.members.append(self.serve(f"{stage}-{pod.name}", program, *flags))
        self.await_members("/health" if program == "etcd" else PROBES["startup"])

    def await_members(self, page: str = "/health") -> None:
        for pod, member in zip(self.pods, self.members):
            member.wait_for(f"{pod.name} to be ready", lambda: ask(pod.metrics_address, "GET", page).status == 200)

    def start_apiserver(self, stage: str) -> None:
        tokens = self.directory / "tokens.csv"
        tokens.write_text(f"{TOKEN},admin,1,system:masters\n")
        self.apiserver = self.serve(
            f"{stage}-apiserver", self.programs["kube-apiserver"],
            "--etcd-servers=" + ",".join(f"https://{pod.client_address}" for pod in self.pods),
            f"--etcd-cafile={self.pki}/etcd/ca.crt", f"--etcd-certfile={self.pki}/apiserver-etcd-client.crt",
            f"--etcd-keyfile={self.pki}/apiserver-etcd-client.key", "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", f"--secure-port={self.api.port}",
            f"--tls-cert-file={self.pki}/apiserver.crt", f"--tls-private-key-file={self.pki}/apiserver.key",
            f"--token-auth-file={tokens}", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/16",
            "--service-account-issuer=https://127.0.0.1", f"--service-account-key-file={self.pki}/sa.pub",
            f"--service-account-signing-key-file={self.pki}/sa.key")
        self.apiserver.wait_for("kube-apiserver", lambda: self.api.ask("GET", "/readyz").status == 200, 300)

    def create_objects(self) -> None:
        """Some objects are replaced, and some more are made and deleted, so that the store has a history."""
        def create(number: int) -> None:
            path, body = new_object(number)
            created = self.api.must("POST", path, body)
            if number >= OBJECTS:
                self.api.must("DELETE", f"{path}/object-{number}")
            elif number % 7 == 0:
                created["metadata"]["labels"] = {"changed": "yes"}
                self.api.must("PUT", f"{path}/object-{number}", created)

        for namespace in NAMESPACES:
            self.api.must("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(create, range(OBJECTS + OBJECTS // 20)))

    def objects(self) -> Json:
        return {f"{kind}/{x['metadata']['namespace']}/{x['metadata']['name']}": x for kind in KINDS
                for x in self.api.list_in_pages(f"/api/v1/{kind}") if x["metadata"]["namespace"].startswith("team-")}

    def keys(self, pod: Pod) -> Json:
        """All keys with their values, revisions and leases, and the store's revision."""
        response = json.loads(self.etcdctl(pod, "get", "--prefix", "", "-w", "json"))
        return {record["key"]: record for record in response["kvs"]} | {"revision": response["header"]["revision"]}

    def check_same(self, found: Json, expected: Json) -> None:
        different = sorted(name for name in found.keys() | expected.keys() if found.get(name) != expected.get(name))
        self.assertEqual([(name, found.get(name), expected.get(name)) for name in different[:3]], [],
                         f"{len(different)} of {len(expected)} differ")

    def move(self, stage: str, program: str, source: Pod, restore: Callable[[Path, Pod, Path], object]) -> None:
        """kube-apiserver is started anew, so its cache can't hide a loss."""
        objects = self.objects()
        self.assertGreaterEqual(len(objects), OBJECTS)
        self.apiserver.stop()
        keys = self.keys(source)
        snapshot = self.directory / f"{stage}.db"
        self.etcdctl(source, "snapshot", "save", snapshot)
        for member in self.members:
            member.end()
        (self.directory / stage).mkdir()
        for pod in self.pods:
            restore(snapshot, pod, self.directory / stage / pod.name)
        self.start_members(stage, program)
        for pod in self.pods:
            self.check_same(self.keys(pod), keys)
        self.start_apiserver(stage)
        self.check_same(self.objects(), objects)
        print(f"{stage}: {len(objects)} objects and {len(keys) - 1} keys are the same", flush=True)

    def leader(self) -> Pod | None:
        for pod in self.pods:
            status = json.loads(self.etcdctl(pod, "endpoint", "status", "-w", "json"))[0]["Status"]
            if status.get("leader") == status["header"]["member_id"]:
                return pod
        return None

    def kill_leader_under_load(self, stage: str) -> Pod:
        """Returns the member that was killed, which runs again."""
        self.api.must("POST", "/api/v1/namespaces", {"metadata": {"name": f"team-{stage}"}})
        path = f"/api/v1/namespaces/team-{stage}/configmaps"
        acknowledged: list[tuple[str, str]] = []
        done = threading.Event()

        def write(writer: int) -> None:
            for number in itertools.takewhile(lambda _: not done.is_set(), itertools.count()):
                answer = self.api.ask("POST", path, {"metadata": {"name": f"write-{writer}-{number}"}})
                if answer.status == 201:
                    acknowledged.append(name_and_version(answer.json()))

        def await_writes() -> None:
            wanted = len(acknowledged) + 100
            wait_until("100 more writes", lambda: len(acknowledged) >= wanted, 180)

        with ThreadPoolExecutor(5) as pool:
            version = self.api.must("GET", path)["metadata"]["resourceVersion"]
            watch = pool.submit(self.api.watch, path, version, "last")
            writers = [pool.submit(write, writer) for writer in range(4)]
            try:
                await_writes()
                leader: Pod = wait_until("a leader", self.leader, 60)
                self.members[self.pods.index(leader)].end()
                await_writes()
            finally:
                done.set()
            for writer in writers:
                writer.result()
            last_version = int(name_and_version(self.api.must("POST", path, {"metadata": {"name": "last"}}))[1])
            events = watch.result()
        stored = sorted(map(name_and_version, self.api.list_in_pages(path)), key=lambda x: int(x[1]))
        self.assertEqual(set(acknowledged) - set(stored), set(), "acknowledged writes are lost")
        self.assertEqual(events, [("ADDED", *x) for x in stored if int(x[1]) <= last_version])
        print(f"{stage}: {len(acknowledged)} writes and {len(events)} events while the leader was killed", flush=True)
        self.members[self.pods.index(leader)].start()
        self.await_members()
        return leader

    def restore_into_caucus(self, snapshot: Path, _: Pod, data: Path) -> None:
        run(STORE, "restore", snapshot, "--offline", "--data-dir", data)

    def restore_into_etcd(self, snapshot: Path, pod: Pod, data: Path) -> None:
        run("etcdutl" if shutil.which("etcdutl") else "etcdctl", "snapshot", "restore", snapshot, "--data-dir", data,
            "--name", pod.name, "--initial-cluster", initial_cluster(self.pods),
            "--initial-advertise-peer-urls", f"https://{pod.peer_address}")

    def test_to_caucus_and_back(self) -> None:
        self.start_members("etcd", "etcd")
        self.start_apiserver("etcd")
        self.create_objects()
        self.move("caucus", STORE, self.pods[0], self.restore_into_caucus)
        restarted = self.kill_leader_under_load("caucus")
        self.move("back", "etcd", restarted, self.restore_into_etcd)
        before = self.objects()
        self.kill_leader_under_load("back")
        self.check_same({name: x for name, x in self.objects().items() if "/team-back/" not in name}, before)


if __name__ == "__main__":
    skips.main()
