"""Finds out which sources can be compiled together as one, since most of the time goes to headers that they share.

unity_groups.py ROOT FILE   FILE has a line for each program or library: its folder and its sources, "/x;a.cc;b.cc".
For each of them it prints the numbers of the groups of its sources: "3 3 0 1 3", with 0 for those that stay alone.

A name that a source declares for itself (in an anonymous namespace, by `using`, or static) must not have another
meaning in the same namespace in the rest of its group, headers included. Nor may the rest call a function of that
name from another namespace, since overloading might then choose another one in silence. Members and local variables
do no harm: they hide the name. Names are found where clang-format puts them, at the beginning of a line.
"""
import math
import re
import sys
from functools import cache
from pathlib import Path
from typing import NamedTuple

# Each group instantiates the same templates again, so larger groups cost less CPU time. Memory sets the limit.
GROUP_LINES = 13500
TEST_WEIGHT = 2  # GoogleTest's macros expand to much code
CALL = re.compile(r"(?<![\w:.>])([A-Za-z_]\w*)\(")  # neither checker::judge() nor x.judge()
NAMESPACE = re.compile(r"namespace ([\w:]+) \{")
RAW_STRING = re.compile(r'R"(\w*)\(.*?\)\1"', re.DOTALL)
INCLUDE = re.compile(r'^#include "(.*)"', re.MULTILINE)
USING = re.compile(r"using (?:[\w:]+::)?(\w+)(?: = .*)?;")
FURTHER = re.compile(r", (\w+) = ")  # b in "constexpr int a = 1, b = 2;"
MEMBER = re.compile(r"[^(=]*\w::~?\w+\(")  # the definition of a member, which declares no new name
DECLARATIONS = (re.compile(r"(?:template <.*> )?(?:struct|class|enum class|enum) (?:alignas\(\w+\) )?(\w+)"),
                re.compile(r"[^(=]*?\b(\w+) = "),
                re.compile(r"[^(=]*?\b(\w+)\("),
                re.compile(r".*?\b(\w+)(?:\[[^\]]*\])? ?(?:=|\{|;)"))


def declared(line: str) -> str:
    """The name that a line declares; empty: none."""
    line = re.sub(r"^(\[\[.*?\]\]|__attribute__\(\(.*?\)\)+) ", "", line)
    if MEMBER.match(line) or not re.match(r"(?!TEST|INSTANTIATE|static_assert|using |namespace|struct \w+;)\w", line):
        return ""
    return next((found[1] for form in DECLARATIONS if (found := form.match(line))), "")


class Declaration(NamedTuple):
    namespace: str
    name: str
    using: str  # "using checker::Event;", which several files may say; empty for all else
    private: bool


@cache
def declarations_in(file: Path) -> set[Declaration]:
    found = set()
    namespace, anonymous = "", False
    for line in RAW_STRING.sub("", file.read_text(encoding="utf-8")).splitlines():
        if opened := NAMESPACE.match(line):
            namespace = opened[1] if opened[1].startswith(("ordeal", "raftd")) else namespace
        elif line.startswith(("namespace {", "}  // namespace")):
            anonymous = line == "namespace {"
        elif used := USING.match(line):
            found.add(Declaration(namespace, used[1], used[0].replace(" ::", " "), True))
        elif name := declared(line):
            names = [name, *(FURTHER.findall(line) if line.startswith("constexpr") else [])]
            found |= {Declaration(namespace, one, "", anonymous or line.startswith("static ")) for one in names}
    return found


@cache
def with_headers(root: Path, file: Path) -> set[Path]:
    headers = (root / name for name in INCLUDE.findall(file.read_text(encoding="utf-8")))
    return {file}.union(*(with_headers(root, header) for header in headers if header.is_file()))


class Names:
    """The names in one source."""

    def __init__(self, root: Path, source: Path) -> None:
        self.private = [one for one in declarations_in(source) if one.private]
        text = source.read_text(encoding="utf-8")
        self.size = text.count("\n") * (TEST_WEIGHT if source.stem.endswith("_test") else 1)
        self.called = set(CALL.findall(text))
        self.seen: dict[str, list[Declaration]] = {}
        for file in with_headers(root, source):
            for one in declarations_in(file):
                self.seen.setdefault(one.name, []).append(one)

    def clashes(self, other: "Names") -> set[str]:
        """The private names of this source that would disturb the other one."""
        return {mine.name for mine in self.private for theirs in other.seen.get(mine.name, [])
                if (not mine.using or mine.using != theirs.using)
                and (mine.namespace.startswith(theirs.namespace) or not mine.using and mine.name in other.called)}


def groups(sources: list[Names]) -> list[int]:
    """Cuts the list into groups of equal size, because neighbors use the same headers and templates.

    A source that clashes with its group joins the nearest other group, or else a new one. For example, if only a and b
    clash, then a b c d e f becomes {a, c} and {b, d, e, f}.
    """
    total = sum(source.size for source in sources)
    count = math.ceil(total / GROUP_LINES)
    made: list[list[Names]] = [[] for _ in range(count)]
    chosen, position = [], 0
    for source in sources:
        home = position * count // total
        position += source.size
        fitting = (number for number in sorted(range(len(made)), key=lambda one: (one >= count, abs(one - home)))
                   if not any(source.clashes(other) or other.clashes(source) for other in made[number]))
        chosen.append(next(fitting, len(made)))
        if chosen[-1] == len(made):
            made.append([])
        made[chosen[-1]].append(source)
    return [number + 1 if len(made[number]) > 1 else 0 for number in chosen]


if __name__ == "__main__":
    for target in Path(sys.argv[2]).read_text(encoding="utf-8").splitlines():
        directory, *files = target.split(";")
        print(*groups([Names(Path(sys.argv[1]), Path(directory, file)) for file in files]))
