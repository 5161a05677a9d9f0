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
NO_EDGE = "Elle finds no dependency at all and says unknown; nothing breaks the promise, so it is valid"
# Every history of which some verdict is not Elle's, and why.
UNLIKE_ELLE = {
    "rw-read-doesn-t-return-what-was-just-been-written.edn": NO_EDGE,
    "rw-internal.edn": NO_EDGE,
    "rw-lost-update.edn": NO_EDGE,
    "long-fork-two-writes.edn": "Jepsen's long-fork gives up on a key that is written twice; here it is judged",
    "issue-cli-47.edn": "after two writes have returned, one read shows each: whichever came first, a read is stale",
    "awdit-causal-long-fork.edn": "a long fork in every order of the writes, of which Elle infers none",
    "awdit-read-atomic-generated-l4e10sqrt.edn": "not even causal, as AWDIT says; Elle infers no order of the writes",
}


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
    unlike_elle: set[str] = set()
    with open(folder / "cases.tsv", encoding="utf-8", newline="") as table:
        for row in csv.DictReader(table, delimiter="\t"):
            of_transactions = row["workload"] in ("rw-register", "list-append")
            answers = {promise: expected(row, promise) for promise in (PROMISES if of_transactions else PROMISES[-1:])}
            for promise, answer in (answers | published_by_awdit(row)).items():
                flags = flags_of(row["options"]) + (["--consistency-model", promise] if of_transactions else [])
                verdict = judge(ordeal, folder / "cases" / row["file"], flags)
                if verdict != row.get(promise, verdict):
                    unlike_elle.add(row["file"])
                if verdict not in answer:
                    wrong += 1
                    print(f"{row['file']} {' '.join(flags)}: {verdict}, not {' or '.join(answer)}")
    for name in sorted(unlike_elle ^ UNLIKE_ELLE.keys()):
        wrong += 1
        print(f"{name}: " + ("now agrees with Elle" if name in UNLIKE_ELLE else "disagrees with Elle; explain why"))
    return 1 if wrong else 0


sys.exit(main())
