#!/usr/bin/env python3
"""Builds releases with published bugs, runs `ordeal campaign general` on each, and prints which bugs it showed.

Bugs of the same release share a campaign, which ends when all of them have appeared. tools/real_bugs.toml lists them.
"""
import argparse
import collections
import dataclasses
import json
import os
import re
import subprocess
import sys
import time
import tomllib
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent


@dataclasses.dataclass
class Bug:
    name: str
    release: str
    effect: str
    state: list[str]
    failure: str
    run: list[str] = dataclasses.field(default_factory=list)
    never: list[str] = dataclasses.field(default_factory=list)
    target: str = ""
    decisive: str = ""
    missing_states: list[str] = dataclasses.field(default_factory=list)
    shown_after: float | None = None  # seconds
    shown_by: Path | None = None

    def is_shown_by(self, run: Path, failures: list[dict[str, str]]) -> bool:
        if not any(re.search(self.failure, f"{one['fingerprint']}: {one['summary']}") for one in failures):
            return False
        files = [run / "plan.yaml", run / "ordeal.log", *run.glob("nodes/*/std*.log")]
        text = "\n".join(file.read_text(errors="replace") for file in files if file.exists())
        return all(re.search(one, text) for one in self.run) and not any(re.search(one, text) for one in self.never)

    def row(self) -> str:
        state = "lacks " + ", ".join(self.missing_states) if self.missing_states else "reached"
        shown = "no" if self.shown_after is None else f"after {self.shown_after:.0f} s"
        return f"| {self.name} | {self.release} | {self.effect} | {state} | {shown} |"


def build(system: dict[str, str], release: str, directory: Path, ordeal: str) -> list[str]:
    """Returns the flags that select the release."""
    if not (directory / "built").exists():
        directory.mkdir(parents=True, exist_ok=True)
        subprocess.run(["sh", "-euc", system["build"]], cwd=directory, stdout=sys.stderr, check=True,
                       env={**os.environ, "RELEASE": release, "ORDEAL": ordeal})
        (directory / "built").touch()
    binary = [f"--binary={directory / system['binary']}"] if "binary" in system else []
    return [f"--target={system['target']}", *binary]


def note_failures(store: Path, seen: set[Path], bugs: list[Bug], elapsed: float) -> None:
    for file in sorted(set(store.glob("campaigns/general/2*/*/results.json")) - seen):
        try:
            failures = json.loads(file.read_text()).get("failures", [])
        except (OSError, ValueError):
            continue  # it is being written, or the campaign has discarded the run
        seen.add(file)
        for bug in bugs:
            if bug.shown_by is None and bug.is_shown_by(file.parent, failures):
                bug.shown_after, bug.shown_by = elapsed, file.parent


def reached_states(summary: dict[str, Any]) -> set[str]:
    return ({point["name"] for point in summary["situations"] if point["runs"]} |
            {fault["name"].split()[0] for fault in summary["faults"] if fault["with_effect"]})


def search(arguments: argparse.Namespace, flags: list[str], directory: Path, bugs: list[Bug]) -> None:
    store = directory / f"store-{time.strftime('%Y%m%dT%H%M%S')}"
    command = [arguments.ordeal, "campaign", "general", *flags, f"--budget={arguments.budget}",
               f"--seed={arguments.seed}", "--explain=no", f"--store={store}"]
    store.mkdir()
    began, seen = time.monotonic(), set[Path]()
    with ((store / "output.log").open("w") as output,
          subprocess.Popen(command, cwd=directory, stdout=output, stderr=output) as campaign):
        while campaign.poll() is None and not all(bug.shown_by for bug in bugs):
            time.sleep(1)
            note_failures(store, seen, bugs, time.monotonic() - began)
        campaign.terminate()  # a job in the background of a script ignores SIGINT
    note_failures(store, seen, bugs, time.monotonic() - began)
    summaries = list(store.glob("campaigns/general/2*/campaign.json"))
    if not summaries:
        sys.exit(f"the campaign did not start; see {store / 'output.log'}")
    reached = reached_states(json.loads(summaries[0].read_text()))
    for bug in bugs:
        bug.missing_states = [] if bug.shown_by else [state for state in bug.state if state not in reached]
        print(bug.row(), flush=True)
        if bug.shown_by:
            print(f"{bug.name}: see {bug.shown_by}", file=sys.stderr)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bugs", nargs="*", help="prefixes of names, such as etcd or nats-6888 (default: all)")
    parser.add_argument("--budget", default="10m", help="for each release (default: %(default)s)")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--ordeal", type=Path, default=ROOT / "build/release/bin/ordeal")
    parser.add_argument("--catalogue", type=Path, default=Path(__file__).with_suffix(".toml"))
    parser.add_argument("--directory", type=Path, default=ROOT / "build/real-bugs", help="for the builds and the runs")
    arguments = parser.parse_args()
    arguments.ordeal = str(arguments.ordeal.resolve())
    catalogue = tomllib.loads(arguments.catalogue.read_text())
    prefixes = tuple(arguments.bugs) or ""
    bugs = [Bug(name, **keys) for name, keys in catalogue["bugs"].items() if name.startswith(prefixes)]
    if not bugs:
        parser.error(f"no bug has such a name; the names are {', '.join(catalogue['bugs'])}")
    by_release = collections.defaultdict(list)
    for bug in bugs:
        by_release[bug.name.partition("-")[0], bug.release, bug.target].append(bug)
    print("| Bug | Release | Effect | State | Failure shown |\n|---|---|---|---|---|", flush=True)
    for (name, release, target), of_release in by_release.items():
        directory = arguments.directory.resolve() / f"{name}-{release}"
        system = catalogue["systems"][name] | ({"target": target} if target else {})
        search(arguments, build(system, release, directory, arguments.ordeal), directory, of_release)
    print(f"\n{sum(bug.shown_by is not None for bug in bugs)} of {len(bugs)} bugs were shown.")


if __name__ == "__main__":
    main()
