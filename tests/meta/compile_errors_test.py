#!/usr/bin/env python3
"""Each mistake of tests/compile_errors, made with a replicated actor's handlers, is one error: a sentence.

A file's first line has what the compiler's first error must say.
"""
import os
import pathlib
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor

ROOT = pathlib.Path(__file__).resolve().parents[2]
MISTAKES = sorted((ROOT / "tests" / "compile_errors").glob("*.cpp"))
COMPILE = [os.environ.get("CAUCUS_CXX", "c++"), "-std=c++20", f"-I{ROOT}", f"-I{ROOT}/include",
           f"-I{os.environ.get('CAUCUS_CAF', '/usr/include')}"]


def precompile_base(folder):
    """All mistakes begin with base.hpp, which takes most of their time. Returns a header that includes it."""
    header = pathlib.Path(folder) / "base.hpp"
    header.write_text('#include "tests/compile_errors/base.hpp"\n')
    subprocess.run([*COMPILE, "-x", "c++-header", header, "-o", f"{header}.gch"], check=True)
    return header


def errors_of(source, base):
    done = subprocess.run([*COMPILE, "-fsyntax-only", "-include", base, source], capture_output=True, text=True)
    return [line for line in done.stderr.splitlines() if " error: " in line]


class CompileErrors(unittest.TestCase):
    def test_each_mistake_is_one_sentence(self):
        self.assertGreaterEqual(len(MISTAKES), 9)
        with tempfile.TemporaryDirectory(prefix="caucus-errors-") as folder, ThreadPoolExecutor(2) as at_once:
            base = precompile_base(folder)
            for source, errors in zip(MISTAKES, at_once.map(lambda x: errors_of(x, base), MISTAKES)):
                with self.subTest(source.stem):
                    expected = source.read_text().splitlines()[0].removeprefix("// ")
                    # One kind of error; a type that can't be stored can't be read either.
                    sentences = {x.split(" error: ")[1] for x in errors}
                    self.assertEqual(len(sentences), 1, "\n".join(errors))
                    self.assertIn(expected, errors[0])
                    if source.stem != "query_writes":  # The compiler's own is as clear.
                        self.assertIn("caucus: ", errors[0])


if __name__ == "__main__":
    unittest.main()
