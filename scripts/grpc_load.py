"""Load on etcd's gRPC API by h2load, which leaves the servers more of the machine than a gRPC client would."""
from __future__ import annotations

import os
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Callable

VALUE_BYTES = 256


def with_prefix(message: bytes) -> bytes:
    return b"\0" + len(message).to_bytes(4, "big") + message


def put_message(key: bytes) -> bytes:
    """Of a short key and a value of 256 bytes."""
    return with_prefix(b"\x0a" + bytes([len(key)]) + key + b"\x12\x80\x02" + os.urandom(VALUE_BYTES))


def range_message(key: bytes) -> bytes:
    """A linearizable read of a short key."""
    return with_prefix(b"\x0a" + bytes([len(key)]) + key)


def run_load(urls: list[str], method: str, message_for: Callable[[bytes], bytes], connections: int,
             seconds: int) -> tuple[dict[str, float], float]:
    """Each connection has one call under way. Those to one node use the same key. The first second isn't counted.
    Returns the rate with the latencies, and the mean size of an answer."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        loads = []
        for i, url in enumerate(urls[:connections]):
            (folder / f"{i}.request").write_bytes(message_for(f"key-{i}".encode()))
            loads.append(subprocess.Popen(
                ["h2load", f"--clients={len(range(i, connections, len(urls)))}", f"--duration={seconds}",
                 "--warm-up-time=1", f"--data={folder}/{i}.request", f"--log-file={folder}/{i}.log",
                 "--header=content-type: application/grpc", "--header=te: trailers",
                 f"{url}/etcdserverpb.KV/{method}"], stdout=subprocess.PIPE, text=True))
        summaries = "".join([load.communicate()[0] for load in loads])
        if any(load.returncode for load in loads):
            raise RuntimeError("h2load has failed")
        # Its start, status and microseconds.
        rows = [line.split() for log in folder.glob("*.log") for line in log.read_text().splitlines()]
    times = sorted(int(row[2]) for row in rows if row[1] == "200")
    if not times:
        raise RuntimeError(f"h2load has got no answers:\n{summaries}")
    answer_bytes = sum(int(x) for x in re.findall(r"\((\d+)\) data", summaries))
    found = {"rate": len(times) / seconds, "p50_us": times[len(times) // 2], "p99_us": times[len(times) * 99 // 100]}
    return found, answer_bytes / len(times)


def put_over_grpc(urls: list[str], connections: int, seconds: int) -> dict[str, float]:
    return run_load(urls, "Put", put_message, connections, seconds)[0]


def read_over_grpc(urls: list[str], connections: int, seconds: int) -> dict[str, float]:
    """Reads the keys that `put_over_grpc` has written."""
    found, answer_bytes = run_load(urls, "Range", range_message, connections, seconds)
    if answer_bytes < VALUE_BYTES:  # To h2load, a refusal of gRPC is an answer.
        raise RuntimeError(f"the answers have only {answer_bytes:.0f} bytes on average, so reads were refused")
    return found
