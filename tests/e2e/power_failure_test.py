#!/usr/bin/env python3
"""All nodes lose power together: their ext4 is shut down, and forgets what it hasn't synced.

CAUCUS_ROUNDS says how often.
"""
import fcntl
import os
import random
import struct
import subprocess
from concurrent.futures import ThreadPoolExecutor

from database_case import COUNT, OPTIONS, DatabaseCase
from e2e import skips

EXT4_IOC_SHUTDOWN, WITHOUT_LOG_FLUSH = 0x8004587D, 2
ROUNDS = int(os.environ.get("CAUCUS_ROUNDS", "4"))


class PowerFailure(DatabaseCase):
    def setUp(self):
        super().setUp()
        self.image, self.disk = self.directory / "image", self.directory / "disk"
        self.disk.mkdir()
        try:
            subprocess.run(["mkfs.ext4", "-q", self.image, "1g"], check=True, capture_output=True)
            self.mount()
        except (OSError, subprocess.CalledProcessError) as error:
            self.skipTest(f"an ext4 image can't be mounted here: {error}")
        self.disks.append(self.disk)

    def mount(self):
        subprocess.run(["mount", "-o", "loop", self.image, self.disk], check=True, capture_output=True)

    def cut_power(self):
        with open(self.disk / "unsynced", "wb", buffering=0) as file:
            file.write(b"lost")
            fcntl.ioctl(file, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_LOG_FLUSH))
        self.documents.end()
        subprocess.run(["umount", self.disk], check=True)
        self.mount()
        self.assertNotIn(b"lost", [x.read_bytes() for x in self.disk.glob("unsynced")])
        for node in self.documents.nodes:
            node.launch()

    def lose_nothing(self, count):
        self.documents, chance = self.prepare_documents(2, *OPTIONS, count=count), random.Random(count)
        for node in self.documents.nodes:
            node.data = self.disk / node.data.name
        self.documents.init()
        self.write()

        def change(number):
            self.documents.call(f"document/{number}/note", {"count": 10, "bytes": 4000})
            return self.documents.call(f"document/{number}/view", {"times": 1})
        for views in range(1, ROUNDS + 1):
            with ThreadPoolExecutor(4) as pool:
                results = [pool.submit(change, x) for x in range(COUNT)]
                results[chance.randrange(COUNT - 10)].result()
                self.cut_power()
            self.assertEqual({x.result() for x in results}, {views})
        self.await_catching_up()
        self.check_texts()
        self.assertEqual(set(self.call_each(self.documents, COUNT, "count")), {ROUNDS})
        self.assertEqual(set(self.call_each(self.documents, COUNT, "oldest")), {10})
        for node in self.documents.nodes:
            self.assertNotRegex(node.log.read_text(), "snapshot_damaged|state_lost|state_differs")

    def test_three_nodes_lose_nothing(self):
        self.lose_nothing(3)

    def test_a_lone_node_loses_nothing(self):
        self.lose_nothing(1)


if __name__ == "__main__":
    skips.main()
