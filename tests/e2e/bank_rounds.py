#!/usr/bin/env python3
"""Money moves while nodes are killed, and none is made, lost or paid twice.

usage: bank_rounds.py PROGRAM [--rounds 100] [--seed N]

Three members of a cluster pay, a node of another cluster does, two processes without a node, one of
them by the members' own port (bank_client.cpp), and one that has CAF alone (plain_bank_client.cpp,
beside PROGRAM). In each round a member is killed with SIGKILL and started again, after which all
seven have to get on. Each knows
what must be left of its account, and reads the total of all accounts. Who has a plain handle of the
killed member must hear that it is lost. In each tenth round the other two are killed as well, until
those outside hear that they can't pay, or that it is unknown whether they have: what they pay next
tells them. Prints a line a round; exit status 0 if all held.
"""
import argparse
import random
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from e2e import QUICK_CAF, free_ports, wait_until


class Payer:
    def __init__(self, program, name, directory, *options):
        self.base = directory / name
        self.command = [program, *options, "--accounts=7"]
        self.told = self.base.with_suffix(".out")
        self.log = self.base.with_suffix(".log")
        self.start()

    def start(self):
        with open(self.told, "ab") as out, open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=out,
                                            stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def lines(self):
        if self.process.poll() is not None:
            raise AssertionError(f"{self.base.name} ended: {self.log.read_text()[-300:]}")
        return self.told.read_text().splitlines()

    def told_paid(self):
        return sum(line.startswith("paid") for line in self.lines())

    def sums(self):
        """Over all lives: the last line of each counts."""
        totals = [0, 0, 0]
        last = [0, 0, 0]
        for line in self.lines():
            now = [int(x) for x in re.findall(r"\d+", line)]
            if line.startswith("paid"):
                if now[0] < last[0]:
                    totals = [a + b for a, b in zip(totals, last)]
                last = now
        return [a + b for a, b in zip(totals, last)]


class CaucusPayer(Payer):
    def __init__(self, program, name, directory, *options):
        super().__init__(program, name, directory, *options, f"--data={directory / name}",
                         *QUICK_CAF, "--caucus.segment-bytes=1048576")


class PlainPayer(Payer):
    """Says `over PORT` when it has a handle, and `down` when that is lost."""

    def port(self):
        """Of the member whose handle it has."""
        links = [x for x in self.lines() if x.startswith(("over", "down"))]
        return int(links[-1].split()[1]) if links and links[-1].startswith("over") else None

    def downs(self):
        return sum(line.startswith("down") for line in self.lines())


def stop_all(members, outsiders):
    for member in members:
        member.kill()
    lines = [len(x.lines()) for x in outsiders]
    wait_until("those outside to hear that they can't pay",
               lambda: all(len(x.lines()) > before for x, before in zip(outsiders, lines)), 90)
    for member in members:
        member.start()


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--rounds", type=int, default=100)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    told = parser.parse_args()
    print(f"seed {told.seed}", flush=True)
    chance = random.Random(told.seed)
    directory = Path(tempfile.mkdtemp(prefix="caucus-bank-"))
    ports = free_ports(7)
    members = ",".join(f"{i + 1}=127.0.0.1:{port}" for i, port in enumerate(ports[:3]))
    doors = "--connect=" + ",".join(f"127.0.0.1:{port}" for port in ports[3:6])
    payers = [CaucusPayer(told.program, f"member-{i}", directory, f"--id={i}",
                          f"--members={members}", f"--port={ports[2 + i]}", f"--account={i}")
              for i in (1, 2, 3)]
    payers.append(CaucusPayer(told.program, "other-node", directory, "--id=1",
                              f"--members=1=127.0.0.1:{ports[6]}", "--cluster=another", doors,
                              "--account=4"))
    payers.append(CaucusPayer(told.program, "no-node", directory, "--outside", doors,
                              "--account=5"))
    payers.append(CaucusPayer(told.program, "by-name", directory, "--outside", "--by-name",
                              "--connect=" + ",".join(f"127.0.0.1:{port}" for port in ports[:3]),
                              "--account=7"))
    plain = PlainPayer(Path(told.program).with_name("plain_bank_client"), "plain", directory,
                       f"--ports={ports[3:6]}", "--account=6")
    payers.append(plain)
    is_good = False
    try:
        wait_until("the plain process to pay", plain.told_paid, 90)
        for number in range(1, told.rounds + 1):
            victim = chance.choice(payers[:3])
            downs = plain.downs()
            is_plain_hit = plain.port() == ports[3 + payers.index(victim)]
            victim.kill()
            if is_plain_hit:
                wait_until("the plain process to hear that its handle is lost",
                           lambda downs=downs: plain.downs() > downs, 30)
            if number % 10 == 0:
                stop_all([x for x in payers[:3] if x is not victim], payers[3:])
            victim.start()
            before = [x.told_paid() for x in payers]
            for payer, lines in zip(payers, before):
                wait_until(f"{payer.base.name} to get on in round {number}",
                           lambda payer=payer, lines=lines: payer.told_paid() >= lines + 2, 90)
            wrong = [line for payer in payers for line in payer.lines() if "WRONG" in line]
            if wrong:
                raise AssertionError(wrong[0])
            paid, unknown, reads = (sum(x) for x in zip(*(payer.sums() for payer in payers)))
            print(f"round {number:3}  killed {victim.base.name}  paid {paid}  unknown {unknown}  "
                  f"reads {reads}  handles lost {plain.downs()}", flush=True)
        if told.rounds >= 50 and unknown == plain.sums()[1]:
            raise AssertionError("no outcome was unknown: what happens then wasn't tried")
        is_good = True
    finally:
        for payer in payers:
            payer.kill()
        if is_good:
            shutil.rmtree(directory)
        else:
            print(f"see {directory}", file=sys.stderr)


if __name__ == "__main__":
    main()
