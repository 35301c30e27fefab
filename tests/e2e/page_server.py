#!/usr/bin/env python3
"""A node's page without a node: serves the files of actors/admin/console, and answers as an imagined cluster would. To
work on the page, start it and reload after each change.

usage: page_server.py [--port 7100] [--groups 12] [--nodes 3] [--silent]
       --silent: node 2 is, and one group has no leader
"""
import argparse
import base64
import hashlib
import html
import json
import math
import re
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

FILES = Path(__file__).resolve().parents[2] / "actors" / "admin" / "console"


def now_ms() -> int:
    return int(time.time() * 1000)


def page_of(cluster: str) -> tuple[str, str]:
    """The page and its Content-Security-Policy, as the build and actors/admin/console/home_page.cpp make them."""
    def put_in(found: re.Match[str]) -> str:
        text = "".join((FILES / name).read_text() for name in re.findall(r"[a-z_]+\.[a-z]+", found[2]))
        hashes[found[1]] = base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()
        return f"<{found[1]}>{text}</{found[1]}>"
    hashes: dict[str, str] = {}
    page = re.sub(r"<(style|script)>([^<]*)</\1>", put_in, (FILES / "page.html").read_text())
    values = {"title": html.escape(f"Node 1 of {cluster}"), "address": "127.0.0.1:7101", "version": "0.2.0",
              "state": '<p class="state good">This node is ready.</p>', "others": "",
              "paths": ""}
    page = re.sub(r"{{(\w+)}}", lambda x: values[x[1]], page)
    return page, (f"default-src 'none'; style-src 'sha256-{hashes['style']}'; script-src 'sha256-{hashes['script']}'; "
                  "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")


class ImaginedCluster:
    """What node 1 tells. Tests change it while a browser looks."""

    def __init__(self, groups: list[str], cluster: str = "demo", nodes: int = 3) -> None:
        self.nodes = range(1, nodes + 1)
        self.cluster = cluster
        self.started_ms = now_ms() - 3_600_000
        self.groups = sorted(groups, key=str.encode)
        self.problems: dict[str, str] = {}  # Of groups.
        self.verdicts: dict[str, str] = {}  # The health of groups that aren't well, without a problem on node 1.
        self.silent: dict[int, int] = {}    # Nodes, and since when; 0: since before node 1 started.
        self.unknown: dict[int, list[str]] = {}  # Connected nodes that don't say how they are, and why.
        self.refused: dict[int, str] = {}   # Nodes that this one doesn't accept, and why.
        self.refusal = ""                   # What is said instead of all answers.
        self.may_stop_from = 1              # The node that says whether it may stop.
        self.groups_elsewhere = 0           # Groups without a replica on node 1.
        self.actors: dict[str, dict[str, Any]] = {}  # States, by kind and name.
        self.truncated: set[str] = set()    # Actors whose state is too large to be given in full.
        self.missing: set[str] = set()      # Paths that node 1 doesn't have.
        self.dead_letters = 0
        self.asked: list[str] = []          # Paths, as they came.

    def node(self, node: int) -> dict[str, Any]:
        is_silent = node in self.silent
        told = {"node": node, "address": f"127.0.0.1:{7100 + node}", "is_connected": not is_silent,
                "since_ms": self.silent.get(node, self.started_ms), "state": "silent" if is_silent else "ready",
                "problems": []}
        if is_silent:
            seconds = (now_ms() - self.silent[node]) // 1000
            how = f"has been silent for {seconds} s" if self.silent[node] else "hasn't answered since node 1 started"
            told["problems"] = [f"node {node} {how}: Connection refused"]
        elif node in self.refused:
            told.update(is_connected=False, state="refused", problems=[self.refused[node]])
        elif node in self.unknown:
            told.update(state="unknown", problems=self.unknown[node])
        return told

    def verdict(self, name: str) -> dict[str, Any]:
        health = "unavailable" if name in self.problems else self.verdicts.get(name, "well")
        return {"health": health, "reasons": [] if health == "well" else ["no_state"]}

    def health(self) -> dict[str, Any]:
        verdicts = [self.verdict(x)["health"] for x in self.groups]
        return {"is_complete": not self.unknown, "catalog": self.verdict(""),
                **{x: verdicts.count(x) for x in ("well", "degraded", "unavailable", "lost")}}

    def troubles(self) -> list[dict[str, Any]]:
        return [{**self.why(x), **self.verdict(x), "why": "No replica has a state.", "next_step": "Restore it."}
                for x in sorted({*self.problems, *self.verdicts})]

    def status(self) -> dict[str, Any]:
        seconds = (now_ms() - self.started_ms) / 1000
        return {**self.node(1), "cluster": self.cluster, "version": "0.2.0", "time_ms": now_ms(),
                "started_ms": self.started_ms, "nodes": [self.node(x) for x in self.nodes],
                "groups": {"open": len(self.groups), "led": 1, "without_leader": len(self.problems),
                           "out_of_service": 0, "awake": 2},
                "health": self.health(),
                "disk": {"free_bytes": 81_234_567_890, "size_bytes": 250_000_000_000},
                "log": {"batches": int(seconds * 90), "syncs": int(seconds * 81), "bytes": int(seconds * 1_234_567)},
                "executed": int(seconds * 4321)}

    def row(self, name: str) -> dict[str, Any]:
        executed = int((now_ms() - self.started_ms) / 1000 * (len(name) % 7))
        problem = self.problems.get(name, "")
        return {"group": name, "role": "follower" if problem else "leader", "leader": 0 if problem else 1, "term": 4,
                "committed": executed + 20, "last": executed + 21, "executed": executed, "problem": problem,
                **self.verdict(name)}

    def page(self, after: str, limit: int, only_trouble: bool) -> dict[str, Any]:
        troubled = {*self.problems, *self.verdicts}
        names = [x for x in self.groups if x.encode() > after.encode() and (x in troubled or not only_trouble)]
        return {"open": len(self.groups), "groups": [self.row(x) for x in names[:limit]],
                "next": urllib.parse.quote(names[limit - 1], safe="") if len(names) > limit else None}

    def why(self, name: str) -> dict[str, Any]:
        problem = self.problems.get(name)
        return {"group": name, "is_available": not problem, "next_step": "Start node 2 again." if problem else "",
                "why": "2 of 3 members are needed; node 2 has been silent for 40 s, node 3 has a full disk." if problem
                else "it is available: node 1 leads it."}

    def group(self, name: str) -> dict[str, Any]:
        row = self.row(name)
        members = [{"node": x, "address": f"127.0.0.1:{7100 + x}", "role": "voter", "is_active": x not in self.silent,
                    "match": row["last"] - (100 if x in self.silent else 0)} for x in (1, 2, 3)]
        return {**row, "node": 1, "applied": row["committed"], "persisted": row["last"], "snapshot": 0,
                "configuration": 0, "is_joint": False, "fault": "", "members": members, "machine": {}, "transfers": []}

    def problem_of(self, node: int) -> str:
        """Why the node gives no figures."""
        return (f"node {node} isn't connected" if node in self.silent or node in self.refused
                else f"node {node} gave no answer" if node in self.unknown else "")

    def overview(self) -> dict[str, Any]:
        groups = len(self.groups) + self.groups_elsewhere
        answering = sum(not self.problem_of(x) for x in self.nodes)
        figures = {"replicas": len(self.groups), "leaders": groups // len(self.nodes), "lag_entries": 0,
                   "commands_per_second": 1000, "failures_per_second": 0, "p50_ms": 1.5,
                   "p99_ms": 8 + math.sin(time.time())}
        nodes = [{"node": x, "problem": self.problem_of(x),
                  **(dict.fromkeys(figures) if self.problem_of(x) else figures)} for x in self.nodes]
        totals = {**figures, "nodes": len(nodes), "nodes_answering": answering, "nodes_measured": answering,
                  "groups": groups, "leaders": groups - len(self.problems), "replicas": answering * len(self.groups),
                  "actors": sum(map(len, self.actors.values())), "undelivered": 0, "dead_letters": self.dead_letters,
                  "replicas_unready": answering * len(self.problems),
                  "commands_per_second": 1000 * answering}
        return {"time_ms": now_ms(), "has_catalog": True, "totals": totals, "nodes": nodes}

    def replicas(self, prefix: str, after: str, limit: int) -> dict[str, Any]:
        def row(name: str) -> dict[str, Any]:
            problem = self.problems.get(name, "")
            roles = {x: "unknown" if self.problem_of(x) else "leader" if x == 1 and not problem else "follower"
                     for x in self.nodes[:3]}
            return {"group": name, "encoded": urllib.parse.quote(name, safe=""), "is_closed": False,
                    "leader": None if problem else 1, "lag_entries": None if problem else 0, **self.verdict(name),
                    "replicas": [{"node": x, "role": role, "problem": problem} for x, role in roles.items()]}
        names = [x for x in self.groups if x.startswith(prefix) and x.encode() > after.encode()]
        return {"nodes": [{"node": x, "problem": self.problem_of(x)} for x in self.nodes],
                "groups": [row(x) for x in names[:limit]],
                "next": row(names[limit - 1])["encoded"] if len(names) > limit else None}

    def kinds(self, parts: list[str], query: dict[str, list[str]]) -> Any:
        """`parts`: of the path below /v1/kinds."""
        if not parts:
            messages = [{"name": "deposit", "is_command": True}, {"name": "<b>balance", "is_command": False}]
            return {"kinds": [{"name": x, "type": "named", "groups": 32, "messages": messages} for x in self.actors]}
        if parts[0] not in self.actors:
            return None
        states = self.actors[parts[0]]
        if parts[1] == "state":
            name = query["name"][0]
            return {"kind": parts[0], "name": name, "exists": name in states, "state": states.get(name),
                    "is_truncated": name in self.truncated}
        limit = int(query["limit"][0])
        names = sorted(x for x in states if x.startswith(query["prefix"][0]) and x > query["after"][0])
        return {"names": names[:limit], "has_more": len(names) > limit}

    def answer(self, path: str, query: dict[str, list[str]]) -> Any:
        """None: there is nothing."""
        parts = [urllib.parse.unquote(x) for x in path.split("/")[1:]]
        if path in self.missing:
            return None
        if path == "/v1/overview":
            return self.overview()
        if path == "/v1/replicas":
            return self.replicas(query["prefix"][0], query["after"][0], int(query["limit"][0]))
        if parts[:2] == ["v1", "kinds"]:
            return self.kinds(parts[2:], query)
        if path == "/v1/status":
            return self.status()
        if path == "/v1/health":
            return {**self.health(), "groups": self.troubles()[:int(query["limit"][0])]}
        if path == "/v1/may-stop":
            return {"node": self.may_stop_from, "may_stop": False,
                    "why": "no: group 'orders' would lose its majority until node 2 has caught up, about 20 s."}
        if path == "/v1/groups":
            return self.page(query.get("after", [""])[0], int(query["limit"][0]), "only" in query)
        if parts[:2] == ["v1", "groups"] and parts[2] in self.groups:
            return self.why(parts[2]) if parts[3:] == ["why"] else self.group(parts[2])
        return None


class PageServer(ThreadingHTTPServer):
    """Serves until it is ended; then clients are refused, as by a node that has died."""
    daemon_threads = True

    def __init__(self, cluster: ImaginedCluster, port: int = 0) -> None:
        super().__init__(("127.0.0.1", port), Asked)
        self.cluster = cluster
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.is_over = False
        self.thread = threading.Thread(target=self.serve_forever, args=(0.05,))
        self.thread.start()

    def end(self) -> None:
        self.is_over = True
        self.shutdown()
        self.thread.join()
        self.server_close()


class Asked(BaseHTTPRequestHandler):
    server: PageServer

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        self.server.cluster.asked.append(self.path)
        if url.path == "/":
            page, policy = page_of(self.server.cluster.cluster)
            self.answer(200, "text/html; charset=utf-8", page, {"Content-Security-Policy": policy})
            return
        refusal = self.server.cluster.refusal
        if refusal:
            self.answer(503, "application/json", json.dumps({"error": "stopping", "message": refusal}), {})
            return
        told = self.server.cluster.answer(url.path, urllib.parse.parse_qs(url.query, keep_blank_values=True))
        if told is None:
            told = {"error": "no_such_group", "message": "there is nothing at this path"}
            self.answer(404, "application/json", json.dumps(told), {})
        else:
            self.answer(200, "application/json", json.dumps(told), {})

    def answer(self, status: int, kind: str, text: str, headers: dict[str, str]) -> None:
        body = text.encode()
        self.send_response(status)
        for name, value in {"Content-Type": kind, "Content-Length": str(len(body)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    options.add_argument("--port", type=int, default=7100)
    options.add_argument("--groups", type=int, default=12)
    options.add_argument("--nodes", type=int, default=3)
    options.add_argument("--silent", action="store_true")
    asked = options.parse_args()
    groups = [*(f"group-{i:05}" for i in range(asked.groups - 2)), "orders", "<b>odd</b> & 'co'"]
    cluster = ImaginedCluster(groups, nodes=asked.nodes)
    cluster.actors["account"] = {f"customer-{i}": {"cents": str(100 * i), "cheques": []} for i in range(60)}
    if asked.silent:
        cluster.silent[2] = now_ms()
        cluster.problems["orders"] = "has no leader"
    server = PageServer(cluster, asked.port)
    print(server.url)
    try:
        server.thread.join()
    except KeyboardInterrupt:
        server.end()


if __name__ == "__main__":
    main()
