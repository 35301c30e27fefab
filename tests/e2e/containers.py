"""Stand-ins for containers: processes with their own host name, /etc/hosts and loopback address."""
import os
import re
import subprocess

from e2e import BUILD, free_ports
from store_cluster import ask

UNSHARE = ["unshare", *([] if os.geteuid() == 0 else ["--map-root-user"]), "--uts", "--mount"]
DATA = "/var/lib/caucus-kv"


def is_available():
    return subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode == 0


class Network:
    """Containers that find each other by name. All use the same three ports, each at its own address."""

    def __init__(self, test, names, other_hosts=""):
        """`names`: for each container, its names in /etc/hosts. The last one is its host name."""
        self.ports = dict(zip((7101, 7777, 2379), free_ports(3)))
        self.containers = [Container(test, self, x[-1], f"127.0.1.{i + 10}") for i, x in enumerate(names)]
        self.hosts = "".join(f"{x.address} {' '.join(y)}\n" for x, y in zip(self.containers, names)) + other_hosts


class Container:
    def __init__(self, test, network, name, address):
        self.test, self.network, self.name, self.address = test, network, name, address
        self.data = test.directory / name
        self.peers, self.http = (f"{address}:{network.ports[x]}" for x in (7101, 7777))
        self.process = None

    def localized(self, word):
        word = re.sub(r"(?<=:)(7101|7777|2379)\b", lambda x: str(self.network.ports[int(x[0])]), word)
        return re.sub(r"0\.0\.0\.0|localhost", self.address, word).replace(DATA, str(self.data))

    def execute(self, command, environment=None, **options):
        hosts = self.test.directory / "hosts"
        if not hosts.exists():
            hosts.write_text(self.network.hosts)
        enter = f'hostname {self.name} && mount --bind {hosts} /etc/hosts && exec "$@"'
        inherited = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        process = subprocess.Popen(
            [*UNSHARE, "sh", "-c", enter, "sh", *map(self.localized, command)], cwd=self.test.directory, text=True,
            env={**inherited, "PATH": f"{BUILD / 'bin'}:{os.environ['PATH']}", **(environment or {})},
            stdout=subprocess.PIPE, **options)
        self.test.addCleanup(lambda: (process.kill(), process.wait(), process.stdout.close()))
        return process

    def start(self, arguments):
        with open(self.test.directory / f"node-{self.name}.log", "a") as log:
            self.process = self.execute(["caucus-kv", *arguments], stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def status_of(self, path):
        try:
            return ask(self.peers, "GET", path).status
        except OSError:
            return None
