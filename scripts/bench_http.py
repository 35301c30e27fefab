#!/usr/bin/env python3
"""Measures calls and subscriptions over HTTP on three nodes of example-accounts. The sides of each comparison take
turns, and the result is the median of the rounds' ratios. What scripts/bench http does once the programs are there."""
from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import math
import os
import resource
import signal
import socket
import statistics
import subprocess
import sys
from pathlib import Path
from typing import Iterator, Sequence, TypeVar

sys.path.insert(0, str(Path(__file__).resolve().parent))
from bench_http_systems import install_restate, run_accounts, run_restate, run_store  # noqa: E402
from bench_postgres import run_postgres  # noqa: E402
from wrk_load import Point, System, run_wrk  # noqa: E402

SCRIPTS = Path(__file__).resolve().parent
PARTS = ("rate", "node", "idle", "stalled")
NAMES = 100_000
ONLY_NAME = "000000000001"  # What bench_http.lua calls if there is one name.
LOAD_COLUMNS = {"rate": "calls/s", "p50_us": "p50 us", "p99_us": "p99 us", "cpu_us": "CPU us", "failed": "failed"}

T = TypeVar("T")


class Table:
    """The points of one part: one for each row and round."""

    def __init__(self, title: str, columns: dict[str, str]) -> None:
        self.title, self.columns = title, columns
        self.rows: dict[str, list[Point]] = {}
        self.conclusions: list[str] = []

    def add(self, row: str, point: Point) -> None:
        self.rows.setdefault(row, []).append(point)
        rounded = {key: round(value, 1) for key, value in point.items()}
        print(f"bench: round {len(self.rows[row])}: {row} {json.dumps(rounded)}", flush=True)

    def conclude(self, label: str, values: Sequence[float]) -> None:
        self.conclusions.append(f"{label}: {statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})")

    def compare(self, key: str, row: str, baseline: str) -> None:
        self.conclude(f"ratio of {self.columns[key]}, {row} / {baseline}",
                      [a[key] / b[key] if b[key] else math.inf for a, b in zip(self.rows[row], self.rows[baseline])])

    def show(self) -> None:
        print(f"\n{self.title}\n{'':28}" + "".join(f"{x:>12}" for x in self.columns.values()))
        for row, points in self.rows.items():
            # A median would hide the failures of a single round.
            values = (sum(x[key] for x in points) if key == "failed" else statistics.median(x[key] for x in points)
                      for key in self.columns)
            print(f"{row:28}" + "".join(f"{x:12.0f}" for x in values))
        print("\n".join(self.conclusions))


def in_turns(sides: Sequence[T], round_number: int) -> Sequence[T]:
    """Every other round has the reverse order, so that no side always comes first."""
    return sides[::-1] if round_number % 2 else sides


def measure_with_wrk(options: argparse.Namespace, system: System, names: int, value_bytes: int | None = None) -> Point:
    if options.warm_up:
        run_wrk(system, options.connections, options.warm_up, names, value_bytes)
    return run_wrk(system, options.connections, options.seconds, names, value_bytes)


def measure_rate(options: argparse.Namespace) -> Table:
    table = Table(f"wrk with {options.connections} connections to three nodes; puts of {options.payload} bytes",
                  LOAD_COLUMNS)
    puts, spread, single = f"puts, {NAMES:,} keys", f"deposits, {NAMES:,} names", "deposits, one name"
    sides = [(puts, run_store, NAMES, options.payload), (spread, run_accounts, NAMES, None),
             (single, run_accounts, 1, None)]
    for number in range(options.rounds):
        for row, run, names, value_bytes in in_turns(sides, number):
            with run(options.programs, options.data) as system:
                table.add(row, measure_with_wrk(options, system, names, value_bytes))
    table.compare("rate", spread, puts)
    table.compare("rate", single, puts)
    return table


def measure_beside_postgres(options: argparse.Namespace) -> Table:
    table = Table(f"wrk at one node, and pgbench at a replicated PostgreSQL; {NAMES:,} accounts", {"rate": "calls/s"})
    messages, counts = ("deposit", "balance"), (1, 32, 256)
    with run_accounts(options.programs, options.data) as nodes, run_postgres(options.data, NAMES) as postgres:
        def measure_caucus(message: str, callers: int, seconds: int) -> float:
            point = run_wrk(System(nodes.addresses[:1], nodes.pids), callers, seconds, NAMES, message=message)
            if point["failed"]:
                raise RuntimeError(f"{point['failed']} calls of {message} have failed")
            return point["rate"]
        sides = [("Caucus", measure_caucus), ("PostgreSQL", postgres.measure)]
        for _, measure in sides if options.warm_up else []:
            measure("deposit", counts[-1], options.warm_up)
        for number, message in itertools.product(range(options.rounds), messages):
            for name, measure in in_turns(sides, number):
                rates = [measure(message, callers, options.seconds) for callers in counts]
                for label, rate in zip((*counts, "best"), (*rates, max(rates))):
                    table.add(f"{name}, {message}, {label}", {"rate": rate})
    for message, label in itertools.product(messages, (*counts, "best")):
        table.compare("rate", f"Caucus, {message}, {label}", f"PostgreSQL, {message}, {label}")
    return table


def measure_node_callers(options: argparse.Namespace) -> Table:
    table = Table(f"Callers in Node.js, all connected to one node; deposits among {NAMES:,} names",
                  {key: heading for key, heading in LOAD_COLUMNS.items() if key != "cpu_us"})
    sides = [("Caucus", run_accounts, options.programs)]
    if options.restate:
        sides.append(("Restate", run_restate, options.packages))
    one, many = "one caller", f"{options.connections} callers"
    for number in range(options.rounds):
        for name, run, programs in in_turns(sides, number):
            with run(programs, options.data) as system:
                for label, callers in ((one, 1), (many, options.connections)):
                    arguments = [SCRIPTS / "bench_http_callers.mjs",
                                 f"http://{system.addresses[0]}{system.accounts_path}", callers, NAMES,
                                 options.warm_up, options.seconds]
                    table.add(f"{name}, {label}", json.loads(subprocess.check_output(["node", *map(str, arguments)])))
    if options.restate:
        table.compare("rate", f"Caucus, {many}", f"Restate, {many}")
        table.compare("p50_us", f"Caucus, {one}", f"Restate, {one}")
    return table


def subscribe(address: str, name: str, receive_buffer_bytes: int = 0) -> socket.socket:
    host, port = address.split(":")
    connection = socket.socket()
    connection.settimeout(60)
    if receive_buffer_bytes:
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_buffer_bytes)
    connection.connect((host, int(port)))
    connection.sendall(f"GET /v1/actors/account/{name}/balance HTTP/1.1\r\nHost: {address}\r\n"
                       "Accept: text/event-stream\r\n\r\n".encode())
    return connection


def read_first_value(connection: socket.socket) -> None:
    received = b""
    while b'data: "' not in received:
        part = connection.recv(4096)
        received += part
        if not part or b"event: failure" in received or not b"HTTP/1.1 200".startswith(received[:12]):
            raise RuntimeError(f"a subscription has failed: {received!r}")


def is_established(connection: socket.socket) -> bool:
    return connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)[0] == 1


@contextlib.contextmanager
def idle_subscriptions(system: System, count: int) -> Iterator[None]:
    """Each follows another actor, which no command changes. They are spread over the nodes."""
    with contextlib.ExitStack() as stack:
        connections: list[socket.socket] = []
        while len(connections) < count:
            batch = [stack.enter_context(subscribe(system.addresses[i % len(system.addresses)], f"idle-{i}"))
                     for i in range(len(connections), min(len(connections) + 200, count))]
            for connection in batch:
                read_first_value(connection)
            connections += batch
        yield
        if not all(map(is_established, connections)):
            raise RuntimeError("a node has closed subscriptions during the measurement")


def measure_idle_subscriptions(options: argparse.Namespace) -> Table:
    table = Table(f"Deposits among {NAMES:,} names beside idle subscriptions to other actors", LOAD_COLUMNS)
    without, beside = "no subscriptions", f"{options.subscriptions:,} subscriptions"
    kib_each = []
    for number in range(options.rounds):
        # Both sides get new nodes. After a load, subscriptions would fill freed memory and seem to cost nothing.
        for row, count in in_turns([(without, 0), (beside, options.subscriptions)], number):
            with run_accounts(options.programs, options.data) as system:
                before = system.resident_bytes()
                with idle_subscriptions(system, count):
                    if count:
                        kib_each.append((system.resident_bytes() - before) / count / 1024)
                    table.add(row, measure_with_wrk(options, system, NAMES))
    table.compare("rate", beside, without)
    table.conclude("resident KiB for each subscription, without the kernel's sockets", kib_each)
    return table


@contextlib.contextmanager
def small_send_buffers(is_isolated: bool) -> Iterator[None]:
    """A balance has few bytes, so the kernel would buffer events for an hour before the node noticed anything.
    The setting belongs to the network namespace, and is only changed in the benchmark's own."""
    setting = Path("/proc/sys/net/ipv4/tcp_wmem")
    if not is_isolated or not os.access(setting, os.W_OK):
        print("bench: the kernel's send buffers can't be made smaller here, so they won't fill up")
        yield
        return
    before = setting.read_text()
    setting.write_text("1024 1024 1024")
    try:
        yield
    finally:
        setting.write_text(before)


def drain_events(connection: socket.socket) -> int:
    """The number of values that have piled up for a subscriber."""
    received = b""
    connection.settimeout(1)
    with contextlib.suppress(TimeoutError, ConnectionResetError):  # A node closes a stalled connection after 30 s.
        while part := connection.recv(1 << 16):
            received += part
    return received.count(b'data: "')


def measure_stalled_subscriber(options: argparse.Namespace) -> Table:
    seconds = 2 * options.seconds
    table = Table(f"Memory of one node while one caller changes an actor for {seconds} s",
                  {"changes": "changes", "events": "events", "resident_kib": "KiB after", "growth_kib": "KiB growth"})
    without, stalled = "no subscriber", "stalled subscriber"
    for number in range(options.rounds):
        for row in in_turns([without, stalled], number):
            with contextlib.ExitStack() as stack:
                stack.enter_context(small_send_buffers(options.isolated))
                system = stack.enter_context(run_accounts(options.programs, options.data))
                node = System(system.addresses[:1], system.pids[:1])
                if row == stalled:
                    subscriber = stack.enter_context(subscribe(node.addresses[0], ONLY_NAME, receive_buffer_bytes=1))
                    read_first_value(subscriber)
                before = node.resident_bytes()
                changes = run_wrk(node, 1, seconds, names=1)["rate"] * seconds
                after = node.resident_bytes()
                table.add(row, {"changes": changes, "events": drain_events(subscriber) if row == stalled else 0,
                                "resident_kib": after / 1024, "growth_kib": (after - before) / 1024})
    table.compare("resident_kib", stalled, without)
    table.conclude("KiB of growth beyond that without a subscriber",
                   [a["growth_kib"] - b["growth_kib"] for a, b in zip(table.rows[stalled], table.rows[without])])
    return table


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench http", description=__doc__,
                                     formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--parts", default=",".join(PARTS),
                        help="rate: deposits beside the puts of caucus-kv; node: callers in Node.js; idle: the cost of "
                             "idle subscriptions; stalled: the cost of a subscriber that stops reading")
    parser.add_argument("--postgres", action="store_true",
                        help="in place of the parts, compare with PostgreSQL for 1, 32 and 256 callers")
    parser.add_argument("--restate", action="store_true",
                        help="in the part 'node', also measure one node of Restate, which npm installs below --data")
    parser.add_argument("--programs", type=Path, metavar="DIR", default=SCRIPTS.parent / "build/release/bin",
                        help="the folder with example-accounts and caucus-kv; if it is given, nothing is built")
    parser.add_argument("--data", type=Path, metavar="DIR", default=Path("/var/tmp/caucus-bench"),
                        help="a directory on a real disk")
    parser.add_argument("--rounds", type=int, default=3, help="how often each point is measured")
    parser.add_argument("--seconds", type=int, default=5, help="of each measurement")
    parser.add_argument("--warm-up", type=int, default=1, metavar="SECONDS", help="of load before each measurement")
    parser.add_argument("--connections", type=int, default=256, help="of the load")
    parser.add_argument("--subscriptions", type=int, default=10_000, help="in the part 'idle'")
    parser.add_argument("--payload", type=int, default=256, metavar="BYTES", help="of a put's value")
    parser.add_argument("--check", action="store_true", help=argparse.SUPPRESS)  # Only the command line.
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)  # Set by `isolate_network`.
    options = parser.parse_args()
    options.parts = options.parts.split(",")
    if not set(options.parts) <= set(PARTS):
        parser.error("--parts takes some of " + ",".join(PARTS))
    if min(options.rounds, options.seconds, options.connections, options.subscriptions) < 1:
        parser.error("--rounds, --seconds, --connections and --subscriptions must be at least 1")
    options.programs, options.data = options.programs.resolve(), options.data.resolve()
    options.packages = options.data / "restate-packages"
    return options


def isolate_network() -> None:
    """Starts this program again in a network namespace that has only loopback. Returns if that isn't permitted."""
    unshare = ["unshare", "--net", "--map-root-user", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    if subprocess.run([*unshare, "true"], stderr=subprocess.DEVNULL).returncode == 0:
        os.execvp(unshare[0], [*unshare, sys.executable, *sys.argv, "--isolated"])


def main() -> None:
    options = parse()
    if options.check:
        return
    if not options.isolated and not options.postgres:  # A user namespace would make everybody root.
        if options.restate:
            install_restate(options.packages)
        isolate_network()
        if options.restate:
            sys.exit("bench: --restate needs a network namespace: run it as root, or permit user namespaces")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    descriptors_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors_max, descriptors_max))
    options.data.mkdir(parents=True, exist_ok=True)
    parts = dict(zip(PARTS, (measure_rate, measure_node_callers, measure_idle_subscriptions,
                             measure_stalled_subscriber)))
    tables = []
    try:
        for measure in [measure_beside_postgres] if options.postgres else [parts[x] for x in options.parts]:
            tables.append(measure(options))
    finally:
        for table in tables:
            table.show()


if __name__ == "__main__":
    main()
