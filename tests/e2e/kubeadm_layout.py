"""The etcd pod of kubeadm: its command line and its certificates."""
from __future__ import annotations

from pathlib import Path
from typing import Sequence

from e2e import free_ports
from etcd_members import run

NODE_NAME = "node1"
NODE_ADDRESS = "192.0.2.1"  # Reserved for documentation. `Pod` replaces it with a loopback address.
PKI = "/etc/kubernetes/pki"
DATA = "/var/lib/etcd"
# What kubeadm 1.34 writes into etcd.yaml after the word "etcd".
POD_FLAGS = f"""
    --advertise-client-urls=https://{NODE_ADDRESS}:2379
    --cert-file={PKI}/etcd/server.crt
    --client-cert-auth=true
    --data-dir={DATA}
    --feature-gates=InitialCorruptCheck=true
    --initial-advertise-peer-urls=https://{NODE_ADDRESS}:2380
    --initial-cluster={NODE_NAME}=https://{NODE_ADDRESS}:2380
    --key-file={PKI}/etcd/server.key
    --listen-client-urls=https://127.0.0.1:2379,https://{NODE_ADDRESS}:2379
    --listen-metrics-urls=http://127.0.0.1:2381
    --listen-peer-urls=https://{NODE_ADDRESS}:2380
    --name={NODE_NAME}
    --peer-cert-file={PKI}/etcd/peer.crt
    --peer-client-cert-auth=true
    --peer-key-file={PKI}/etcd/peer.key
    --peer-trusted-ca-file={PKI}/etcd/ca.crt
    --snapshot-count=10000
    --trusted-ca-file={PKI}/etcd/ca.crt
    --watch-progress-notify-interval=5s
""".split()
PROBES = {"startup": "/readyz", "liveness": "/livez", "readiness": "/readyz"}


def make_certificates(pki: Path, host: str) -> None:
    """Makes etcd's part of what `kubeadm init phase certs all` makes, and the cluster's separate authority."""
    def make(name: str, common_name: str, issuer: str, *extensions: str) -> None:
        signer = ["-CA", f"{pki / issuer}.crt", "-CAkey", f"{pki / issuer}.key"] if issuer else []
        run("openssl", "genrsa", "-traditional", "-out", pki / f"{name}.key", "2048")
        run("openssl", "req", "-config", "/dev/null", "-x509", "-key", pki / f"{name}.key", "-subj",
            f"/CN={common_name}", "-days", "365", *signer, *(f"-addext={x}" for x in extensions),
            "-out", pki / f"{name}.crt")

    (pki / "etcd").mkdir(parents=True)
    usage = "keyUsage=critical,digitalSignature,keyEncipherment"
    for name, common_name in (("ca", "kubernetes"), ("etcd/ca", "etcd-ca")):
        make(name, common_name, "", f"{usage},keyCertSign", "basicConstraints=critical,CA:TRUE",
             f"subjectAltName=DNS:{common_name}")
    leaf = (usage, "basicConstraints=critical,CA:FALSE")
    for name in ("etcd/server", "etcd/peer"):
        make(name, NODE_NAME, "etcd/ca", *leaf, "extendedKeyUsage=serverAuth,clientAuth",
             f"subjectAltName=DNS:localhost,DNS:{NODE_NAME},IP:{host},IP:127.0.0.1,IP:::1")
    for name, common_name, issuer in (("etcd/healthcheck-client", "kube-etcd-healthcheck-client", "etcd/ca"),
                                      ("apiserver-etcd-client", "kube-apiserver-etcd-client", "etcd/ca"),
                                      ("apiserver-kubelet-client", "kube-apiserver-kubelet-client", "ca")):
        make(name, common_name, issuer, *leaf, "extendedKeyUsage=clientAuth")


class Pod:
    """The addresses of one member, which has free ports and `host` in place of those in the manifest."""

    def __init__(self, name: str, host: str) -> None:
        self.name = name
        local_port, client_port, peer_port, metrics_port = free_ports(4)
        self.local_address = f"127.0.0.1:{local_port if host == '127.0.0.1' else client_port}"
        self.client_address = f"{host}:{client_port}"
        self.peer_address = f"{host}:{peer_port}"
        self.metrics_address = f"127.0.0.1:{metrics_port}"

    def flags(self, template: Sequence[str], pki: Path, data: Path, members: Sequence[Pod] = ()) -> list[str]:
        replacements = {f"{NODE_NAME}=https://{NODE_ADDRESS}:2380": initial_cluster(members or [self]),
                        f"{NODE_ADDRESS}:2379": self.client_address, f"{NODE_ADDRESS}:2380": self.peer_address,
                        "127.0.0.1:2379,": self.local_address + ",", "http://127.0.0.1:2381":
                        f"http://{self.metrics_address}", f"--name={NODE_NAME}": f"--name={self.name}",
                        PKI: str(pki), DATA: str(data)}
        line = "\n".join(template)
        for old, new in replacements.items():
            assert old in line, f"kubeadm's command line has no {old}"
            line = line.replace(old, new)
        return line.splitlines()


def initial_cluster(members: Sequence[Pod]) -> str:
    return ",".join(f"{member.name}=https://{member.peer_address}" for member in members)


def for_older_etcd(flags: Sequence[str]) -> list[str]:
    """The same options as etcd 3.4 and 3.5 spell them."""
    return [flag.replace("--feature-gates=InitialCorruptCheck", "--experimental-initial-corrupt-check")
            .replace("--watch-progress", "--experimental-watch-progress") for flag in flags]


def etcdctl_command(pki: Path, address: str, certificate: str = "etcd/healthcheck-client") -> list[str]:
    identity = [f"--cert={pki / certificate}.crt", f"--key={pki / certificate}.key"] if certificate else []
    return ["etcdctl", f"--endpoints=https://{address}", f"--cacert={pki}/etcd/ca.crt", *identity,
            "--dial-timeout=60s", "--command-timeout=60s"]
