#!/usr/bin/env python3
"""If the folder for a cluster's backup can't be written, the tool blames the folder, and not the cluster."""
import fcntl
import os

from e2e import skips
from operator_case import OperatorCase


class BackupFolder(OperatorCase):
    def test_a_folder_that_another_process_uses(self) -> None:
        self.found()
        folder = self.directory / "backup"
        folder.mkdir()
        descriptor = os.open(folder, os.O_RDONLY)
        self.addCleanup(os.close, descriptor)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        self.assertIn(f"another process is using {folder}; name a new folder",
                      self.bank.tool("backup-cluster", folder, status=1))

    def test_a_full_disk(self) -> None:
        disk = self.directory / "disk"
        self.mount_disk(disk, "16k")
        self.found()
        refusal = self.bank.tool("backup-cluster", disk / "backup", status=1)
        self.assertRegex(refusal, "make room on that file system$")
        self.assertFalse((disk / "backup/cluster.json").exists())


if __name__ == "__main__":
    skips.main(verbosity=2)
