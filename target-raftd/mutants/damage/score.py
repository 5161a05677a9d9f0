#!/usr/bin/env python3
"""Measures how often a generated test fails after one server has damaged its own state (damage.patch).

A case is EVENT-DAMAGE, such as restart-lose. The target has no state hash, like most real systems. A run counts only if
the damage happened. Exits with 1 if a run fails without damage, or if too few runs with a damaged member fail: ordeal
sends no request to a server that has been removed.
"""
import argparse
import itertools
import json
import os
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

EVENTS = ["restart", "install", "members", "election"]
DAMAGES = ["lose", "alter", "resurrect", "wipe"]
CASES = ["-".join(pair) for pair in itertools.product(EVENTS, DAMAGES)]
STATUS = {"path": "/status", **{field: field for field in ["role", "term", "commit_index", "applied_index"]}}
WITHOUT_LOCAL_READS = {"client": "http", "http": {
    "read": {"url": "/kv/${key}", "value": "/value", "responses": [{"is": "absent", "status": 404}]},
    "write": {"method": "PUT", "url": "/kv/${key}", "body": '{"value":"${value}"}'},
    "delete": {"method": "DELETE", "url": "/kv/${key}"}}}


@dataclass
class Run:
    case: str
    test: str
    code: int
    damage: str  # the line that the server logged; empty: there was none
    was_removed: bool  # the server knew, when it did the damage, that it was no member


def simulate(options: argparse.Namespace, case: str, generator: str, seed: int) -> Run:
    target: dict[str, Any] = {"extends": "raftd", "environment": {"RAFTD_DAMAGE": case}, "status": STATUS}
    if options.no_local_reads:
        target |= WITHOUT_LOCAL_READS
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "target.yaml").write_text(json.dumps(target))
        command = [options.bin / "ordeal", "run", generator, f"--seed={seed}", "--deterministic", "--run-dir=run",
                   "--target=./target.yaml", f"--binary={options.bin / 'raftd-damage'}"]
        result = subprocess.run(command, cwd=directory, capture_output=True, text=True)
        if result.returncode > 2:
            sys.exit(result.stderr)
        log = "".join(file.read_text(errors="replace") for file in Path(directory).glob("run/nodes/*/stderr.log"))
    before, damage, after = log.partition("damaged on request")
    return Run(case, f"{generator} --seed {seed}", result.returncode, damage + after.partition("\n")[0],
               bool(damage) and "this server was removed" in before.rpartition("configuration of entry")[2])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", default=CASES)
    parser.add_argument("--bin", type=lambda text: Path(text).resolve(), default="build/release/bin")
    parser.add_argument("--generators", nargs="+", default=["storage", "storm", "random", "theme", "operations"])
    parser.add_argument("--seeds", type=int, default=4, help="for each case and generator")
    parser.add_argument("--first-seed", type=int, default=1, help="each case begins where the last one has ended")
    parser.add_argument("--no-local-reads", action="store_true")
    parser.add_argument("--goal", type=int, default=80, help="percentage of damaged members that must be noticed")
    parser.add_argument("--jobs", type=int, default=2)
    options = parser.parse_args()
    if unknown := set(options.cases) - set(CASES):
        parser.error(f"unknown case {min(unknown)}; the cases are {', '.join(CASES)}")
    doctor = subprocess.run([options.bin / "ordeal", "doctor"], capture_output=True)
    if doctor.returncode != 0 and os.environ.get("ORDEAL_REQUIRE_SANDBOX") != "1":
        print("skipped: this machine cannot run simulated clusters")
        return 77

    runs: list[Run] = []
    for number, case in enumerate(options.cases):
        first = options.first_seed + number * options.seeds
        tests = itertools.product(options.generators, range(first, first + options.seeds))
        with ThreadPoolExecutor(options.jobs) as pool:
            batch = list(pool.map(lambda test: simulate(options, case, *test), tests))
        codes = [run.code for run in batch if run.damage]
        print(f"{case:20} {codes.count(1):3} of {len(codes):3} damaged runs failed", flush=True)
        runs += batch
    for run in runs:
        if bool(run.damage) != (run.code == 1):
            print(f"  {run.case}, {run.test}: exit code {run.code}; {run.damage or 'no damage'}"
                  + ", after its removal" * run.was_removed)
    damaged = [run for run in runs if run.damage]
    noticed = sum(run.code == 1 for run in damaged)
    alarms = sum(run.code == 1 for run in runs) - noticed
    print(f"{noticed} of {len(damaged)} damaged runs failed, and {alarms} of the {len(runs) - len(damaged)} others")
    failures = [run.code == 1 for run in damaged if not run.was_removed]
    return int(alarms > 0 or not failures or 100 * sum(failures) < options.goal * len(failures))


if __name__ == "__main__":
    sys.exit(main())
