"""The layer check passes on this tree and names what is planted into a copy of it."""
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CHECK = ROOT / "scripts" / "check_layers.py"
FOLDERS = ["actors", "apps", "base", "include", "membership", "persistence", "raft", "testing",
           "tests", "transport"]


def check(root):
    run = subprocess.run([sys.executable, CHECK, root], capture_output=True, text=True)
    return run.returncode, run.stdout


class LayersTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp(prefix="caucus-layers-"))
        self.addCleanup(shutil.rmtree, self.root)
        for folder in FOLDERS:
            shutil.copytree(ROOT / folder, self.root / folder,
                            ignore=shutil.ignore_patterns("__pycache__", "*.cpp"))  # Each case checks the whole copy.

    def plant(self, path, text):
        target = self.root / path
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(text + (target.read_text() if target.exists() else ""))

    def assert_refused(self, *words):
        status, output = check(self.root)
        self.assertEqual(status, 1, output)
        for word in words:
            self.assertIn(word, output)

    def test_this_tree_is_clean(self):
        status, output = check(ROOT)
        self.assertEqual((status, output), (0, ""))

    def test_a_copy_of_this_tree_is_clean(self):
        self.assertEqual(check(self.root), (0, ""))

    def test_a_direct_include_is_refused(self):
        self.plant("raft/planted.hpp", '#include "persistence/disk/file.hpp"\n')
        self.assert_refused("raft must not use persistence", "raft/planted.hpp")

    def test_each_sibling_is_refused(self):
        for folder, header in [("persistence", "transport/transport.hpp"),
                               ("transport", "persistence/disk/file.hpp"),
                               ("persistence", "raft/ready.hpp"), ("transport", "raft/input.hpp"),
                               ("base", "membership/quorum.hpp"), ("membership", "raft/entry.hpp"),
                               ("actors", "tests/support/session_replica.hpp")]:
            with self.subTest(folder=folder, header=header):
                place = {"persistence": "persistence/log", "actors": "actors/node"}.get(folder, folder)
                self.plant(f"{place}/planted.hpp", f'#include "{header}"\n')
                self.assert_refused(f"{folder} must not use", f"{place}/planted.hpp")
                (self.root / place / "planted.hpp").unlink()

    def test_rooms_have_one_direction(self):
        for room, header, target in [
                ("actors/context", "actors/group/group_replica.hpp", "actors/group"),
                ("actors/workers", "actors/interfaces/interfaces.hpp", "actors/interfaces"),
                ("actors/storage", "actors/links/said_again.hpp", "actors/links"),
                ("persistence/disk", "persistence/records/record.hpp", "persistence/records"),
                ("persistence/snapshots", "persistence/log/wal.hpp", "persistence/log")]:
            with self.subTest(room=room):
                self.plant(f"{room}/planted.hpp", f'#include "{header}"\n')
                self.assert_refused(f"{room} must not use {target}", f"{room}/planted.hpp -> {header}")
                (self.root / room / "planted.hpp").unlink()

    def test_subfolders_that_use_each_other_are_refused(self):
        for folder, header in [("actors/admin/http", "actors/admin/status/group_list.hpp"),
                               ("actors/cluster/records", "actors/cluster/rules/zones.hpp"),
                               ("apps/kv/store", "apps/kv/store_actor.hpp")]:
            with self.subTest(folder):
                self.plant(f"{folder}/planted.hpp", f'#include "{header}"\n')
                self.assert_refused("use each other", f"{folder}/planted.hpp -> {header}")
                (self.root / folder / "planted.hpp").unlink()

    def test_the_store_uses_only_installed_headers(self):
        self.plant("apps/kv/planted.hpp", '#include "actors/shards/shard_names.hpp"\n')
        self.assert_refused("whose headers aren't installed", "apps/kv/planted.hpp")

    def test_a_file_beside_the_rooms_is_refused(self):
        self.plant("actors/planted.hpp", "\n")
        self.assert_refused("actors has no room for actors/planted.hpp")

    def test_public_headers_use_no_actors(self):
        self.plant("include/caucus/planted.hpp", '#include "actors/workers/worker.hpp"\n')
        self.assert_refused("include must not use actors")

    def test_a_transitive_include_is_refused_with_its_chain(self):
        # The folder's own include is allowed; what the shared header drags in is not.
        self.plant("raft/persist_batch.hpp", '#include "raft/ready.hpp"\n')
        self.assert_refused("persistence must not use raft: ", "raft_types must not use raft",
                            "raft/persist_batch.hpp -> raft/ready.hpp")

    def test_caf_is_refused_below_the_actors_also_through_others(self):
        self.plant("base/planted.hpp", "#include <caf/actor.hpp>\n")
        self.plant("raft/planted.hpp", '#include "base/planted.hpp"\n')
        self.assert_refused("base must not use CAF", "raft must not use CAF",
                            "raft/planted.hpp -> base/planted.hpp -> <caf/actor.hpp>")

    def test_boost_is_refused_outside_transport_and_apps(self):
        self.plant("actors/node/planted.cpp", "#include <boost/asio.hpp>\n")
        self.assert_refused("actors must not use Boost")

    def test_clocks_threads_streams_and_chance_are_refused_in_pure_folders(self):
        for header in ["chrono", "thread", "mutex", "iostream", "fstream", "random", "ctime",
                       "unistd.h", "filesystem"]:
            with self.subTest(header=header):
                self.plant("membership/planted.hpp", f"# include <{header}> // why not\n")
                self.assert_refused(f"membership is pure, <{header}> is not")
                (self.root / "membership" / "planted.hpp").unlink()

    def test_a_forbidden_word_is_refused_but_not_in_a_comment(self):
        self.plant("raft/planted.cpp", "// A steady_clock would break replay.\n")
        self.assertEqual(check(self.root), (0, ""))
        self.plant("raft/planted.cpp", "auto now = std::chrono::steady_clock::now();\n")
        self.assert_refused("steady_clock")

    def test_what_another_caf_lacks_is_refused(self):
        for text, word in (("void wake(caf::execution_unit* host);", "caf::execution_unit"),
                           ("typename F::result_type inspect(F& f, key& x);", "F::result_type"),
                           ('auto name = caf::atom("get");', "caf::atom"),
                           ("using a = caf::reacts_to<int>;", "caf::reacts_to"),
                           ("auto text = system.render(why);", "render")):
            with self.subTest(word):
                self.plant("apps/kv/planted.hpp", text + "\n")
                self.assert_refused(f"{word} is not in every CAF", "apps/kv/planted.hpp")

    def test_only_one_folder_and_tests_ask_which_caf_there_is(self):
        text = "#if CAUCUS_CAF_VERSION < 10000\nvoid wake(caf::execution_unit* host);\n"
        self.plant("include/caucus/detail/spelling/planted.hpp", text)
        self.plant("tests/support/planted.hpp", text)
        self.assertEqual(check(self.root), (0, ""))
        self.plant("actors/node/planted.hpp", text)
        self.assert_refused("belongs in include/caucus/detail/spelling/", "actors/node/planted.hpp")
        self.plant("actors/node/planted.hpp", "#if CAF_VERSION < 10000\n")
        self.assert_refused("ask CAUCUS_CAF_VERSION", "actors/node/planted.hpp")

    def test_an_unknown_top_level_folder_is_refused(self):
        self.plant("helpers/planted.hpp", "\n")
        self.assert_refused("helpers/")

    def test_data_that_a_node_leaves_in_the_tree_is_no_folder_of_ours(self):
        self.plant("counter-1/node-identity", "\n")
        self.assertEqual(check(self.root), (0, ""))


if __name__ == "__main__":
    unittest.main()
