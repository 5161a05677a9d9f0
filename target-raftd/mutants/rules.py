#!/usr/bin/env python3
"""Compares the first broken rule of each mutant with rules.tsv, and prints them as a table.

Each mutant runs its own plan, the shipped scenarios and then generated ones, in deterministic mode, until its events
break a rule.
"""
import argparse
import json
import re
import subprocess
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

MUTANTS = Path(__file__).resolve().parent


def tests_of(mutant: str, seeds: int) -> Iterator[list[str]]:
    plan = re.findall(r"^Plan: (\S+)", (MUTANTS / f"{mutant}.patch").read_text(), re.MULTILINE)[0]
    if plan.startswith("scenarios/"):
        yield ["scenario", Path(plan).name]
    elif plan != "general":
        yield ["run", str(MUTANTS.parents[1] / f"configs/mutants/{plan}.yaml"), "--seed=1", "--rate=100",
               "--time-limit=30"]
    for scenario in sorted((MUTANTS.parents[1] / "configs/scenarios").glob("*.yaml")):
        yield ["scenario", scenario.stem]
    for seed in range(1, seeds + 1):
        yield ["scenario", "random", f"--seed={seed}"]


def first_rule(ordeal: Path, store: Path, mutant: str, seeds: int) -> str:
    binary = (ordeal.parent / f"raftd-mutant-{mutant}").resolve(strict=True)
    for number, test in enumerate(tests_of(mutant, seeds)):
        results = store / mutant / str(number) / "results.json"
        if not results.parent.exists():
            subprocess.run([ordeal, *test, "--target=raftd-events", "--deterministic", "--compact",
                            f"--binary={binary}", f"--run-dir={results.parent}"],
                           capture_output=True, check=False)
        if results.exists() and (broken := json.loads(results.read_text())["broken_rule"]):
            return str(broken["rule"])
    return ""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("store", type=Path, help="directory for the runs; those that it already has are reused")
    parser.add_argument("--ordeal", type=Path, default=MUTANTS.parents[1] / "build/release/bin/ordeal")
    parser.add_argument("--seeds", type=int, default=10, help="most generated scenarios per mutant")
    options = parser.parse_args()
    totals: Counter[str] = Counter()
    print("| Mutant | First broken rule | Result |\n|---|---|---|")
    for line in (MUTANTS / "rules.tsv").read_text().splitlines()[1:]:
        mutant, *expected = line.split("\t")
        rule = first_rule(options.ordeal.resolve(), options.store, mutant, options.seeds)
        result = "right" if rule in expected else "another rule" if rule else "none"
        totals[result] += 1
        print(f"| `{mutant}` | {rule} | {result} |", flush=True)
    print("\n" + ", ".join(f"{result}: {count}" for result, count in totals.most_common()))


if __name__ == "__main__":
    main()
