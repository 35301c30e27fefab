"""Nodes and clients of the replicated counter as real processes, for scripts/demo and tests/e2e.

Standard library only. Everything started here is ended here, by its own process id.
"""
import json
import os
import queue
import shlex
import shutil
import signal
import socket
import subprocess
import threading
import time
from collections import deque
from pathlib import Path


PORTS = range(20000, 31000)  # Below the range that the kernel hands out by itself.
BLOCK = 100
_blocks = []  # The sockets that hold ours.
_next_ports = iter(())


def _take_block():
    """Ports that no other test has: tests run side by side, and a node that is stopped wants its port back. A block
    is taken by a socket with its name. Like ports, these names belong to the network namespace; it ends with us."""
    count = len(PORTS) // BLOCK
    for i in range(count):
        block = (os.getpid() + i) % count
        guard = socket.socket(socket.AF_UNIX)
        try:
            guard.bind(f"\0caucus-ports-{block}")
        except OSError:
            guard.close()
            continue
        _blocks.append(guard)
        return iter(PORTS[block * BLOCK:(block + 1) * BLOCK])
    raise RuntimeError(f"no free ports between {PORTS[0]} and {PORTS[-1]}")


def free_ports(count):
    """Ports that are free now, and stay so while this process runs. None is given out twice."""
    global _next_ports
    found = []
    while len(found) < count:
        port = next(_next_ports, None)
        if port is None:
            _next_ports = _take_block()
            continue
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        found.append(port)
    return found


def wait_until(what, condition, seconds, poll=0.02):
    """The first truthy value of `condition`; a TimeoutError that names `what` when it takes too long."""
    deadline = time.monotonic() + seconds
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() >= deadline:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(poll)


def console_command(program: Path, address: str) -> str:
    """The command that opens a node's console, with the tool that was built beside `program` if there is one."""
    tool = program.resolve().with_name("caucus")
    return f"{shlex.quote(str(tool)) if tool.exists() else 'caucus'} console --nodes {address}"


def tls_options(programs, directory):
    """Node options of a run over TLS (CAUCUS_TEST_TLS=1), for which all nodes share a certificate."""
    if "CAUCUS_TEST_TLS" not in os.environ:
        return []
    for words in (["ca"], ["node", "127.0.0.1"]):
        subprocess.run([programs / "caucus", "cert", *words], cwd=directory, stdin=subprocess.DEVNULL,
                       stdout=subprocess.DEVNULL, check=True)
    files = {"cert": "node-127.0.0.1.pem", "key": "node-127.0.0.1-key.pem", "ca": "ca.pem"}
    return [word for name, file in files.items() for word in (f"--tls-{name}", str(directory / file))]


class Node:
    """One `caucus-counter serve`, which may be killed and started again on the same directory."""

    def __init__(self, program, node_id, members, client, directory, options=()):
        self.program = str(program)
        self.id = node_id
        self.members = members
        self.client = client
        self.directory = Path(directory)
        self.log = self.directory.parent / f"node-{node_id}.log"
        self.options = list(options)
        self.process = None
        self.prefix = []  # e.g. strace with its options

    def command(self, extra=()):
        return [*self.prefix, self.program, "serve", "--id", str(self.id), "--members", self.members,
                "--client", self.client, "--data", str(self.directory), *self.options, *extra]

    def start(self, extra=(), seconds=30):
        """Returns when the node has said that it is up; a node that ends before raises."""
        assert not self.is_running(), f"node {self.id} runs already"
        # A process group keeps the terminal's Ctrl-C away. A session would, too, but Linux deals time
        # out to sessions (sched_autogroup), and beside a busy one a node's got none for seconds.
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command(extra), stdin=subprocess.DEVNULL,
                                            stdout=subprocess.PIPE, stderr=log, text=True,
                                            process_group=0)
        lines = queue.Queue()
        threading.Thread(target=self._read_lines, args=(self.process, lines), daemon=True).start()
        try:
            line = lines.get(timeout=seconds)
        except queue.Empty:
            line = ""
        if not line.startswith(f"node {self.id} of cluster "):
            try:  # It has said its last word, and may take a moment to end.
                status = self.process.wait(timeout=10)
            except subprocess.TimeoutExpired:
                status = None
            raise RuntimeError(f"node {self.id} didn't start (status {status}): {self.log_tail()}")
        return line

    @staticmethod
    def _read_lines(process, lines):
        with process.stdout:
            for line in process.stdout:
                lines.put(line)
        lines.put("")

    def log_tail(self, lines=3):
        try:
            return " | ".join(self.log.read_text(errors="replace").splitlines()[-lines:])
        except OSError:
            return "no log"

    def logged(self, text, seconds=20):
        """Its log, as soon as it has the text: a running node writes lines a moment after what they tell."""
        def read():
            log = self.log.read_text(errors="replace")
            return log if text in log else None
        return wait_until(f"node {self.id} to log '{text}'", read, seconds)

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def signal(self, number):
        self.process.send_signal(number)

    def pause(self):
        """SIGSTOP; each of its threads has stopped when this returns, which on a busy machine takes
        a while and lets some run on until then."""
        self.signal(signal.SIGSTOP)
        tasks = Path(f"/proc/{self.process.pid}/task")

        def all_stopped():
            return all(task.joinpath("stat").read_text().rpartition(")")[2].split()[0] == "T"
                       for task in tasks.iterdir())
        wait_until(f"node {self.id} to stop", all_stopped, 20, poll=0.002)

    def resume(self):
        self.signal(signal.SIGCONT)

    def kill(self):
        """SIGKILL, and gone when this returns. The time of the signal."""
        at = time.monotonic()
        if self.is_running():
            self.process.kill()
        self.process.wait()
        return at

    def stop(self, seconds=30):
        """SIGTERM; the exit status."""
        if self.is_running():
            self.process.terminate()
        return self.process.wait(timeout=seconds)

    def events(self):
        """What the node wrote about its roles. A line that SIGKILL cut is not whole and not there."""
        path = self.directory / "events.jsonl"
        if not path.exists():
            return []
        text = path.read_text()
        return [json.loads(line) for line in text.splitlines(keepends=True) if line.endswith("\n")]


class Shell:
    """A `caucus-counter shell`. Lines are answered in order; several may be under way."""

    def __init__(self, program, nodes, timeout_ms=10000, options=(), on_answer=None):
        command = [str(program), "shell", "--nodes", nodes, "--timeout", str(timeout_ms), *options]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True, bufsize=1)
        self.sent = 0
        self.answered = 0
        self.timeout = timeout_ms / 1000
        self._on_answer = on_answer
        self._waiting = deque()  # lines without an answer
        self._answers = queue.Queue()
        self._lock = threading.Lock()
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self):
        for line in self.process.stdout:
            with self._lock:
                asked = self._waiting.popleft()
                self.answered += 1
            line = line.rstrip("\n")
            if self._on_answer:
                self._on_answer(asked, line, time.monotonic())
            else:
                self._answers.put(line)
        self.process.stdout.close()
        self._answers.put(None)

    def outstanding(self):
        with self._lock:
            return len(self._waiting)

    def send(self, line):
        with self._lock:
            self._waiting.append(line)
            self.sent += 1
        self.process.stdin.write(line + "\n")
        self.process.stdin.flush()

    def read(self):
        """The next answer."""
        answer = self._answers.get(timeout=self.timeout + 20)
        if answer is None:
            raise RuntimeError(f"the shell ended with status {self.process.wait()}")
        return answer

    def ask(self, line):
        self.send(line)
        return self.read()

    def status(self):
        """The JSON object of the node it is connected to, or None."""
        answer = self.ask("status")
        return json.loads(answer[3:]) if answer.startswith("ok ") else None

    def _close_input(self):
        try:
            self.process.stdin.close()
        except OSError:
            pass  # It ended by itself; the status says how.

    def close(self, seconds=60):
        """No more lines; returns when all are answered."""
        self._close_input()
        status = self.process.wait(timeout=seconds)
        self._reader.join(timeout=5)
        return status

    def kill(self):
        self.process.kill()
        self.process.wait()
        self._close_input()


class Cluster:
    """Nodes 1..count on loopback, below one directory."""

    def __init__(self, program, directory, count, options=()):
        self.program = program
        self.directory = Path(directory)
        ports = free_ports(2 * count)
        addresses = [f"127.0.0.1:{port}" for port in ports]
        self.member_list = [f"{i + 1}={address}" for i, address in enumerate(addresses[:count])]
        members = ",".join(self.member_list)
        options = [*options, *tls_options(Path(program).parent, self.directory)]
        self.nodes = [Node(program, i + 1, members, addresses[count + i],
                           self.directory / f"node-{i + 1}", options) for i in range(count)]
        self.addresses = ",".join(node.client for node in self.nodes)
        self._shells = []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.end()

    def node(self, node_id):
        return next(node for node in self.nodes if node.id == node_id)

    def start(self):
        """Starts all nodes. The first time, it also waits until all of them vote."""
        is_first_start = all(node.process is None for node in self.nodes)
        for node in self.nodes:
            node.start()
        if is_first_start and len(self.nodes) > 1:
            self._wait_for_founding()

    def start_with_all_founders(self):
        """Starts new nodes, for a test that counts log entries or expects configuration 0. A founder that misses the
        first election is demoted and promoted, which adds entries. If that happens, the cluster is founded again."""
        for _ in range(10):
            for node in self.nodes:
                node.start()
            if self._wait_for_founding() == 0:
                return
            self.kill_all()
            for node in self.nodes:
                shutil.rmtree(node.directory)
                node.log.unlink()
        raise RuntimeError("a node missed the first election in each of ten attempts")

    def _wait_for_founding(self):
        """Waits until all nodes vote, and returns the number of the configuration. It asks through the clients'
        port, because a run over TLS doesn't serve `/readyz` in plain HTTP."""
        def settled_group():
            result = self.command("members", "--json")
            if result.returncode != 0:
                return None
            group = json.loads(result.stdout)
            # A founder that has missed the election acknowledges no entry until it is demoted.
            needed = max(group["configuration"], 1)
            all_vote = all(x["role"] == "voter" and x.get("match", 0) >= needed for x in group["members"])
            return group if all_vote else None
        return wait_until("all nodes to vote", settled_group, 60, poll=0.1)["configuration"]

    def kill_all(self):
        """SIGKILL to all at once: no node notices the death of another."""
        for node in self.nodes:
            node.signal(signal.SIGKILL)
        for node in self.nodes:
            node.kill()

    def shell(self, nodes=None, program=None, **options):
        shell = Shell(program or self.program, nodes or self.addresses, **options)
        self._shells.append(shell)
        return shell

    def command(self, *words, nodes=None):
        """A command of an operator: what became of it."""
        return subprocess.run([str(self.program), *map(str, words), "--nodes", nodes or self.addresses],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60,
                              check=False)

    def ask(self, *words, nodes=None):
        """What a command prints that must succeed."""
        result = self.command(*words, nodes=nodes)
        if result.returncode != 0:
            raise RuntimeError(f"{words}: {result.stderr.strip()}")
        return result.stdout

    def members(self):
        """Node -> its role in the group."""
        return {x["id"]: x["role"] for x in json.loads(self.ask("members", "--json"))["members"]}

    def status_of(self, node, timeout_ms=2000):
        """What the node says of itself; None if it doesn't answer."""
        result = subprocess.run([str(self.program), "status", "--json", "--nodes", node.client,
                                 "--timeout", str(timeout_ms)], capture_output=True, text=True,
                                stdin=subprocess.DEVNULL)
        answer = json.loads(result.stdout.splitlines()[0]) if result.stdout else {}
        return answer if "id" in answer else None

    def statuses(self):
        return [self.status_of(node) if node.is_running() else None for node in self.nodes]

    def leader(self, seconds=30):
        """The node that leads, once a majority agrees on it."""
        def agreed():
            told = [x for x in self.statuses() if x]
            for x in told:
                if x["role"] == "leader" and 2 * sum(
                        y["leader"] == x["id"] and y["term"] == x["term"]
                        for y in told) > len(self.nodes):
                    return self.node(x["id"])
            return None
        return wait_until("a leader", agreed, seconds)

    def wait_for_equal_replicas(self, seconds=30):
        """Until all nodes have applied the same; returns their statuses. Different states at the
        same index would be the end of all trust, so they are looked for on the way."""
        def equal():
            told = self.statuses()
            if any(x is None for x in told):
                return None
            digests = {}
            for x in told:
                if digests.setdefault(x["applied"], x["digest"]) != x["digest"]:
                    raise AssertionError(f"replicas differ at the same index: {told}")
            return told if len({x["applied"] for x in told}) == 1 else None
        return wait_until("all replicas to have applied the same", equal, seconds, poll=0.1)

    def wait_for_directory(self, tool, seconds=30):
        """Until the cluster's directory lists the group on all nodes. `tool`: the program `caucus`."""
        command = [tool, "groups", "--all", "--nodes", self.member_list[0].split("=")[1]]
        nodes = ",".join(str(node.id) for node in self.nodes)
        wait_until("the group in the directory",
                   lambda: nodes in subprocess.run(command, capture_output=True, text=True).stdout, seconds)

    def leaders_by_term(self):
        """Term -> the nodes that led in it, by their own event logs."""
        leaders = {}
        for node in self.nodes:
            for event in node.events():
                if event["role"] == "leader":
                    leaders.setdefault(event["term"], set()).add(event["node"])
        return leaders

    def end(self):
        """Nothing that was started here runs on."""
        for shell in self._shells:
            shell.kill()
        for node in self.nodes:
            if node.process is not None and node.process.poll() is None:
                node.process.send_signal(signal.SIGCONT)
                node.kill()
