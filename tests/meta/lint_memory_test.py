"""A source is checked again whenever something changes that its check reads. `scripts/check lint` runs this test,
since it needs clang."""
import os
import shutil
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
import lint_memory  # noqa: E402

FILES = {".clang-tidy": "Checks: bugprone-*\n", "all.cpp": '#include "outer.hpp"\n',
         "outer.hpp": '#include "inner.hpp"\n', "inner.hpp": "int inner();\n"}


class LintMemoryTest(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="caucus lint ")))
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.scratch)))
        self.root = self.scratch / "clone"
        self.root.mkdir()
        for name, text in FILES.items():
            (self.root / name).write_text(text)

    def is_checked(self, flags=(), options=(), result=True):
        check = mock.Mock(return_value=result)
        key = lint_memory.key_of(self.root / "all.cpp", [f"-I{self.root}", *flags], [*options], self.root)
        self.assertEqual(lint_memory.passes(key, check), result)
        return check.called

    def test_a_pass_holds_in_another_clone(self):
        self.assertTrue(self.is_checked())
        self.root = shutil.copytree(self.root, self.scratch / "other")
        self.assertFalse(self.is_checked())

    def test_each_change_has_it_checked_again(self):
        self.assertTrue(self.is_checked())
        self.assertTrue(self.is_checked(flags=["-DOTHER"]))
        self.assertTrue(self.is_checked(options=["--checks=*"]))
        for name, text in FILES.items():
            (self.root / name).write_text(text + "\n")
            self.assertTrue(self.is_checked(), name)

    def test_a_failure_is_not_remembered(self):
        self.assertEqual([self.is_checked(result=False) for _ in range(2)], [True, True])

    def test_a_source_with_a_missing_header_is_always_checked(self):
        (self.root / "inner.hpp").unlink()
        self.assertEqual([self.is_checked() for _ in range(2)], [True, True])

    def test_only_old_passes_are_forgotten(self):
        self.is_checked()
        lint_memory.forget_old()
        self.assertFalse(self.is_checked())
        os.utime(next(lint_memory.folder().iterdir()), (0, 0))
        lint_memory.forget_old()
        self.assertTrue(self.is_checked())


if __name__ == "__main__":
    unittest.main()
