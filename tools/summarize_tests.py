#!/usr/bin/env python3
"""Ends the output of test.sh: what was skipped and why, the failed tests, and "N passed, N failed, N skipped".

summarize_tests.py RESULTS   RESULTS is a directory with ctest's JUnit files. Exits with 1 if a test failed or none ran.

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


def outcome(case: ElementTree.Element) -> str:
    if case.get("status") == "run":
        return "passed"
    # ctest also marks a test as skipped if its program is missing.
    chose_to_skip = any(mark.get("message", "").startswith("SKIP_") for mark in case.iter("skipped"))
    return "skipped" if chose_to_skip or case.get("status") == "disabled" else "failed"


def print_skipped(skipped: list[ElementTree.Element]) -> None:
    by_reason = defaultdict(list)
    for case in skipped:
        given = REASON.search(case.findtext("system-out", ""))
        reason = given[1] if given else "disabled" if case.get("status") == "disabled" else "no reason was given"
        by_reason[" ".join(reason.split())].append(case.get("name", ""))
    if skipped:
        print("\nSkipped:")
    for reason, names in sorted(by_reason.items()):
        print(f"  {len(names)} {'test' if len(names) == 1 else 'tests'}: {reason}", *names, sep="\n      ")


def print_failures(failed: list[ElementTree.Element]) -> None:
    for case in failed:
        lines = case.findtext("system-out", "").splitlines()
        start = next((number for number, line in enumerate(lines) if FAILURE.search(line)), -EXCERPT_LINES)
        print(f"\nFrom the output of {case.get('name')}:", *lines[start:][:EXCERPT_LINES], sep="\n  ")
    if failed:
        print("\nFailed:", *(case.get("name") for case in failed), sep="\n  ")


def main(results: Path) -> int:
    cases: dict[str, list[ElementTree.Element]] = {"passed": [], "failed": [], "skipped": []}
    for file in sorted(results.glob("*.xml")):
        for case in ElementTree.parse(file).iter("testcase"):
            cases[outcome(case)].append(case)
    print_skipped(cases["skipped"])
    print_failures(cases["failed"])
    print("\n" + ", ".join(f"{len(found)} {name}" for name, found in cases.items()))
    return 1 if cases["failed"] or not any(cases.values()) else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
