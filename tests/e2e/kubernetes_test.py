#!/usr/bin/env python3
"""deploy/kubernetes.yaml: Kubernetes' typed model knows each field, and its pods' commands make a cluster."""
import json
import os
import re
import shutil
import subprocess
import sys
from types import SimpleNamespace

from e2e import BUILD, ROOT, ProcessTest, free_ports, skips, wait_until
from grpc_cluster import STORE, has_grpc
from store_cluster import ask

try:
    import yaml
    from kubernetes.client import ApiClient
except ImportError:
    print("SKIPPED: there is no python3-kubernetes")
    sys.exit(skips.SKIPPED)

DOCUMENTS = list(yaml.safe_load_all((ROOT / "deploy" / "kubernetes.yaml").read_text()))


def typed(document):
    return ApiClient().deserialize(SimpleNamespace(data=json.dumps(document)), "V1" + document["kind"])


def read_back(document):
    """The model drops the fields that it doesn't know."""
    return ApiClient().sanitize_for_serialization(typed(document))


class Kubernetes(ProcessTest):
    def setUp(self):
        super().setUp()
        self.peers, self.clients, self.budget, self.nodes = map(typed, DOCUMENTS)
        self.container, = self.nodes.spec.template.spec.containers

    def test_the_model_knows_each_field(self):
        for document in DOCUMENTS:
            self.assertEqual(read_back(document), document)
        mistyped = {**DOCUMENTS[0], "spec": {"publishNotReadyAdresses": True}}
        self.assertNotEqual(read_back(mistyped), mistyped)

    def test_the_parts_fit_each_other(self):
        labels = self.nodes.spec.template.metadata.labels
        self.assertEqual([self.peers.spec.selector, self.clients.spec.selector, self.budget.spec.selector.match_labels,
                          self.nodes.spec.selector.match_labels], [labels] * 4)
        self.assertEqual((self.peers.spec.cluster_ip, self.peers.spec.publish_not_ready_addresses), ("None", True))
        self.assertEqual((self.nodes.spec.service_name, self.nodes.spec.pod_management_policy),
                         (self.peers.metadata.name, "Parallel"))
        self.assertEqual(self.budget.spec.max_unavailable, 1)
        self.assertEqual({x.name: x.port for x in self.peers.spec.ports + self.clients.spec.ports},
                         {x.name: x.container_port for x in self.container.ports})
        self.assertIn(f"--data={self.container.volume_mounts[0].mount_path}", self.container.args)

    def start_pods(self):
        """Their names lead to ports of loopback. Each pod's process, and its ports by name."""
        names = [f"{self.nodes.metadata.name}-{i}" for i in range(self.nodes.spec.replicas)]
        ports = {name: dict(zip((x.container_port for x in self.container.ports), free_ports(3))) for name in names}
        pods = []
        for name in names:
            line = " ".join(self.container.args).replace("$(POD_NAME)", name).replace("/var/lib/caucus-kv", name)
            line = re.sub(rf"([\w-]+)\.{self.peers.metadata.name}:(\d+)",
                          lambda x: f"127.0.0.1:{ports[x[1]][int(x[2])]}", line)
            line = re.sub(r"0\.0\.0\.0:(\d+)", lambda x: f"127.0.0.1:{ports[name][int(x[1])]}", line)
            pods.append(SimpleNamespace(line=line.split(), data=self.directory / name, **{
                x.name: f"127.0.0.1:{ports[name][x.container_port]}" for x in self.container.ports}))
            self.start(pods[-1])
        for pod in pods:  # Until the cluster is founded, they live and aren't ready.
            wait_until("a pod to start", lambda: self.probe(pod, "startup") == 200, 60)
            self.assertEqual([self.probe(pod, x) for x in ("liveness", "readiness")], [200, 503])
        subprocess.run([BUILD / "bin/caucus", "init", "--nodes", pods[0].peers], check=True)
        for pod in pods:
            self.await_ready(pod)
        return pods

    def start(self, pod):
        with open(self.directory / f"node-{pod.data.name}.log", "a") as log:
            pod.process = subprocess.Popen([STORE, *pod.line], cwd=self.directory, stdout=subprocess.PIPE, stderr=log)
        self.addCleanup(lambda x=pod.process: (x.kill(), x.wait(), x.stdout.close()))

    def await_ready(self, pod):
        self.assertRegex(pod.process.stdout.readline(), b"^node ")
        wait_until("a pod to be ready", lambda: self.probe(pod, "readiness") == 200, 60)

    def probe(self, pod, kind):
        wanted = getattr(self.container, f"{kind}_probe").http_get
        try:
            return ask(getattr(pod, wanted.port), "GET", wanted.path).status
        except OSError:
            return None

    def test_pods_heal_that_lose_their_volumes_one_after_the_other(self):
        if not has_grpc():
            self.skipTest("caucus-kv was built without gRPC")
        pods = self.start_pods()
        self.assertEqual(ask(pods[0].http, "PUT", "/v1/data/a", b"1").status, 200)
        for pod in pods:
            wait_until("the others to do without it",
                       lambda: ask(pod.peers, "GET", "/v1/may-stop").json()["may_stop"], 60)
            pod.process.kill()
            pod.process.wait()
            shutil.rmtree(pod.data)
            self.start(pod)
            self.await_ready(pod)
            self.assertEqual(ask(pod.http, "GET", "/v1/data/a?raw").body, b"1")

    def test_a_pod_is_not_stopped_while_another_one_is_down(self):
        if not has_grpc():
            self.skipTest("caucus-kv was built without gRPC")
        down, _, updated = self.start_pods()
        down.process.kill()
        down.process.wait()
        wait_until("its loss to be noticed", lambda: not ask(updated.peers, "GET", "/v1/may-stop").json()["may_stop"],
                   60)
        *shell, line = self.container.lifecycle.pre_stop._exec.command
        line = re.sub(r"sleep \d+", "true", line.replace("localhost:7101", updated.peers))
        with subprocess.Popen([*shell, line], stdout=subprocess.PIPE, text=True,
                              env={**os.environ, "PATH": f"{BUILD / 'bin'}:{os.environ['PATH']}"}) as before_stop:
            first = before_stop.stdout.readline()
            self.start(down)
            self.assertRegex(first, "^no: ")
            self.assertRegex(before_stop.stdout.readlines()[-1], "^yes: ")
        self.assertGreaterEqual(self.nodes.spec.template.spec.termination_grace_period_seconds, 3600)

    def test_the_pods_become_ready_and_a_leader_hands_over_at_its_stop(self):
        if not has_grpc():
            self.skipTest("caucus-kv was built without gRPC")
        pods = self.start_pods()
        for pod in pods:
            self.assertEqual(ask(pod.http, "PUT", "/v1/data/a", b"1").status, 200)

        def leads(pod):
            told = ask(pod.http, "POST", "/v3/maintenance/status", {}).json()
            return told.get("leader") == told["header"]["member_id"]
        leader = wait_until("a leader", lambda: next(filter(leads, pods), None), 60)
        leader.process.terminate()
        self.assertEqual(leader.process.wait(self.container.liveness_probe.termination_grace_period_seconds), 0)
        events = [json.loads(x) for x in (leader.data / "events.jsonl").read_text().splitlines()]
        led = max(x["term"] for x in events if (x.get("group"), x.get("role")) == ("kv", "leader"))
        self.assertGreater(max(x["term"] for x in events if x.get("group") == "kv"), led)  # It saw the next term.
        pods.remove(leader)
        self.assertEqual(ask(pods[0].http, "GET", "/v1/data/a?raw").body, b"1")


if __name__ == "__main__":
    skips.main(verbosity=2)
