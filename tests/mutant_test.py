#!/usr/bin/env python3
"""Runs one test on a mutant and on raftd, in deterministic mode: mutant_test.py ORDEAL MUTANT CHECK,... ARGUMENT...

raftd must pass, and the mutant must fail each CHECK. A failure of another check is not enough, since it would hide
that CHECK has become weaker. A legal variant, whose name starts with "equiv-", must pass each CHECK instead.
"""
import json
import subprocess
import sys
import tempfile
from pathlib import Path

from tutorial_test import require_sandbox


def run(ordeal: Path, binary: str, arguments: list[str], expected_code: int) -> dict[str, str]:
    """Returns the verdict of each check."""
    command = [str(ordeal), *arguments, "--deterministic", f"--binary={ordeal.parent / binary}"]
    print("$", *command, flush=True)
    with tempfile.TemporaryDirectory() as directory:
        code = subprocess.run([*command, "--run-dir=run"], cwd=directory).returncode
        if code != expected_code:
            sys.exit(f"{binary}: expected exit code {expected_code}, got {code}")
        results = json.loads(Path(directory, "run/results.json").read_text())
    return {finding["check"]: finding["verdict"] for finding in results["findings"]}


def main(ordeal: Path, mutant: str, checks: list[str], arguments: list[str]) -> None:
    require_sandbox(ordeal)
    run(ordeal, "raftd", arguments, 0)
    code, expected = (0, ["valid"]) if mutant.startswith("equiv-") else (1, ["invalid", "unavailable"])
    verdicts = run(ordeal, f"raftd-mutant-{mutant}", arguments, code)
    if missed := [check for check in checks if verdicts.get(check) not in expected]:
        sys.exit(f"{', '.join(missed)} misjudged the mutant {mutant}: {verdicts}")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), sys.argv[2], sys.argv[3].split(","), sys.argv[4:])
