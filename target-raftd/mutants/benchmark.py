#!/usr/bin/env python3
"""Measures what each generator spends to find each mutant, in simulator events, which do not depend on the load.

Each seed first runs on equiv-probes, a correct raftd that reports which mutants it has reached. A mutant then runs
only with the seeds that reached it, because the others would repeat the correct run. A mutant without a probe runs
with every seed, and counts as reached if its trace differs. The cost of a stage is the events of all seeds so far,
divided by the number of runs that got to that stage: 30 seeds of 20,000 events, of which 3 failed, cost 200,000.

Exits with 1 if the correct build failed a run.
"""
import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

MUTANTS = Path(__file__).resolve().parent
CORRECT = "equiv-probes"
PROBED = sorted(re.findall(r'probe\("([\w-]+)"', (MUTANTS / f"{CORRECT}.patch").read_text()))
STAGES = ["reached", "events", "clients"]


@dataclass
class Run:
    seed: int
    events: int
    trace: str
    verdict: str
    failed_checks: set[str]
    reached: set[str]


@dataclass
class Score:
    events: int = 0
    runs: Counter[str] = field(default_factory=Counter)  # by stage
    failing_seeds: list[int] = field(default_factory=list)

    def cost(self, stage: str) -> str:
        return f"{'' if self.runs[stage] else '>'}{self.events // max(self.runs[stage], 1) // 1000:,}"


def simulate(binaries: Path, generator: str, build: str, seed: int) -> Run:
    with tempfile.TemporaryDirectory() as scratch:
        run = Path(scratch) / "run"
        command = [f"{binaries}/ordeal", "scenario", generator, f"--seed={seed}", "--deterministic",
                   "--target=raftd-events", f"--binary={binaries}/raftd-mutant-{build}"]
        process = subprocess.run([*command, f"--run-dir={run}"], cwd=scratch, capture_output=True, text=True)
        if process.returncode not in (0, 1, 2):
            sys.exit(f"{' '.join(command)} exited with {process.returncode}:\n{process.stderr[-1000:]}")
        simulation, results = (json.loads((run / name).read_text()) for name in ("simulation.json", "results.json"))
        opened = (run / "inputs.txt").read_text()
    failed = {finding["check"] for finding in results["findings"] if finding["verdict"] in ("invalid", "unavailable")}
    return Run(seed, simulation["events"], simulation["trace_digest"], results["verdict"], failed,
               set(re.findall(r"/reached-(\S+)", opened)))


def score_mutant(options: argparse.Namespace, generator: str, correct_runs: list[Run], mutant: str) -> Score:
    score, tries = Score(), 0
    for correct in correct_runs:
        if tries == options.tries or score.runs["clients"] == options.failures:
            break
        score.events += correct.events
        if correct.failed_checks or (mutant in PROBED and mutant not in correct.reached):
            continue
        tries += 1
        run = simulate(options.bin, generator, mutant, correct.seed)
        score.runs["reached"] += mutant in PROBED or run.trace != correct.trace
        score.runs["events"] += bool(run.failed_checks)
        if run.failed_checks - {"raft"}:
            score.runs["clients"] += 1
            score.failing_seeds.append(run.seed)
    return score


def measure(options: argparse.Namespace, generator: str) -> bool:
    """Prints the table of one generator. Returns whether the correct build never failed."""
    seeds_per_batch = 4  # a constant, so that the result does not depend on --jobs
    correct_runs: list[Run] = []
    with ThreadPoolExecutor(options.jobs) as pool:
        while (events := sum(run.events for run in correct_runs)) < options.events:
            first = options.seed + len(correct_runs)
            correct_runs += pool.map(partial(simulate, options.bin, generator, CORRECT),
                                     range(first, first + seeds_per_batch))
        print(f"\n{generator}: {len(correct_runs)} seeds, {events:,} events; costs in thousands of events")
        for run in correct_runs:
            if run.verdict != "valid":
                print(f"the correct build is {run.verdict} with seed {run.seed}")
        print(f"{'mutant':30}", *(f"{stage:>8}" for stage in STAGES), " failing seeds", flush=True)
        scores = pool.map(partial(score_mutant, options, generator, correct_runs), options.mutants)
        for mutant, score in zip(options.mutants, scores):
            print(f"{mutant:30}", *(f"{score.cost(stage):>8}" for stage in STAGES), "", *score.failing_seeds,
                  flush=True)
    return not any(run.failed_checks for run in correct_runs)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mutants", nargs="*", default=PROBED, help="default: the mutants that have a probe")
    parser.add_argument("--generators", default="storm,theme,random", help="default: %(default)s")
    parser.add_argument("--bin", type=lambda path: Path(path).resolve(), default=f"{MUTANTS}/../../build/release/bin",
                        help="directory with ordeal and the mutants")
    for flag, default, meaning in [("--seed", 1, "first seed; tune with one range, and report with another"),
                                   ("--events", 2_000_000, "events of the correct build per generator"),
                                   ("--tries", 8, "maximum number of runs per mutant and generator"),
                                   ("--failures", 2, "a mutant stops after this many failures"),
                                   ("--jobs", len(os.sched_getaffinity(0)), "runs in parallel")]:
        parser.add_argument(flag, type=int, default=default, help=f"{meaning} (default: {default})")
    options = parser.parse_args()
    for build in CORRECT, *options.mutants:
        if not (options.bin / f"raftd-mutant-{build}").exists():
            parser.error(f"raftd-mutant-{build} is missing; run cmake --build --preset release --target mutants")
    passed = [measure(options, generator) for generator in options.generators.split(",")]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
