"""What the tests of real processes share."""
import atexit
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
import unittest.mock
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "scripts"), str(ROOT / "tests" / "support")]
from counter_cluster import Cluster, Node, Shell, free_ports, wait_until  # noqa: E402,F401
import skips  # noqa: E402

BUILD = Path(os.environ.get("CAUCUS_BUILD_DIR", ROOT / "build" / "dev")).resolve()
os.environ["CAUCUS_BUILD_DIR"] = str(BUILD)  # Child processes may run in another directory.
# Most tests read the operators' routes over plain HTTP. Those of the defaults call `use_default_protection`.
os.environ["CAUCUS_INSECURE"] = "1"
os.environ.pop("CAUCUS_SECRET_FILE", None)
WITNESSES = tempfile.TemporaryDirectory(prefix="caucus-state-")  # Lone nodes must not write to the user's home.
atexit.register(WITNESSES.cleanup)
os.environ["XDG_STATE_HOME"] = WITNESSES.name
os.environ.pop("STATE_DIRECTORY", None)
PROGRAM = BUILD / "bin" / "caucus-counter"
RAW_SHELL = BUILD / "bin" / "raw_shell"  # Takes the lines `open` and `raw`; see raw_shell.cpp.
JUDGES_SPEED = "CAUCUS_TEST_SPEED" in os.environ  # Only in slow tests that run alone.
HAS_SANITIZER = os.environ.get("CAUCUS_SANITIZE") == "ON"
HAS_THREAD_SANITIZER = os.environ.get("CAUCUS_SANITIZE_THREADS") == "ON"
# Short ticks, so that a node's periodic work is done soon. The election timeout stays at its default of one second:
# an election needs several syncs, and other programs may be writing to the same disk. Groups also fall asleep after
# one second, as by default.
QUICK = ["--tick-ms", "20", "--election-ticks", "50", "--quiesce-ticks", "50"]
QUICK_CAF = [f"--caucus.{name[2:]}={value}" for name, value in zip(QUICK[::2], QUICK[1::2])]  # For `caucus::config`.


def released_program(name):
    """The path of a program of release 0.3.0, which is built from the history once."""
    built = subprocess.run([ROOT / "scripts/build_last_release", name], stdout=subprocess.PIPE, text=True, check=False)
    if built.returncode == skips.SKIPPED:
        raise unittest.SkipTest("the history doesn't have release 0.3.0")
    built.check_returncode()
    return built.stdout.strip()


class ProcessTest(unittest.TestCase):
    """A test with a directory of its own, and clusters that end with it."""

    parent_directory = None  # The system's temporary directory.

    def setUp(self):
        self.directory = Path(tempfile.mkdtemp(prefix="caucus-e2e-", dir=self.parent_directory))
        self.addCleanup(shutil.rmtree, self.directory)  # Runs last, after other cleanups have ended their processes.
        self.clusters = []

    def tearDown(self):
        for cluster in self.clusters:
            cluster.end()
        logs = "".join(path.read_text(errors="replace")  # The segments' names end like that, too.
                       for path in self.directory.rglob("node-*.log"))
        # Under sanitizers a report ends a node, which a test that kills nodes might not notice.
        for report in ("ERROR: AddressSanitizer", "ERROR: LeakSanitizer", "runtime error: "):
            self.assertNotIn(report, logs)

    def use_default_protection(self):
        """The processes that start from now on are those of a new user, whose home is `self.home`."""
        self.home = self.directory / "home"
        self.home.mkdir(0o700)
        environment = {name: value for name, value in os.environ.items()
                       if name != "CAUCUS_INSECURE" and not name.startswith("XDG_")}
        self.enterContext(unittest.mock.patch.dict(os.environ, environment, HOME=str(self.home), clear=True))

    def cluster(self, count=3, options=QUICK):
        directory = self.directory / f"cluster-{len(self.clusters)}"
        directory.mkdir()
        self.clusters.append(Cluster(PROGRAM, directory, count, options))
        return self.clusters[-1]

    def ask_until(self, shell, line, accept, seconds=60):
        """Asks again until the answer is one that `accept` likes."""
        return wait_until(f"an answer to '{line}' that will do",
                          lambda: next((x for x in [shell.ask(line)] if accept(x)), None), seconds)

    def ask_raw(self, shell, words):
        """`RAW_SHELL` sends each line only once, and a new group refuses commands until it has recorded its version."""
        return self.ask_until(shell, f"raw {words}", lambda x: not x.startswith("rejected proposal_dropped"))

    def check_speed(self, measured, limit):
        """Compares a duration with its limit, only in slow tests that run alone (`caucus_judge_speed`)."""
        if JUDGES_SPEED:
            self.assertLess(measured, limit)


class TransferTest(ProcessTest):
    """A test that needs transfers of leadership to succeed. The target and a voter must sync their votes within one
    election timeout. A disk that other programs write to can take longer, so the data is in memory."""

    parent_directory = "/dev/shm" if os.access("/dev/shm", os.W_OK) else None

    def cluster(self, count=3, options=QUICK):
        return super().cluster(count, [*options, "--segment-bytes", "1048576"])  # Containers have 64 MiB there.
