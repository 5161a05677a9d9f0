"""Finds out which sources can be compiled together as one, since most of the time goes to headers that they share.

unity_groups.py ROOT FILE   FILE has a line for each program or library: its folder and its sources, "/x;a.cc;b.cc".
For each of them it prints the numbers of the groups of its sources: "3 3 0 1 3", with 0 for those that stay alone.

A name that a source declares for itself (in an anonymous namespace, by `using`, or static) must not have another
meaning in the same namespace in the rest of its group, headers included. Nor may the rest call a function of that
name from another namespace, since overloading might then choose another one in silence. Members and local variables
do no harm: they hide the name. Names are found where clang-format puts them, at the beginning of a line.
"""
import re
import sys
from functools import cache
from pathlib import Path
from typing import NamedTuple

MOST = 48  # in a group: more save little, and keep a processor waiting for the last one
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
    if MEMBER.match(line) or not re.match(r"(?!TEST|INSTANTIATE|static_assert|using |namespace)\w", line):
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
            found.add(Declaration(namespace, used[1], used[0], True))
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
        self.called = set(CALL.findall(source.read_text(encoding="utf-8")))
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
    """Fills groups greedily, beginning with the sources that clash with most others."""
    apart = [{at for at, other in enumerate(sources) if one.clashes(other) or other.clashes(one)} for one in sources]
    made: list[list[int]] = []
    for source in sorted(range(len(sources)), key=lambda one: -len(apart[one])):
        for group in made:
            if len(group) < MOST and not apart[source].intersection(group):
                group.append(source)
                break
        else:
            made.append([source])
    numbers = [0] * len(sources)
    for number, group in enumerate(made, start=1):
        for source in group:
            numbers[source] = number if len(group) > 1 else 0
    return numbers


if __name__ == "__main__":
    for target in Path(sys.argv[2]).read_text(encoding="utf-8").splitlines():
        directory, *files = target.split(";")
        print(*groups([Names(Path(sys.argv[1]), Path(directory, file)) for file in files]))
