"""Replaces functions of the C library in a process, with LD_PRELOAD."""
import os
import shutil
import subprocess
import unittest
from pathlib import Path


def preload_prefix(source: str, directory: Path) -> list[str]:
    """Compiles a C file of this folder into `directory`. Returns an `env` command that preloads it."""
    compiler = shutil.which(os.environ.get("CC", "cc"))
    if not compiler:
        raise unittest.SkipTest(f"there is no C compiler for {source}")
    library = (directory / source).with_suffix(".so")
    subprocess.run([compiler, "-shared", "-fPIC", "-o", library, Path(__file__).with_name(source), "-ldl"], check=True)
    sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"
    return ["env", f"LD_PRELOAD={library}", f"ASAN_OPTIONS={sanitizer}"]
