#!/usr/bin/env python3
"""Published transactions, sets and banks, and what Elle and Jepsen say of them, against `ordeal check`.

collected_transactions.py ORDEAL FOLDER   FOLDER has cases.tsv and cases/; without it the test is skipped, aloud.

A row has a verdict for each of four promises: Elle's, and where nothing but the transactions is known, that of trying
every order of them (column `exact`), which counts more. What Elle leaves open may be decided, but not as invalid.
"""
import csv
import re
import subprocess
import sys
from pathlib import Path

SKIPPED = 77
PROMISES = ("read-committed", "snapshot-isolation", "serializable", "strict-serializable")
VERDICTS = {0: "valid", 1: "invalid", 2: "unknown"}


def flags_of(options: str) -> list[str]:
    """From "linearizable-keys wfr-keys", "accounts=0,1 total-amount=100", "transaction-order={4 1}"."""
    if order := re.fullmatch(r"transaction-order=\{(.*)\}", options):
        places = [pair.strip().replace(" ", "=") for pair in order[1].split(",")]
        return ["--transaction-order", *places]
    flags: list[str] = []
    for name, _, value in (option.partition("=") for option in options.split()):
        if name.endswith("-keys") or name in ("accounts", "total-amount") and value:
            flags += [f"--{name}", *value.split(",")] if value else [f"--{name}"]
    return flags


def judge(ordeal: str, history: Path, flags: list[str]) -> str:
    done = subprocess.run([ordeal, "check", str(history), *flags], capture_output=True, text=True, check=False)
    return VERDICTS.get(done.returncode, done.stderr.strip())


def expected(row: dict[str, str], promise: str) -> set[str]:
    if row[promise] == "unknown":
        return {"valid", "unknown"}
    exact = row["exact"].split(" ")[0].split(",")
    if row["options"] == "-" and len(exact) == len(PROMISES) and (word := exact[PROMISES.index(promise)]) != "?":
        return {word}
    return {row[promise]}


def published_by_awdit(row: dict[str, str]) -> dict[str, set[str]]:
    """From "AWDIT (...): read-committed valid, read-atomic and causal invalid"; sessions count there."""
    if not row["published"].startswith("AWDIT"):
        return {}
    levels = ("read-atomic", "causal")
    verdicts = {level: re.search(level + r".*?\b(valid|invalid)", row["published"]) for level in levels}
    return {f"strong-session-{level}": {found[1]} for level, found in verdicts.items() if found}


def main() -> int:
    ordeal, folder = sys.argv[1], Path(sys.argv[2])
    if not (folder / "cases.tsv").is_file():
        print(f"skipped: no {folder / 'cases.tsv'}")
        return SKIPPED
    wrong = 0
    with open(folder / "cases.tsv", encoding="utf-8", newline="") as table:
        for row in csv.DictReader(table, delimiter="\t"):
            of_transactions = row["workload"] in ("rw-register", "list-append")
            answers = {promise: expected(row, promise) for promise in (PROMISES if of_transactions else PROMISES[-1:])}
            for promise, answer in (answers | published_by_awdit(row)).items():
                flags = flags_of(row["options"]) + (["--consistency-model", promise] if of_transactions else [])
                verdict = judge(ordeal, folder / "cases" / row["file"], flags)
                if verdict not in answer:
                    wrong += 1
                    print(f"{row['file']} {' '.join(flags)}: {verdict}, not {' or '.join(answer)}")
    return 1 if wrong else 0


sys.exit(main())
