"""What the tests of an operator's accidents share: nodes of example-accounts, and ways to harm them."""
import itertools
import json
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

from accounts_cluster import AccountsCluster, AccountsNode
from e2e import BUILD, QUICK_CAF, ProcessTest, wait_until
from full_disk_test import mount
from gateway_client import CONNECTION_ERRORS, TIMEOUT_SECONDS, balance, call, request

ALICE_SHARD = "account/@24-of-32"
CUSTOMERS = ["alice", *(f"customer-{i}" for i in range(63))]
OPENING_CENTS = 1000


def flip_bit(file: Path, offset: int | None = None) -> None:
    """By default in the middle of the file."""
    content = bytearray(file.read_bytes())
    content[len(content) // 2 if offset is None else offset] ^= 1
    file.write_bytes(content)


def run_tool_offline(*words: object, check: bool = False) -> subprocess.CompletedProcess[str]:
    return subprocess.run([BUILD / "bin/caucus", *map(str, words)], check=check, capture_output=True, text=True,
                          timeout=TIMEOUT_SECONDS)


def run_offline(*words: object, check: bool = True) -> str:
    """Returns the tool's standard output."""
    return run_tool_offline(*words, check=check).stdout


def damage_log(data: Path, group: str) -> None:
    """Corrupts the group's second-to-last record of entries, or an earlier one if no later batch proves it synced.
    Damage to such a record looks like a torn write."""
    batch, synced_batch, records = 0, 0, []
    for line in run_offline("log", "dump", data).splitlines():
        if header := re.search(r": batch (\d+),.* durable up to (\d+)", line):
            batch, synced_batch = map(int, header.groups())
        elif f"entries of {group}" in line:
            records.append((batch, int(line.split(":")[0])))
    offset = [start for number, start in records[:-1] if number <= synced_batch][-1]
    flip_bit(next(data.glob("wal-*1.log")), offset + 50)


def repair_log(data: Path) -> Path:
    """Returns the new directory."""
    repaired = data.with_name("repaired")
    run_offline("log", "repair", data, "--into", repaired, "--accept-loss")
    return repaired


def status_of(node: AccountsNode, path: str) -> int:
    """0 if the node doesn't answer."""
    with suppress(*CONNECTION_ERRORS):
        return int(request(node, path).status)
    return 0


def group_page(node: AccountsNode, group: str, part: str = "", body: Any = None) -> Any:
    return request(node, f"/v1/groups/{quote(group, safe='')}{part}", body).json()


def metric(node: AccountsNode, name: str) -> int:
    lines = request(node, "/metrics").body.decode().splitlines()
    return int(next(x for x in lines if x.startswith(name + " ")).split()[1])


class OperatorCase(ProcessTest):
    bank: AccountsCluster

    def setUp(self) -> None:
        super().setUp()
        self.disks: list[Path] = []
        self.keys = itertools.count()

    def prepare(self, count: int = 3, *options: str) -> list[AccountsNode]:
        self.bank = AccountsCluster(self.directory / f"bank-{len(self.clusters)}",
                                    [*QUICK_CAF, "--caucus.balance=false", "--caucus.segment-bytes=1048576", *options])
        self.clusters.append(self.bank.prepare(count))
        return list(self.bank.nodes)

    def open_bank(self) -> None:
        self.bank.init()
        self.deposit_each(self.bank.nodes[0], CUSTOMERS, OPENING_CENTS)
        self.await_all_well()

    def found(self, count: int = 3, *options: str) -> list[AccountsNode]:
        nodes = self.prepare(count, *options)
        self.open_bank()
        return nodes

    def deposit_each(self, node: AccountsNode, names: list[str], cents: int, key_bytes: int = 0) -> None:
        def deposit(name: str) -> int:
            key = f"{next(self.keys)}-".ljust(key_bytes, "k")
            return int(call(node, name, "deposit", {"cents": cents}, key).status)
        with ThreadPoolExecutor(8) as pool:
            self.assertEqual(set(pool.map(deposit, names)), {200})

    def grow_shard(self, nodes: list[AccountsNode], deposits: int = 200) -> int:
        """Alice's shard gets snapshot files on these nodes, and loses the beginning of its log. Returns her balance."""
        for count in (deposits, 5):
            self.deposit_each(nodes[0], ["alice"] * count, 1, key_bytes=250)
            for node in nodes:
                cents = balance(node, "alice")
                self.assertNotIn("error", group_page(node, ALICE_SHARD, "/snapshot", {}))
        return int(cents)

    def make_leader(self, node: AccountsNode, group: str = ALICE_SHARD) -> None:
        def leads() -> bool:
            self.bank.tool("transfer", group, node.id, status=None)
            return bool(group_page(node, group).get("leader") == node.id)
        wait_until(f"node {node.id} to lead {group}", leads, TIMEOUT_SECONDS, poll=0.2)

    def await_status(self, node: AccountsNode, path: str, status: int = 200) -> None:
        try:
            wait_until(f"status {status} for {path} at {node.address}", lambda: status_of(node, path) == status,
                       TIMEOUT_SECONDS)
        except TimeoutError as error:
            answer = request(node, path).body if status_of(node, path) else "nothing"
            log = node.log.read_text()[-3000:]
            raise AssertionError(f"{error}. It answers {answer!r}, and logs:\n{log}") from error

    def await_health(self, node: AccountsNode, health: str, reason: str, group: str = ALICE_SHARD) -> Any:
        """Returns the group's row of /v1/health."""
        rows: list[Any] = []

        def find() -> Any:
            with suppress(*CONNECTION_ERRORS):
                rows[:] = [x for x in request(node, "/v1/health").json().get("groups", []) if x["group"] == group]
            return next((x for x in rows if x["health"] == health and reason in x["reasons"]), None)
        try:
            return wait_until(f"{group} to be {health} for {reason}", find, TIMEOUT_SECONDS, poll=0.1)
        except TimeoutError as error:
            raise AssertionError(f"{error}, but it is: {rows or 'well'}") from error

    def await_all_well(self) -> None:
        for node in self.bank.running():
            self.await_status(node, "/readyz")

            def is_well(x: AccountsNode = node) -> bool:
                told = request(x, "/v1/health").json()
                return bool(told["is_complete"] and told["well"] == 32 and told["catalog"]["health"] == "well")
            wait_until(f"{node.address} to call all groups well", is_well, TIMEOUT_SECONDS, poll=0.1)

    def await_output(self, expected: str, *command: object, status: int = 0) -> None:
        """On a busy machine, a node that answers late changes the verdicts for a moment."""
        def has_come() -> bool:
            done = self.bank.run_tool(*command)
            return done.returncode == status and expected in done.stdout + done.stderr
        wait_until(f"{command} to say '{expected}' with status {status}", has_come, TIMEOUT_SECONDS, poll=0.1)

    def may_stop(self, node: AccountsNode) -> Any:
        return json.loads(self.bank.tool("may-i-stop", node.id, "--json", status=None))

    def mount_disk(self, disk: Path, size: str) -> None:
        disk.mkdir()
        if problem := mount(disk, f"size={size}"):
            self.skipTest(problem)
        self.disks.append(disk)

    def give_small_disk(self, node: AccountsNode, size: str = "32m") -> None:
        disk = node.data.with_name(node.data.name + "-disk")
        self.mount_disk(disk, size)
        node.data = disk / "data"

    def fill_disk(self, node: AccountsNode, but: int = 0) -> None:
        with open(node.data.with_name("other-files"), "ab", buffering=0) as file:
            with suppress(OSError):
                while True:
                    file.write(bytes(1 << 16))
            file.truncate(file.tell() - but)

    def free_disk(self, node: AccountsNode) -> None:
        node.data.with_name("other-files").unlink()

    def tearDown(self) -> None:
        for cluster in self.clusters:
            cluster.end()
        for disk in self.disks:
            subprocess.run(["umount", disk], check=True, timeout=20)
        super().tearDown()
