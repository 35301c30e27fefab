"""docs/contributing/raft-map.md tells the truth: each function, test and golden trace that it names exists."""
import re
import unittest

from named_tests import ROOT, case_names, trace_heads

MAP = ROOT / "docs" / "contributing" / "raft-map.md"


def rows(text):
    """The cells of each row of the page's table."""
    lines = [x for x in text.split("\n") if x.startswith("| ")][1:]
    return [[cell.strip() for cell in line.strip("|").split("|")] for line in lines]


def problems(text):
    found = []
    names = case_names() | {f"golden: {trace}" for trace in trace_heads()}
    for section, _, functions, tests in rows(text):
        places = re.findall(r"`([^`]*)`", functions)
        if not places:
            found.append(f"{section}: no function")
        for place in places:
            file, _, function = place.partition(":")
            if not (ROOT / file).is_file() or not re.search(rf"\b{function}\b", (ROOT / file).read_text()):
                found.append(f"{section}: there is no {place}")
        named = re.findall(r"`([^`]*)`", tests)
        if not named:
            found.append(f"{section}: no test")
        found += [f"no test is called '{name}'" for name in named if name not in names]
    return found


class RaftMapTest(unittest.TestCase):
    def setUp(self):
        self.text = MAP.read_text()

    def assert_refused(self, old, new, words):
        self.assertIn(old, self.text)
        found = problems(self.text.replace(old, new, 1))
        self.assertTrue(any(words in x for x in found), found)

    def test_the_map_is_true(self):
        self.assertGreater(len(rows(self.text)), 25)
        self.assertEqual(problems(self.text), [])

    def test_what_does_not_exist_is_refused(self):
        self.assert_refused("raft/election.cpp:on_pre_vote", "raft/election.cpp:on_no_vote", "no raft/")
        self.assert_refused("raft/election.cpp:on_pre_vote", "raft/elections.cpp:on_pre_vote", "no raft/")
        self.assert_refused("`S-17 ", "`S-18 ", "no test is called 'S-18")
        self.assert_refused("`golden: vote_once`", "`golden: vote_never`", "no test is called")

    def test_a_row_without_functions_or_tests_is_refused(self):
        row = next(x for x in self.text.split("\n") if "`S-17 " in x)
        self.assert_refused(row, re.sub(r"`raft/[^`]*`", "", row), "no function")
        self.assert_refused(row, row.rsplit("|", 2)[0] + "| none |", "no test")


if __name__ == "__main__":
    unittest.main()
