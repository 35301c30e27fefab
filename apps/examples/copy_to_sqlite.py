#!/usr/bin/env python3
"""Keeps a copy of a kind's states in SQLite. usage: copy_to_sqlite.py DATABASE KIND [options of caucus]"""
import json
import sqlite3
import subprocess
import sys


def main(path: str, kind: str, *options: str) -> int:
    database = sqlite3.connect(path)
    database.executescript("""CREATE TABLE IF NOT EXISTS actors (name TEXT PRIMARY KEY, state TEXT);
                              CREATE TABLE IF NOT EXISTS feed AS SELECT 'states' AS cursor""")
    (cursor,) = database.execute("SELECT cursor FROM feed").fetchone()
    with subprocess.Popen(["caucus", "changes", kind, f"--from={cursor}", *options], stdout=subprocess.PIPE) as tool:
        for line in map(json.loads, tool.stdout or []):
            if "cursor" in line:  # A page and its cursor are one transaction, so a crash loses and repeats nothing.
                database.execute("UPDATE feed SET cursor = ?", [line["cursor"]])
                database.commit()
            elif "state" in line:
                database.execute("REPLACE INTO actors VALUES (?, ?)", [line["name"], json.dumps(line["state"])])
            else:
                database.execute("DELETE FROM actors WHERE name = ?", [line["name"]])
    return tool.returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
