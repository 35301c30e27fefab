#!/usr/bin/env python3
"""What caucus new and caucus::serve refuse. The tutorial's test builds and runs a new project."""
import subprocess
import tempfile
import unittest
from pathlib import Path

from e2e import BUILD


class Refusals(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="caucus-new-")))

    def check(self, status, words, program, *arguments):
        done = subprocess.run([BUILD / "bin" / program, *arguments], cwd=self.folder, capture_output=True, text=True,
                              timeout=120)
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertIn(words, done.stdout + done.stderr)

    def test_new_overwrites_nothing(self):
        self.check(0, "build/my-shop_test", "caucus", "new", "my-shop")
        header = self.folder / "my-shop/my-shop.hpp"
        header.write_text("edited")
        self.check(1, "exists already", "caucus", "new", "my-shop")
        self.assertEqual(header.read_text(), "edited")

    def test_new_refuses_names_that_would_not_build(self):
        for name in "a/b", "a b", "1st", "a" * 65, "test":
            self.check(2, "name", "caucus", "new", name)
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_serve_names_a_member_function_that_define_lacks(self):
        self.check(1, "&bell::ring is used as a message", "undefined_message")

    def test_serve_names_a_mistake_in_a_class_that_is_only_told(self):
        self.check(1, "chime::define doesn't call name()", "undefined_message", "told")

    def test_serve_founds_nothing_if_an_option_lacks_its_dashes(self):
        self.check(1, "join-at=… is no option", "example-accounts", "join-at=127.0.0.1:1")
        self.assertEqual(list(self.folder.iterdir()), [])


if __name__ == "__main__":
    unittest.main()
