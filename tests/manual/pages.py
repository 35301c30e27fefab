"""Reads the code blocks of the manual, and the comments that tell the tests what to do with each."""
import re
import textwrap
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SWITCHES = ("repeat", "numbers vary", "may fail", "background")
SETTINGS = ("not run:", "file ", "expect ")

PART = re.compile(r"""^(?P<indent>[ ]*)(?:```(?P<language>\w*)[^\n]*\n(?P<code>.*?)^(?P=indent)```[ ]*$
                                       |<!--[ ]test:[ ](?P<directive>.*?)\s*-->)""", re.M | re.S | re.X)


@dataclass
class Block:
    """A fenced block, or hidden commands (`<!-- test: run … -->`), whose language is `hidden`."""
    place: str
    language: str
    text: str
    directives: dict = field(default_factory=dict)

    @property
    def is_run(self):
        return self.language in ("sh", "console", "hidden") and not {"not run", "file"} & set(self.directives)


def all_pages():
    return [ROOT / "README.md", ROOT / "CONTRIBUTING.md", ROOT / "CHANGELOG.md", *sorted(ROOT.glob("docs/**/*.md"))]


def read_directives(place, text):
    for name in SETTINGS:
        if text.startswith(name) and text[len(name):].strip():
            return {name[:-1]: text[len(name):].strip()}
    names = text.split(", ")
    if not set(names) <= set(SWITCHES):
        raise ValueError(f"{place}: unknown directive '{text}'")
    return dict.fromkeys(names, True)


def blocks(page):
    text = (ROOT / page).read_text(encoding="utf-8")
    found, directives = [], {}
    for part in PART.finditer(text):
        place = "{}:{}".format(Path(page).name, text.count("\n", 0, part.start()) + 1)
        if part["directive"] is None:
            code = re.sub(rf"(?m)^{part['indent']}", "", part["code"])
            found.append(Block(place, part["language"], code, directives))
            directives = {}
        elif re.match(r"run\s", part["directive"]):
            found.append(Block(place, "hidden", textwrap.dedent(part["directive"][4:]) + "\n"))
        else:
            directives |= read_directives(place, part["directive"])
    return found


def prose(page):
    """The page without its code blocks and directives."""
    return PART.sub("", (ROOT / page).read_text(encoding="utf-8"))


def transcript(block):
    """The commands of a `console` block, each with the output that is shown for it."""
    return re.findall(r"(?m)^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)", block.text)


def matches(shown, output, numbers_vary=False):
    """Whether `output` is what the page shows. White space doesn't count, and `…` stands for any text."""
    pattern = ".*?".join(re.escape("".join(part.split())) for part in shown.split("…"))
    if numbers_vary:
        pattern = re.sub(r"\d+", r"\\d+", pattern)
    return re.fullmatch(pattern, "".join(output.split()), re.S) is not None


if __name__ == "__main__":  # For the build: the pages that have commands to run.
    print(";".join(str(x.relative_to(ROOT)) for x in all_pages() if any(block.is_run for block in blocks(x))), end="")
