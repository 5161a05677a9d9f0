#!/usr/bin/env python3
"""Prints what test.sh skipped and why. The failed tests follow, because CI may show only the end of a log.

summarize_tests.py RESULTS [STEP...]   RESULTS: a directory with ctest's JUnit files, if any test ran. STEP: "what: why".

A GoogleTest case gives its reason with GTEST_SKIP; a script prints "skipped: REASON" and exits with 77.
"""
import re
import sys
from collections import defaultdict
from pathlib import Path
from xml.etree import ElementTree

REASON = re.compile(r"(?:: Skipped\n|^skipped: )(?!\[  SKIPPED \])(.+)", re.MULTILINE)
FAILURE = re.compile(r": Failure$|^(FAIL|ERROR): ")  # of GoogleTest and unittest
EXCERPT_LINES = 15


def cases_in(files: list[Path]) -> list[ElementTree.Element]:
    return [case for file in files for case in ElementTree.parse(file).iter("testcase")]


def skipped_tests(files: list[Path]) -> dict[str, list[str]]:
    """The names of the tests that did not run, by the first line of their reason."""
    tests = defaultdict(list)
    for case in cases_in(files):
        if case.get("status") not in ("notrun", "disabled"):
            continue
        said = REASON.search(case.findtext("system-out", ""))
        reason = said[1] if said else "disabled" if case.get("status") == "disabled" else "no reason was given"
        tests[" ".join(reason.split())].append(case.get("name", ""))
    return tests


def print_failures(files: list[Path]) -> None:
    failed = [case for case in cases_in(files) if case.get("status") == "fail"]
    for case in failed:
        lines = case.findtext("system-out", "").splitlines()
        start = next((number for number, line in enumerate(lines) if FAILURE.search(line)), -EXCERPT_LINES)
        print(f"\nFrom the output of {case.get('name')}:", *lines[start:][:EXCERPT_LINES], sep="\n  ")
    if failed:
        print("\nFailed:", *(case.get("name") for case in failed), sep="\n  ")


def main(results: Path, steps: list[str]) -> None:
    lines = [f"  {step}" for step in steps]
    if files := sorted(results.glob("*.xml")):
        for reason, names in sorted(skipped_tests(files).items()):
            lines.append(f"  {len(names)} {'test' if len(names) == 1 else 'tests'}: {reason}")
            lines += [f"      {name}" for name in names]
    else:
        lines.append("  all tests: test.sh ended before ctest had results")
    print("\nSkipped:" if lines else "\nNothing was skipped.", *lines, sep="\n")
    print_failures(files)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
