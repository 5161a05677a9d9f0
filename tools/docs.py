#!/usr/bin/env python3
"""Keeps the manual consistent with itself and with the program.

docs.py links            checks the file and heading of every link, and that mkdocs.yml lists every page
docs.py tables ORDEAL    checks that the generated blocks match what the program prints, and describe every key
docs.py write ORDEAL     regenerates these blocks

A generated block is enclosed in <!-- begin: ordeal list faults --markdown --> and <!-- end -->.
The block <!-- begin: ordeal help --> holds the help of every command, without what the manual says elsewhere.
The block <!-- begin: ordeal schema target tls --> holds a table of keys; key_tables.py explains its paths.
"""

import json
import re
import subprocess
import sys
from collections.abc import Callable
from functools import cache, partial
from pathlib import Path

import key_tables

ROOT = Path(__file__).resolve().parent.parent
MANUAL = ROOT / "docs"
BLOCK = re.compile(r"^(<!-- begin: ordeal (help|(?:list|schema) [a-z0-9 ./-]+) -->\n).*?(<!-- end -->)", re.S | re.M)
FENCE = re.compile(r"^```.*?^```", re.DOTALL | re.MULTILINE)
LINK = re.compile(r"\]\(([^)\s]+)\)")
FLAG = re.compile(r"^  (?:-\w,)?(--[a-z-]+).*\n(?:   .*\n)*", re.MULTILINE)  # with its continuation lines
GENERAL_EXIT_CODES = ("Usage error", "Harness failure", "Valid", "(The|Every) run is valid",
                      "Invalid or unavailable", "(The|A) run is invalid or unavailable",
                      ".*unknown or not-exercised.?")
HELP_BOILERPLATE = re.compile("|".join([
    r"^  -h,--help .*\n",
    r"^(Positionals|Options):\n",
    r"^Example: .*\n( .*\n)*",  # the guides have examples
    r"^(Removes|Injects|A deterministic|A bundle|Repeats|Verifies) .*\n(\w.*\n)*",  # and they explain these commands
    r"^Models and their operations.*\n( .*\n)*",  # reference/models.md lists them
    r"\s+\(default:\s+store\)\s+\(environment:\s+ORDEAL_STORE\)",  # in the table of environment variables
    rf"^  \d+ +({'|'.join(GENERAL_EXIT_CODES)})\n",
]), re.MULTILINE)


def documents() -> list[Path]:
    """All Markdown files of the repository, except those in build and run directories."""
    return [file for file in sorted(ROOT.rglob("*.md")) if file.relative_to(ROOT).parts[0] not in ("build", "store")]


def anchors(file: Path) -> set[str]:
    """The anchors of a document's headings. GitHub and mkdocs disagree on repeated hyphens, so those do not count."""
    headings = re.findall(r"^#+ +(.+)$", FENCE.sub("", file.read_text()), re.MULTILINE)
    names = (re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings)
    return {name for name in names if "--" not in name}


def broken_links(file: Path) -> list[str]:
    findings = []
    if MANUAL in file.parents and f" {file.relative_to(MANUAL)}\n" not in (ROOT / "mkdocs.yml").read_text():
        findings.append("the page is missing from `nav` in mkdocs.yml")
    for link in LINK.findall(FENCE.sub("", file.read_text())):
        path, _, anchor = link.partition("#")
        to = file.parent / path if path else file
        if "://" in link:
            continue
        if not to.exists():
            findings.append(f"{link}: no such file")
        elif anchor and anchor not in anchors(to):
            findings.append(f"{link}: no such heading")
    return [f"{file.relative_to(ROOT)}: {finding}" for finding in findings]


@cache
def output_of(ordeal: str, *arguments: str) -> str:
    return subprocess.run(["ordeal", *arguments], executable=ordeal, check=True, capture_output=True, text=True).stdout


def help_texts(ordeal: str, *command: str) -> dict[str, str]:
    """The help of each command, such as `run` or `plan check`, that has no subcommands."""
    text = output_of(ordeal, *command, "--help")
    names = re.findall(r"(?m)^  ([a-z]+)  ", text) if "SUBCOMMAND" in text else []
    if not names:
        return {" ".join(command): HELP_BOILERPLATE.sub("", text).replace("Exit codes:", "Specific exit codes:")}
    return {inner: usage for name in names for inner, usage in help_texts(ordeal, *command, name).items()}


def text_block(text: str) -> str:
    """A fenced block without repeated blank lines, and without the headings that have lost all their entries."""
    text = re.sub(r"(?m)^[A-Z][\w -]*:\n(?! )", "", text)
    return "```text\n" + re.sub(r"\n{3,}", "\n\n", text).strip() + "\n```\n\n"


def help_sections(ordeal: str) -> str:
    """A section for each command, and then one for the flags that have the same text in several commands."""
    texts = help_texts(ordeal)
    commands_of: dict[str, list[str]] = {}
    for command, text in texts.items():
        for flag in FLAG.finditer(text):
            commands_of.setdefault(flag[0], []).append(command)
    sections = ""
    for command, text in texts.items():
        shared = [flag for flag in FLAG.finditer(text) if len(commands_of[flag[0]]) > 1]
        for flag in shared:
            text = text.replace(flag[0], "")
        sections += f"## ordeal {command}\n\n{text_block(text)}"
        if shared:
            sections += f"[Shared flags](#shared-flags): {', '.join(f'`{flag[1]}`' for flag in shared)}\n\n"
    groups: dict[str, str] = {}
    for entry, commands in commands_of.items():
        if len(commands) > 1:
            heading = ", ".join(commands)
            groups[heading] = groups.get(heading, f"{heading}:\n") + entry
    return sections + "## Shared flags\n\n" + text_block("\n".join(groups.values()))


def grouped_lists(table: str, as_item: Callable[[str, str], str]) -> dict[str, list[str]]:
    """The rows of a table with three columns, by their first cell. An empty cell continues the group above it."""
    groups: dict[str, list[str]] = {}
    group = ""
    for row in table.splitlines()[2:]:
        first, second, third = (cell.strip() for cell in row.strip("|").split(" | ", 2))
        group = first or group
        groups.setdefault(group, []).append(as_item(second, third))
    return groups


def fault_lists(table: str) -> str:
    """One list for each group. Groups with equal entries share theirs."""
    titles: dict[str, list[str]] = {}
    for title, items in grouped_lists(table, lambda name, text: f"- {name}: {text}\n").items():
        titles.setdefault("".join(items).replace(" (default: none)", ""), []).append(title)
    return "".join(f"**{', '.join(names)}**\n\n{items}\n" for items, names in titles.items())


def workload_lists(table: str) -> str:
    """The workloads, and then each option once, under the names of all workloads that have it."""
    groups = grouped_lists(table, lambda name, text: f"- {name}: {text}\n")
    owners: dict[str, list[str]] = {}
    for title, items in list(groups.items())[1:]:
        for item in items:
            owners.setdefault(item, []).append(title.removeprefix("options of "))
    lists: dict[str, str] = {}
    for item, names in sorted(owners.items(), key=lambda entry: -len(entry[1])):
        title = "all workloads" if len(names) == len(groups) - 1 else ", ".join(names)
        lists[title] = lists.get(title, "") + item
    return "".join(groups[""]) + "".join(f"\n**Options of {title}**\n\n{items}" for title, items in lists.items())


def without_faults(faults: str, steps: str) -> str:
    """Replaces the rows that the list of faults repeats."""
    is_fault = {row: row.split(" | ")[-1] in faults for row in steps.splitlines()}
    names = ", ".join(row.split()[1] for row in is_fault if is_fault[row] and "`" in row)
    others = [row for row in is_fault if not (is_fault[row] and "`" in row)]
    return "\n".join([*others, f"| {names} | map | Inject this [fault](#faults) |"])


def scenario_list(table: str) -> str:
    return "".join(f"- {name}: {text}\n" for name, text in re.findall(r"(?m)^\| (`\S+`) \| (.*) \|$", table))


def regenerated(text: str, ordeal: str) -> str:
    def fill(block: re.Match[str]) -> str:
        command, *arguments = block[2].split()
        if command == "schema":
            content = key_tables.table(json.loads(output_of(ordeal, command, arguments[0])), arguments[1:])
        else:
            content = help_sections(ordeal) if command == "help" else output_of(ordeal, command, *arguments)
        layouts: dict[str, Callable[[str], str]] = {
            "list faults --markdown": fault_lists,
            "list workloads --markdown": workload_lists,
            "list scenarios --markdown": scenario_list,
            "schema scenario steps": partial(without_faults, output_of(ordeal, "list", "faults", "--markdown")),
        }
        content = layouts[block[2]](content) if block[2] in layouts else content
        return f"{block[1]}\n{content.strip()}\n\n{block[3]}"  # mkdocs needs blank lines around a table

    return BLOCK.sub(fill, text)


def stale_blocks(file: Path, ordeal: str, write: bool) -> list[str]:
    text = file.read_text()
    current = regenerated(text, ordeal)
    if current == text:
        return []
    if write:
        file.write_text(current)
        return []
    return [f"{file.relative_to(ROOT)}: a generated block is stale; run: tools/docs.py write {ordeal}"]


def undocumented_keys(ordeal: str) -> list[str]:
    manual = "".join(file.read_text() for file in MANUAL.glob("*/*.md"))
    return [f"docs/reference: no table has the {kind} key {key}; add a block for its section"
            for kind in sorted(set(re.findall(r"begin: ordeal schema (\S+)", manual)))
            for key in sorted(key_tables.undocumented(json.loads(output_of(ordeal, "schema", kind)), manual))]


def main(arguments: list[str]) -> int:
    findings: list[str] = []
    for file in documents():
        if arguments == ["links"]:
            findings += broken_links(file)
        elif len(arguments) == 2 and arguments[0] in ("tables", "write"):
            findings += stale_blocks(file, arguments[1], arguments[0] == "write")
        else:
            print(__doc__, file=sys.stderr)
            return 2
    if arguments[0] != "links":
        findings += undocumented_keys(arguments[1])
    print("\n".join(findings), file=sys.stderr, end="\n" if findings else "")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
