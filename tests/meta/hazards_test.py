"""The page of hazards explains each id that the tree uses, once, and the core's hazards have tests."""
import re
import unittest
from pathlib import Path

from named_tests import ROOT, case_names, trace_heads

PAGE = ROOT / "docs" / "contributing" / "hazards.md"
ID = re.compile(r"\b[A-Z]-[0-9]{2}\b")
ROW = re.compile(r"^\|? *([A-Z]-\d+) *\|(.*?)\|? *$", re.M)
REASON = re.compile(r"\(no test: [^()]+\)$")

FOLDERS = ["actors", "apps", "base", "cmake", "include", "membership", "persistence", "raft", "scripts", "testing",
           "tests", "transport"]
TEXT = {".cpp", ".hpp", ".py", ".txt", ".patch", ".cmake", ".sh"}


def ids(letter, *ranges):
    return {f"{letter}-{number:02}" for first, last in ranges for number in range(first, last + 1)}


# The hazards of the core: each has a test, or the page says why not.
CORE = (ids("P", (1, 22)) | ids("L", (1, 14)) | ids("M", (1, 15)) | ids("N", (1, 15)) | ids("C", (1, 6))
        | ids("S", (1, 40), (52, 70)))


def used_ids():
    """The ids in the tree's code, tests and mutants, and in the names of those files."""
    found = set()
    for folder in FOLDERS:
        for file in (ROOT / folder).rglob("*"):
            is_script = folder == "scripts" and file.suffix == ""
            if file.is_file() and (file.suffix in TEXT or is_script) and file != Path(__file__).resolve():
                found.update(ID.findall(file.name.replace("_", " ")), ID.findall(file.read_text()))
    return found


def tested_ids():
    """The ids that a test case's name, a golden trace's head or a mutant's name has."""
    mutants = [file.name.replace("_", " ") for file in (ROOT / "tests" / "mutants").glob("*.patch")]
    return {x for name in [*case_names(), *trace_heads().values(), *mutants] for x in ID.findall(name)}


def problems(text, used, tested):
    rows = [(key, words.strip()) for key, words in ROW.findall(text)]
    listed = [key for key, _ in rows]
    found = [f"{key} is used and not explained" for key in sorted((used | CORE) - set(listed))]
    found += [f"{key} is explained twice" for key in sorted(set(listed)) if listed.count(key) > 1]
    found += [f"{key} is used nowhere" for key in sorted(set(listed) - used - CORE)]
    for key, words in rows:
        has_reason = REASON.search(words) is not None
        if not REASON.sub("", words).strip():
            found.append(f"{key} has no explanation")
        if key in CORE and key not in tested and not has_reason:
            found.append(f"{key} has neither a test nor a reason")
        if key in tested and has_reason:
            found.append(f"{key} has a test, and a reason why it has none")
    return found


class HazardsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.text, cls.used, cls.tested = PAGE.read_text(), used_ids(), tested_ids()

    def row(self, key):
        return next(x.group() for x in ROW.finditer(self.text) if x.group(1) == key)

    def assert_refused(self, text, words, used=frozenset(), untested=frozenset()):
        found = problems(text, self.used | used, self.tested - untested)
        self.assertEqual(found, [words])

    def test_the_page_is_true(self):
        self.assertEqual(problems(self.text, self.used, self.tested), [])

    def test_the_tree_is_searched(self):
        for key in ("P-21", "E-05", "S-44", "X-02"):  # In names, comments, a planted bug, a header only.
            self.assertIn(key, self.used)
        self.assertLessEqual({"P-21", "S-17", "S-08"}, self.tested)
        self.assertNotIn("X-02", self.tested)

    def test_a_missing_id_is_refused(self):
        self.assert_refused(self.text.replace(self.row("S-17") + "\n", ""), "S-17 is used and not explained")
        self.assert_refused(self.text.replace(self.row("X-02") + "\n", ""), "X-02 is used and not explained")
        self.assert_refused(self.text, "S-99 is used and not explained", used={"S-99"})

    def test_an_id_that_is_there_twice_is_refused(self):
        self.assert_refused(self.text + "\n" + self.row("S-17") + "\n", "S-17 is explained twice")

    def test_an_id_that_nobody_uses_is_refused(self):
        self.assert_refused(self.text + "\nS-99 | Nothing like this.\n", "S-99 is used nowhere")
        self.assert_refused(self.text + "\n| S-1 | Not an id. |\n", "S-1 is used nowhere")

    def test_an_empty_explanation_is_refused(self):
        self.assert_refused(self.text.replace(self.row("S-17"), "S-17 |"), "S-17 has no explanation")

    def test_a_hazard_of_the_core_without_a_test_needs_a_reason(self):
        self.assert_refused(self.text, "S-17 has neither a test nor a reason", untested={"S-17"})
        excused = self.text.replace(self.row("S-17"), self.row("S-17") + " (no test: this is one)")
        self.assertEqual(problems(excused, self.used, self.tested - {"S-17"}), [])
        self.assert_refused(excused, "S-17 has a test, and a reason why it has none")
        self.assert_refused(excused.replace("(no test: this is one)", "(no test)"),
                            "S-17 has neither a test nor a reason", untested={"S-17"})


if __name__ == "__main__":
    unittest.main()
