"""Puts over etcd's gRPC API by h2load, which leaves the servers more of the machine than a gRPC client would."""
from __future__ import annotations

import os
import subprocess
import tempfile
from pathlib import Path


def put_message(key: bytes) -> bytes:
    """Of a short key and a value of 256 bytes, with gRPC's prefix."""
    message = b"\x0a" + bytes([len(key)]) + key + b"\x12\x80\x02" + os.urandom(256)
    return b"\0" + len(message).to_bytes(4, "big") + message


def put_over_grpc(nodes: list[str], connections: int, seconds: int) -> dict[str, float]:
    """Each connection has one put under way. Those to one node put the same key. The first second isn't counted."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        loads = []
        for i, node in enumerate(nodes[:connections]):
            (folder / f"{i}.put").write_bytes(put_message(f"key-{i}".encode()))
            loads.append(subprocess.Popen(
                ["h2load", f"--clients={len(range(i, connections, len(nodes)))}", f"--duration={seconds}",
                 "--warm-up-time=1", f"--data={folder}/{i}.put", f"--log-file={folder}/{i}.log",
                 "--header=content-type: application/grpc", "--header=te: trailers",
                 f"http://{node}/etcdserverpb.KV/Put"], stdout=subprocess.DEVNULL))
        if any([load.wait() for load in loads]):
            raise RuntimeError("h2load has failed")
        # Its start, status and microseconds.
        rows = [line.split() for log in folder.glob("*.log") for line in log.read_text().splitlines()]
    times = sorted(int(row[2]) for row in rows if row[1] == "200")
    return {"rate": len(times) / seconds, "p50_us": times[len(times) // 2], "p99_us": times[len(times) * 99 // 100]}
