#!/usr/bin/env python3
"""Connections that die without a word, or don't come about."""
import os
import subprocess
import time

from e2e import BUILD, PROGRAM, ProcessTest, free_ports, skips, wait_until
from gate import Gate

# Each program is process 1 of its own, on one network. Root needs no user namespace, and has none in a chroot.
NAMESPACES = ["--pid", "--mount-proc"] if os.geteuid() == 0 else ["--user", "--map-root-user", "--pid", "--mount-proc"]
CONTAINER = ["unshare", *NAMESPACES, "--fork", "--kill-child"]


class Clients(ProcessTest):
    def gates(self, ports):
        gates = [Gate(port) for port in ports]
        for gate in gates:
            self.addCleanup(gate.end)
        return gates

    def test_a_shell_replaces_connections_that_were_forgotten(self):
        cluster = self.cluster()
        cluster.start()
        gates = self.gates(int(node.client.rpartition(":")[2]) for node in cluster.nodes)
        shell = cluster.shell(",".join(gate.address for gate in gates), timeout_ms=60000,
                              options=["--try-timeout", "3000"])
        self.assertEqual(shell.ask("add 1"), "ok 1")
        for gate in gates:
            gate.forget()
        begin = time.monotonic()
        self.assertEqual(shell.ask("add 1"), "ok 2")
        self.check_speed(time.monotonic() - begin, 8)  # A try, and half of that for a look at all.

    def need_namespaces(self):
        if subprocess.run([*CONTAINER, "true"], stderr=subprocess.DEVNULL, check=False).returncode != 0:
            self.skipTest("no user and process namespaces")

    def pay(self, account, *options):
        """A process that pays without end (bank_client.cpp), and the file with what it says."""
        told = self.directory / f"payer-{account}.out"
        with open(told, "wb") as out:
            process = subprocess.Popen([*CONTAINER, BUILD / "bin" / "bank_client", "--accounts=5",
                                        f"--account={account}", *options],
                                       stdin=subprocess.DEVNULL, stdout=out, stderr=out)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return told

    def test_members_and_clients_with_the_same_process_id_pay_each_other(self):
        self.need_namespaces()
        where = [f"127.0.0.1:{port}" for port in free_ports(3)]
        members = ",".join(f"{i}={address}" for i, address in enumerate(where, 1))
        told = [self.pay(i, f"--id={i}", f"--members={members}", f"--data={self.directory / str(i)}")
                for i in (1, 2, 3)]
        told += [self.pay(i, "--outside", "--by-name", f"--connect={','.join(where)}") for i in (4, 5)]
        wait_until("all to pay", lambda: all(x.read_bytes().count(b"paid") >= 2 for x in told), 60)
        self.assertFalse([x for x in told if b"WRONG" in x.read_bytes()])

    def test_processes_with_the_same_id_find_each_other(self):
        self.need_namespaces()
        cluster = self.cluster(1)
        cluster.nodes[0].prefix = CONTAINER
        cluster.start()
        told = subprocess.run([*CONTAINER, str(PROGRAM), "add", "1", "--nodes", cluster.addresses],
                              capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(told.returncode, 0, told.stderr)


if __name__ == "__main__":
    skips.main()
