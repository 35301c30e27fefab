"""Processes of placed_node.cpp, and the tool that steers them."""
import json
import shutil
import subprocess

from e2e import BUILD, free_ports, wait_until


class Refused(Exception):
    """A node didn't start, and has said why."""


class PlacedNode:
    def __init__(self, data, options):
        self.data, self.options = data, options
        self.log = data.with_name(data.name + ".log")
        self.prefix = []
        self.program = BUILD / "bin/placed_node"
        self.process = self.id = self.address = None

    def start(self, *more):
        return self.launch(*more).await_start()

    def launch(self, *more):
        with open(self.log, "a") as log:
            self.process = subprocess.Popen([*self.prefix, self.program, f"--data={self.data}", *self.options, *more],
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        return self

    def await_start(self):
        first, _, rest = self.answer().partition(" ")
        if not first.isdigit():
            self.kill()
            raise Refused(rest)
        self.id, self.address = int(first), rest
        return self

    def tell(self, line):
        print(line, file=self.process.stdin, flush=True)

    def answer(self):
        return self.process.stdout.readline().strip()

    def ask(self, line):
        self.tell(line)
        return self.answer()

    def stop(self):
        self.process.communicate(timeout=60)
        assert self.process.returncode == 0, self.process.returncode
        self.process = None

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.communicate()
        self.process = None

    def wipe(self):
        self.kill()
        shutil.rmtree(self.data)


class PlacedCluster:
    def __init__(self, directory, options=(), tool_options=()):
        directory.mkdir(exist_ok=True)
        self.directory, self.options, self.tool_options = directory, options, tool_options
        self.nodes = []

    def found(self, count, *options):
        members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(free_ports(count)))
        for i in range(count):
            self.add(f"--id={i + 1}", f"--members={members}").start(*options)
        self.wait_until_active(count)
        return self

    def prepare(self, count):
        """Nodes with the same --join-at, which don't run yet."""
        addresses = [f"127.0.0.1:{port}" for port in free_ports(count)]
        for address in addresses:
            self.add(f"--join-at={','.join(addresses)}", f"--listen={address}").address = address
        return self

    def init(self, *options):
        for node in self.nodes:
            if not node.process:
                node.launch()
        wait_until("the founding", lambda: "is founded" in self.tool("init", *options, status=None), 60, poll=0.1)
        for node in self.nodes:
            node.await_start()
        self.wait_until_active(len(self.nodes))
        return self

    def is_repaired(self):
        """Every replica, also of the catalog, is where it belongs."""
        told = self.books()
        return (not told["problem"] and not told["unreachable"]
                and all(x["is_connected"] and x["is_voter"] for x in told["nodes"]))

    def add(self, *options):
        self.nodes.append(PlacedNode(self.directory / f"node-{len(self.nodes) + 1}", [*self.options, *options]))
        return self.nodes[-1]

    def running(self):
        return [x for x in self.nodes if x.process]

    def run_tool(self, *words, seconds=120, nodes=None):
        is_offline = words[0] == "restore" and len(words) == 2
        addresses = [] if is_offline else ["--nodes", ",".join(x.address for x in nodes or self.running())]
        return subprocess.run([BUILD / "bin/caucus", *map(str, words), *addresses, *self.tool_options],
                              capture_output=True, text=True, timeout=seconds)

    def tool(self, *words, status=0, seconds=120):
        done = self.run_tool(*words, seconds=seconds)
        assert status in (None, done.returncode), (words, done.returncode, done.stdout, done.stderr)
        return done.stdout + done.stderr

    def books(self):
        return json.loads(self.tool("nodes", "--json"))

    def groups(self):
        return {x["group"]: x for x in json.loads(self.tool("groups", "--all", "--json"))["groups"]}

    def wait_until_active(self, count):
        def is_done():
            active = [x for x in self.books()["nodes"] if x["state"] == "active" and x["kinds"]]
            return len(active) == count and sum(x["is_voter"] for x in active) == min(count, 5)
        wait_until(f"{count} active nodes", is_done, 60, poll=0.1)

    def end(self):
        for node in self.nodes:
            node.kill()
