#!/usr/bin/env python3
"""Measures how well campaigns tell bugs apart, and how well their reports point at the cause.

    diagnosis.py record HALF [NAME=TARGET ...]   runs a short campaign on each mutant and release of that half
    diagnosis.py score HALF                      pools the mutants in pairs and triples, and prints the figures

HALF is `tuning` or `held-out`, as listed in tools/real_bugs.toml. NAME=TARGET adds a system that the user has built,
such as nuraft=./target.yaml. Scoring groups the recorded failures again, so a change of the grouping needs no new runs.
"""
import argparse
import collections
import itertools
import json
import re
import shutil
import sqlite3
import statistics
import subprocess
import tempfile
import tomllib
from pathlib import Path
from typing import Any

from real_bugs import ROOT, Bug, build

CATALOGUE = tomllib.loads((ROOT / "tools/real_bugs.toml").read_text())
CAUSES = {row[0]: row[1:] for line in (ROOT / "target-raftd/mutants/causes.tsv").read_text().splitlines()
          for row in [line.split("\t")]}
RUNS_PER_STORE = 10**10  # above every run number
Entry = collections.Counter[str]  # its runs, by their true bug


def record(options: argparse.Namespace) -> None:
    half = CATALOGUE["diagnosis"][options.half]
    subjects = {name: [f"--binary={options.ordeal.parent}/raftd-mutant-{name}", f"--budget={options.budget}"]
                for name in half["mutants"]}
    for name in half["releases"]:
        system, release = name.split("-", 1)
        flags = build(CATALOGUE["systems"][system], release, ROOT / "build/real-bugs" / name, str(options.ordeal))
        subjects[name] = [*flags, f"--budget={options.real_budget}", "--explain=no"]
    for name, target in (system.split("=", 1) for system in options.systems):
        subjects[name] = [f"--target={target}", f"--budget={options.real_budget}", "--explain=no"]
    campaign = options.stores / "campaign.yaml"
    options.stores.mkdir(parents=True, exist_ok=True)
    campaign.write_text("{name: general, deterministic: auto, plans: [{campaign: general}], keep: {failures: 1000}}")
    for seed, (name, flags) in enumerate(subjects.items(), half["seed"]):
        if not (options.stores / name).exists():
            subprocess.run([options.ordeal, "campaign", campaign, *flags, f"--seed={seed}",
                            f"--store={options.stores / name}"], stderr=subprocess.DEVNULL, check=False)


def failed_runs(store: Path) -> dict[int, tuple[Path, dict[str, Any]]]:
    with sqlite3.connect(store / "campaigns.sqlite") as index:
        rows = index.execute("SELECT number, folder FROM run WHERE outcome = 1 AND kept > 0").fetchall()
    return {number: (store / folder, json.loads((store / folder / "results.json").read_text()))
            for number, folder in rows}


def group(ordeal: Path, stores: tuple[Path, ...]) -> list[list[int]]:
    """Groups the failures as those of one campaign. Adds RUNS_PER_STORE to the numbers of each further store."""
    with tempfile.TemporaryDirectory() as scratch:
        pool = Path(scratch) / "pool"
        pool.mkdir()
        with sqlite3.connect(shutil.copy(stores[0] / "campaigns.sqlite", pool), isolation_level=None) as index:
            directory = pool / index.execute("SELECT folder FROM campaign").fetchone()[0]
            directory.mkdir(parents=True)
            names = [row[1] for row in index.execute("PRAGMA table_info(run)") if row[1] not in ("id", "number")]
            for position, store in enumerate(stores):
                for file in store.glob("campaigns/general/*/*.passed"):
                    shutil.copy(file, directory / f"{file.name.split('.')[0]}.{position}.passed")
                if position > 0:
                    index.execute(f"ATTACH ? AS store{position}", [str(store / "campaigns.sqlite")])
                    index.execute(f"INSERT INTO run (number, {','.join(names)}) SELECT number + ?, {','.join(names)} "
                                  f"FROM store{position}.run WHERE outcome = 1", [position * RUNS_PER_STORE])
            index.execute("UPDATE run SET kept = 0")
        merged = subprocess.run([ordeal, "campaign", "merge", pool, f"--store={scratch}/merged", "--json"],
                                capture_output=True, check=False)
    return [[run["number"] for run in bug["runs"]] for bug in json.loads(merged.stdout)["bugs"]]


def print_grouping(subject: str, pools: list[list[Entry]]) -> None:
    spread = []
    for entries in pools:
        runs = sum(entries, Entry())
        spread += [sum(bug in entry for entry in entries) for bug in runs if runs[bug] >= 3]
    entries = [entry for entries in pools for entry in entries if entry]
    if spread:
        print(f"{subject}: entries for one bug: median {statistics.median(spread):g}; "
              f"at most 2 for {sum(count <= 2 for count in spread)} of {len(spread)}")
    print(f"{subject}: entries that mix bugs: {sum(len(entry) > 1 for entry in entries)} of {len(entries)}")


def score_mutants(ordeal: Path, stores: list[Path]) -> None:
    guesses: collections.Counter[bool] = collections.Counter()
    for store in stores:
        for _, results in failed_runs(store).values():
            names = [line.split(". ")[0].removeprefix("Guess: ") for line in results["suspects"] if "Guess: " in line]
            guesses.update(name in CAUSES[store.name] for name in names[:1])
    stores = [store for store in stores if len(failed_runs(store)) >= 3]
    for store in stores:
        print(f"{store.name}: runs by entry: {[len(entry) for entry in group(ordeal, (store,))]}")
    for subject, size in ("pairs", 2), ("triples", 3):
        print_grouping(subject, [[Entry(pool[number // RUNS_PER_STORE].name for number in entry)
                                  for entry in group(ordeal, pool)] for pool in itertools.combinations(stores, size)])
    print(f"first guesses that are wrong: {guesses[False]} of {guesses.total()}")


def score_systems(ordeal: Path, stores: list[Path]) -> None:
    """A run counts if exactly one signature of its system matches, of any release."""
    pools, lines = [], collections.Counter[bool]()
    for store in stores:
        bugs = [Bug(name, **keys) for name, keys in (CATALOGUE["bugs"] | CATALOGUE["further-bugs"]).items()
                if name.split("-")[0] == store.name.split("-")[0]]
        labels, runs = {}, failed_runs(store)
        for number, (run, results) in runs.items():
            matching = [bug for bug in bugs if bug.is_shown_by(run, results["failures"])]
            if len(matching) == 1:
                labels[number] = matching[0].name
                shown = "\n".join(trait["example"] for trait in results["failures"][0]["unusual"][:5])
                lines.update([bool(re.search(matching[0].decisive, shown))] if matching[0].decisive else [])
        pools.append([Entry(labels[run] for run in entry if run in labels) for entry in group(ordeal, (store,))])
        print(f"{store.name}: {len(labels)} of {len(runs)} failed runs have a label: {[dict(e) for e in pools[-1]]}")
    print_grouping("real systems", pools)
    print(f"failures whose decisive line is among the first five: {lines[True]} of {lines.total()}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("action", choices=["record", "score"])
    parser.add_argument("half", choices=list(CATALOGUE["diagnosis"]))
    parser.add_argument("systems", nargs="*", metavar="NAME=TARGET")
    parser.add_argument("--budget", default="90s", help="for each mutant (default: %(default)s)")
    parser.add_argument("--real-budget", default="5m", help="for each real system (default: %(default)s)")
    parser.add_argument("--ordeal", type=Path, default=ROOT / "build/release/bin/ordeal")
    parser.add_argument("--directory", type=Path, default=ROOT / "build/diagnosis", help="for the stores")
    options = parser.parse_args()
    options.stores = options.directory.resolve() / options.half
    if options.action == "record":
        return record(options)
    stores = sorted(index.parent for index in options.stores.glob("*/campaigns.sqlite"))
    if not stores:
        parser.error(f"{options.stores} has no store; run `record {options.half}` first")
    score_mutants(options.ordeal, [store for store in stores if store.name in CAUSES])
    score_systems(options.ordeal, [store for store in stores if store.name not in CAUSES])


if __name__ == "__main__":
    main()
