#!/usr/bin/env python3
"""Checks that every folder and room includes only what it may, directly or through other headers.

The picture (an arrow means "is used by"; nothing points back):

    base -> membership -> raft types -+-> raft         -+
                                      +-> persistence  -+-> include/caucus -> actors -+-> testing
                                      +-> transport    -+                             +-> apps
apps may use testing, whose disk the simulator has. tests may use anything; nothing uses tests.
The rooms of persistence and actors have one direction, too: ROOMS says which. Outside tests, no
subfolders of one folder use each other in a circle. The store uses only headers that are installed.

usage: check_layers.py [ROOT]     prints one line per violation, exit status 1 if there is one
"""
import re
import sys
from functools import cache
from pathlib import Path

# Those with C++; a new one needs an ADR and its name here. Others are nobody's business: who follows
# README has nodes' data here.
ROOT_FOLDERS = ["actors", "apps", "base", "include", "membership", "persistence", "raft", "testing",
                "tests", "transport"]

# What raft, persistence and transport share: header-only, and part of no core.
RAFT_TYPES = {"raft/entry.hpp", "raft/message.hpp", "raft/persist_batch.hpp",
              "raft/snapshot_boundary.hpp"}

CORE = {"base", "membership", "raft_types"}
ALLOWED = {
    "base": {"base"},
    "membership": {"base", "membership"},
    "raft_types": CORE,
    "raft": CORE | {"raft"},
    "persistence": CORE | {"persistence"},
    "transport": CORE | {"transport"},
    "actors": CORE | {"raft", "persistence", "transport", "actors", "include"},
    "include": CORE | {"raft", "persistence", "transport", "include"},
    "testing": CORE | {"raft", "persistence", "transport", "actors", "include", "testing"},
    "apps": CORE | {"raft", "persistence", "transport", "actors", "include", "testing", "apps"},
    "tests": CORE | {"raft", "persistence", "transport", "actors", "include", "testing", "apps",
                     "tests"},
}

# What the actors of a node share, and the messages between them.
SHARED = {"context", "peers", "routing", "reports", "interfaces", "shards", "skips", "workers"}
OUTSIDE = {"outside", "users"}
OUTCOMES = {"outcomes", "call", "messaging", "records"}
BELOW_MODULES = {"outcomes", "call", "upgrades", "data", "json", "messaging", "records", *SHARED}
BELOW_REPLICATED = {"modules", *BELOW_MODULES}

# The rooms of a folder: which others of it each may use, directly or not.
ROOMS = {
    "persistence": {
        "disk": set(),
        "records": set(),
        "snapshots": {"disk"},
        "database": {"disk", "records", "snapshots", "log"},
        "log": {"disk", "records", "snapshots"},
    },
    "actors": {
        "workers": set(),
        "shards": set(),
        "skips": set(),
        "reports": set(),
        "json": set(),
        "records": {"workers"},
        "interfaces": {"workers"},
        "context": {"interfaces"},
        "routing": {"interfaces"},
        "peers": {"context", "interfaces"},
        "storage": SHARED - {"reports"},
        "links": {"storage", *OUTCOMES, *SHARED},
        "group": {"storage", *OUTCOMES, *SHARED},
        "messaging": {"records", "shards", "workers"},
        "data": {"messaging", "records", "shards", "workers"},
        "upgrades": {"data", "messaging", "records", "shards", "workers"},
        "outside": {"json", "messaging", "records", "shards", "workers"},
        "users": {"outside", "json"},
        "call": {"messaging", "records"},
        "outcomes": {"call", "messaging", "records", "interfaces", "workers"},
        "modules": BELOW_MODULES,
        "replicated": BELOW_REPLICATED,
        "named": {"replicated", *BELOW_REPLICATED},
        "classes": {"named", "replicated", *BELOW_REPLICATED},
        "workflows": {"classes", "named", "replicated", *BELOW_REPLICATED},
        "serve": {"classes", "workers"},
        "clients": {"named", "replicated", *BELOW_REPLICATED},
        "cluster": {"outside", "storage", "named", "replicated", *BELOW_REPLICATED},
        "admin": {*OUTSIDE, "cluster", "clients", "storage", "named", "replicated", *BELOW_REPLICATED},
        "gateway": {*OUTSIDE, "admin", "cluster", "storage", "named", "replicated", *BELOW_REPLICATED},
        "node": {*OUTSIDE, "gateway", "admin", "cluster", "group", "links", "storage", "clients", "named", "replicated",
                 *BELOW_REPLICATED},
    },
}

# Foreign headers: pattern -> layers that may reach them.
FOREIGN = [
    (re.compile(r"caf/"), {"actors", "include", "testing", "apps", "tests"}, "CAF"),
    (re.compile(r"boost/(?!context/)"), {"transport", "apps", "tests"}, "Boost"),
    (re.compile(r"boost/context/"), {"actors"}, "Boost.Context"),
    (re.compile(r"lz4"), {"persistence"}, "LZ4"),
    (re.compile(r"rocksdb/"), {"persistence"}, "RocksDB"),
    (re.compile(r"nghttp2/"), {"transport", "apps", "tests"}, "nghttp2"),
    (re.compile(r"msgpack"), {"transport", "actors", "apps", "tests"}, "msgpack"),
    (re.compile(r"(spdlog|fmt)/"), {"actors", "apps", "tests"}, "spdlog"),
    (re.compile(r"nlohmann/"), {"actors", "apps", "tests"}, "nlohmann json"),
    (re.compile(r"doctest/"), {"tests"}, "doctest"),
]

# Base, membership and raft decide from what they are given: no clock, no thread, no file, no
# randomness, no stream. One seed must reproduce every run.
PURE = {"base", "membership", "raft_types", "raft"}
IMPURE_HEADER = re.compile(
    r"(chrono|ctime|time\.h|random|thread|mutex|shared_mutex|condition_variable|future|semaphore|"
    r"latch|barrier|stop_token|iostream|fstream|ostream|istream|sstream|syncstream|filesystem|"
    r"cstdio|stdio\.h|unistd\.h|fcntl\.h|pthread\.h|sys/.*|netinet/.*|arpa/.*)$")
IMPURE_WORD = re.compile(
    r"\b(system_clock|steady_clock|high_resolution_clock|random_device|mt19937|sleep_for|"
    r"sleep_until|clock_gettime|gettimeofday|std::rand|srand|getenv|std::thread|std::mutex|"
    r"std::cout|std::cerr)\b")

# Code that differs between versions of CAF lies in one folder, which has a common name for each difference.
SPELLING = "include/caucus/detail/spelling/"
# What CAF 1.x no longer has, or spells in another way.
CAF_VERSION_WORD = re.compile(
    r"\bcaf::(?:execution_unit|monitorable_actor|make_mailbox_element|scheduler::\w+|atom(?:_value|_constant|_from_string)?|"
    r"replies_to|reacts_to|optional|variant|string_view|meta::\w+|type_erased_\w+|message_view|detail::\w+)\b|"
    r"\b\w+::(?:result_type|reads_state|writes_state)\b|"
    r"\b(?:add_message_types?|add_error_category)\b|(?<=[.>])render(?=\()")
WRONG_VERSION = re.compile(r"\bCAF_VERSION\b")

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]', re.MULTILINE)
COMMENT = re.compile(r'"(?:\\.|[^"\\\n])*"|//[^\n]*|/\*.*?\*/', re.DOTALL)


def without_comments(text):
    """Drops comments but keeps string literals, so that a // inside one is no comment."""
    return COMMENT.sub(lambda m: m.group(0) if m.group(0).startswith('"') else " ", text)


def layer_of(path):
    """The layer of a file named relative to the root."""
    return "raft_types" if path in RAFT_TYPES else path.split("/", 1)[0]


def room_of(path):
    """(folder, room) of a file in a folder with rooms; room is "" if it lies beside them."""
    parts = path.split("/")
    if parts[0] not in ROOMS:
        return None
    return parts[0], parts[1] if len(parts) > 2 else ""


class Tree:
    def __init__(self, root):
        self.root = root
        self.text = {}
        for folder in ROOT_FOLDERS:
            for file in sorted((root / folder).rglob("*")):
                if file.suffix in (".hpp", ".cpp", ".h"):
                    name = file.relative_to(root).as_posix()
                    self.text[name] = without_comments(file.read_text(encoding="utf-8"))
        self.includes = {name: [self.resolve(name, quote, target)
                                for quote, target in INCLUDE.findall(text)]
                         for name, text in self.text.items()}

    def resolve(self, name, quote, target):
        """The included file of this tree, or the foreign header's name as (None, name)."""
        candidates = [target, "include/" + target]
        if quote == '"':
            candidates.insert(0, (Path(name).parent / target).as_posix())
        for candidate in candidates:
            if candidate in self.text:
                return candidate, target
        return None, target

    def reach(self, start):
        """Everything that `start` includes, directly or not, each with the shortest chain to it."""
        seen = {start: [start]}
        queue = [start]
        for at in queue:
            for ours, target in self.includes[at]:
                if ours is None:
                    yield None, target, seen[at] + [f"<{target}>"]
                elif ours not in seen:
                    seen[ours] = seen[at] + [ours]
                    queue.append(ours)
                    yield ours, target, seen[ours]


@cache
def sibling_folders(one, other):
    """The two subfolders of one folder in which these folders lie, or None."""
    first, second = one.split("/"), other.split("/")
    for depth, (mine, theirs) in enumerate(zip(first, second)):
        if mine != theirs:
            return ("/".join(first[:depth + 1]), "/".join(second[:depth + 1])) if depth > 0 else None
    return None


def circles(uses):
    """Each use of a subfolder that leads back to its user. `uses` maps pairs of subfolders to a chain of files."""
    for (user, used), chain in sorted(uses.items()):
        reached = [used]
        for at in reached:
            reached += [to for source, to in uses if source == at and to not in reached]
        if user in reached:
            yield f"{user} and {used} use each other: " + " -> ".join(chain)


def violations(root):
    for folder in sorted(x.name for x in root.iterdir() if x.is_dir()):
        if folder.startswith(".") or folder in ["build", "scripts", *ROOT_FOLDERS]:
            continue
        if any(x.suffix in (".cpp", ".hpp") for x in (root / folder).rglob("*")):
            yield f"{folder}/: a top-level folder that this script doesn't know (needs an ADR)"
    tree = Tree(root)
    found = {}  # (layer, what it must not reach) -> the shortest way there
    shortest = {}  # (layer, room, header) -> the length of the shortest way that was judged

    uses = {}  # (subfolder, its sibling) -> the shortest way there

    def note(layer, what, chain):
        known = found.get((layer, what))
        if known is None or len(chain) < len(known):
            found[layer, what] = chain

    for name in sorted(tree.text):
        layer = layer_of(name)
        room = room_of(name)
        folder = name.rpartition("/")[0]
        if room and room[1] not in ROOMS[room[0]]:
            note(layer, f"{room[0]} has no room for {name}: it lies in one of its folders", [name])
            continue
        for ours, target, chain in tree.reach(name):
            pair = ours and layer != "tests" and sibling_folders(folder, ours.rpartition("/")[0])
            if pair and (pair not in uses or len(chain) < len(uses[pair])):
                uses[pair] = chain
            if ours and name.startswith("apps/kv/") and layer_of(ours) in ("actors", "testing"):
                note("apps/kv", f"apps/kv must not use {layer_of(ours)}, whose headers aren't installed", chain)
            # Neighbours reach the same headers, and only a shorter way to one could be news.
            if shortest.get((layer, room, ours or target), len(chain) + 1) <= len(chain):
                continue
            shortest[layer, room, ours or target] = len(chain)
            if ours is not None:
                if layer_of(ours) not in ALLOWED[layer]:
                    note(layer, f"{layer} must not use {layer_of(ours)}", chain)
                target_room = room_of(ours)
                if (room and target_room and room != target_room and room[0] == target_room[0]
                        and target_room[1] not in ROOMS[room[0]][room[1]]):
                    note(layer, f"{'/'.join(room)} must not use {'/'.join(target_room)}", chain)
                continue
            for pattern, allowed, title in FOREIGN:
                if pattern.match(target) and layer not in allowed:
                    note(layer, f"{layer} must not use {title}", chain)
            if layer in PURE and IMPURE_HEADER.match(target):
                note(layer, f"{layer} is pure, <{target}> is not", chain)
        if WRONG_VERSION.search(tree.text[name]):
            note(layer, "CAF_VERSION is wrong in CAF 1.1: ask CAUCUS_CAF_VERSION", [name])
        # A test may ask for the version, to write what the users of one CAF write.
        asks_version = "CAUCUS_CAF_VERSION" in tree.text[name]
        if not name.startswith(SPELLING) and not (layer == "tests" and asks_version):
            if asks_version:
                note(layer, f"code that differs between versions of CAF belongs in {SPELLING}", [name])
            for word in CAF_VERSION_WORD.findall(tree.text[name]):
                note(layer, f"{word} is not in every CAF: see docs/adr/0006", [name])
        if layer in PURE:
            for word in IMPURE_WORD.findall(tree.text[name]):
                note(layer, f"{layer} is pure, {word} is not", [name])
    for (_, what), chain in found.items():
        yield f"{what}: " + " -> ".join(chain)
    yield from circles(uses)


def main():
    root = Path(sys.argv[1] if len(sys.argv) > 1 else Path(__file__).resolve().parent.parent)
    found = list(violations(root))
    for line in found:
        print(line)
    if found:
        print(f"check_layers: {len(found)} violations", file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
