"""Load over HTTP with wrk, for the benchmarks."""
from __future__ import annotations

import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

TICKS = os.sysconf("SC_CLK_TCK")
SCRIPTS = Path(__file__).resolve().parent

Point = dict[str, float]


@dataclass
class System:
    addresses: list[str]
    pids: list[int]
    accounts_path: str = ""

    def resident_bytes(self) -> int:
        pages = sum(int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in self.pids)
        return pages * os.sysconf("SC_PAGE_SIZE")


def cpu_seconds(pids: list[int]) -> float:
    """What the processes have used so far."""
    used = 0
    for pid in pids:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        used += int(fields[11]) + int(fields[12])
    return used / TICKS


def run_wrk(system: System, connections: int, seconds: int, names: int, value_bytes: int | None = None,
            message: str = "deposit") -> Point:
    """One wrk for each node, with its share of the connections. The latencies are those of the slowest node."""
    cpu_before = cpu_seconds(system.pids)
    processes = []
    for i, address in enumerate(system.addresses[:connections]):
        share = len(range(i, connections, len(system.addresses)))
        seed = int.from_bytes(os.urandom(3), "big")
        processes.append(subprocess.Popen(
            ["wrk", "--threads", "1", "--connections", str(share), "--duration", f"{seconds}s", "--timeout", "10s",
             "--script", str(SCRIPTS / "bench_http.lua"), f"http://{address}", "--", str(seed), str(names),
             message if value_bytes is None else str(value_bytes)], stdout=subprocess.PIPE, text=True))
    outputs = [process.communicate()[0] for process in processes]
    if any(process.returncode != 0 for process in processes):
        raise RuntimeError("wrk has failed: " + "".join(outputs))
    results = [json.loads(x.splitlines()[-1]) for x in outputs]
    return {"rate": sum(x["succeeded"] / x["seconds"] for x in results),
            "p50_us": max(x["p50_us"] for x in results), "p99_us": max(x["p99_us"] for x in results),
            "cpu_us": 1e6 * (cpu_seconds(system.pids) - cpu_before) / max(1, sum(x["succeeded"] for x in results)),
            "failed": sum(x["failed"] for x in results)}
