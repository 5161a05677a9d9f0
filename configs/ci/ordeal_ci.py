#!/usr/bin/env python3
"""Installs and runs ordeal in a CI job. Call it at the root of your repository.

  install     unpacks the archive, or builds one, and allows user namespaces on a CI runner
  run         runs the regression scenarios and a campaign, and writes ordeal-results/
  build-key   prints the key under which CI may cache .ordeal-ci/build

Each flag can also be set in the environment: --target is ORDEAL_TARGET. Without `install`, `run` uses the ordeal on
PATH. The exit codes are those of `ordeal campaign`.
"""

import argparse
import hashlib
import json
import os
import platform
import re
import secrets
import shlex
import shutil
import signal
import subprocess
import sys
import urllib.request
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

WORK, RESULTS = Path(".ordeal-ci"), Path("ordeal-results")
INSTALLED, BUILD, HISTORY, STORE = (WORK / name for name in ("installed", "build", "history", "store"))
PASSED, FAILED, INCOMPLETE, REJECTED, HARNESS_FAILURE = 0, 1, 2, 254, 255
FLAGS = {
    "archive": "URL or path of ordeal's archive",
    "sha256": "checksum of the archive (default: from ARCHIVE.sha256)",
    "source": "checkout of ordeal to build, if there is no archive",
    "target": "path or name of the target",
    "campaign": "path or name of the campaign (default: general)",
    "budget": "length of the search (default: that of the campaign, or 2m with --quick)",
    "shard": "part of the campaign to run, such as 2/4",
    "seed": "seed of the campaign",
    "known": "file of known failures",
    "regressions": "directory of regression scenarios (default: regressions)",
}


class BadInput(Exception):
    pass


def recreate(directory: Path) -> None:
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)


def fetch(location: str) -> bytes:
    try:
        if not re.match("https?://", location):
            return Path(location).read_bytes()
        with urllib.request.urlopen(location, timeout=60) as response:
            return bytes(response.read())
    except OSError as error:
        raise BadInput(f"cannot read {location.split('?')[0]}: {error}") from error


def source_of(options: argparse.Namespace) -> Path:
    source = Path(options.source or Path(__file__) / "../../..").resolve()
    if not (source / "cmake/archive.sh").exists():
        raise BadInput("set ORDEAL_ARCHIVE to the URL or path of ordeal's archive, or `source` to a checkout of ordeal")
    return source


def build_key(source: Path) -> str:
    """Hashes the files, because GitHub downloads an action without its Git history."""
    digest = hashlib.sha256(repr((platform.machine(), platform.libc_ver())).encode())
    for parent, directories, files in os.walk(source):
        directories[:] = sorted(set(directories) - {".git", "build", "store", "__pycache__", WORK.name, RESULTS.name})
        for file in (Path(parent, name) for name in sorted(files)):
            digest.update(bytes(file.relative_to(source)) + hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()[:32]


def built_archive(source: Path) -> str:
    directory = BUILD / build_key(source)
    if not any(directory.glob("*.tar.gz.sha256")):
        recreate(BUILD)
        subprocess.run([source / "package.sh", directory], check=True)
    return str(next(directory.glob("*.tar.gz")))


def allow_user_namespaces() -> None:
    for name, wanted in ("apparmor_restrict_unprivileged_userns", "0"), ("unprivileged_userns_clone", "1"):
        setting = Path("/proc/sys/kernel", name)
        if setting.exists() and setting.read_text().strip() != wanted and shutil.which("sudo"):
            subprocess.run(["sudo", "--non-interactive", "sysctl", f"kernel.{name}={wanted}"], check=False)


def install(options: argparse.Namespace) -> None:
    location = options.archive or built_archive(source_of(options))
    archive = fetch(location)
    expected = (options.sha256 or fetch(location + ".sha256").decode("utf-8-sig", "replace"))[:64].lower()
    actual = hashlib.sha256(archive).hexdigest()
    if actual != expected:
        raise BadInput(f"the archive has the checksum {actual}, but {expected!r} was expected")
    recreate(INSTALLED)
    subprocess.run(["tar", "-xz", "--strip-components=1", "-C", INSTALLED], input=archive, check=True)
    if os.environ.get("CI"):  # never change the settings of a developer's machine
        allow_user_namespaces()
    subprocess.run([INSTALLED / "bin/ordeal", "doctor"], check=False)  # a campaign may not need what is missing


def code_span(text: object) -> str:
    return "`" + re.sub(r"[\x00-\x1f`]", " ", str(text)) + "`"


def copy_history(source: Path, destination: Path) -> None:
    """Copies the index and the progress of sweeps. Run directories would not fit into a CI cache."""
    recreate(destination)
    for file in [*source.glob("campaigns.sqlite*"), *source.glob("sweeps/*/*.jsonl")]:
        copy = destination / file.relative_to(source)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, copy)


class Job:
    def __init__(self, options: argparse.Namespace) -> None:
        program = shutil.which(str(INSTALLED / "bin/ordeal")) or shutil.which("ordeal")
        if not program:
            raise BadInput("ordeal is not on PATH; run this script with `install` first")
        self.program, self.options = program, options
        self.summary: list[str] = []
        self.bundles: list[Path] = []
        self.outcomes = {PASSED}
        self.cancelled = False

    def ordeal(self, *arguments: str) -> tuple[int, str]:
        """Passes a cancellation on, so that a campaign still reports its finished runs."""
        print("+ ordeal", shlex.join(arguments), flush=True)
        with subprocess.Popen([self.program, *arguments], stdout=subprocess.PIPE, encoding="utf-8", errors="replace",
                              env={**os.environ, "ORDEAL_STORE": str(STORE)}) as process:
            def cancel(*_: object) -> None:
                self.cancelled = True
                self.outcomes.add(INCOMPLETE)
                process.terminate()

            for number in signal.SIGINT, signal.SIGTERM:
                signal.signal(number, cancel)
            output = process.communicate()[0]
        is_known = process.returncode in (PASSED, FAILED, INCOMPLETE, REJECTED)
        return process.returncode if is_known else HARNESS_FAILURE, output

    def flags(self, *names: str) -> list[str]:
        return [f"--{name}={getattr(self.options, name)}" for name in names if getattr(self.options, name)]

    def bundle(self, run: Path, name: str) -> None:
        bundle = RESULTS / f"{name}.tar.gz"
        status, issue = self.ordeal("report", str(run), "--bundle", f"--to={bundle}")
        if status != PASSED:
            self.summary.append(f"- The bundle {code_span(bundle.name)} could not be written; see the job's log.")
            return
        (RESULTS / f"{name}.md").write_text(issue, "utf-8")
        self.bundles.append(bundle)

    def regression(self, file: Path, name: str) -> tuple[int, str]:
        """Runs a scenario in the mode, and with as many seeds, as `ordeal shrink` noted in its first lines."""
        text = file.read_bytes().replace(b"\0", b"").decode(errors="replace")  # the notes are ASCII, even in UTF-16
        seeds = re.search(r"Without a fix, (\d+) seeds", text)
        count = min(int(seeds[1]) if seeds else 3, 5 if self.options.quick else 100)
        is_simulated = re.search("# Fails with --deterministic|# Measured in simulated time", text)
        mode = ["--deterministic", "--calibration=off"] if is_simulated else []
        status, output = self.ordeal("scenario", str(file.absolute()), "--json", f"--test-count={max(count, 2)}", *mode,
                                     *self.flags("target"))
        runs: list[dict[str, Any]] = json.loads(output or "[]")
        for run in runs:
            if run["verdict"] in ("invalid", "unavailable"):
                shutil.copy(Path(run["folder"], "report.html"), RESULTS / f"{name}.html")
                self.bundle(Path(run["folder"]), name)
                return FAILED, next(one["summary"] for one in run["findings"] if one["verdict"] == run["verdict"])
        passed = sum(run["verdict"] == "valid" for run in runs)
        if status in (PASSED, INCOMPLETE) and 2 * passed >= len(runs) > 0:  # a busy runner can spoil single runs
            return PASSED, f"{passed} of {len(runs)} runs are valid"
        return status, f"ordeal exited with {status} after {passed} valid runs; the job's log has the reason"

    def regressions(self) -> None:
        directory = Path(self.options.regressions or "regressions")
        if self.options.regressions and not directory.is_dir():
            raise BadInput(f"regressions: {directory} is not a directory")
        files = sorted([*directory.rglob("*.yaml"), *directory.rglob("*.yml")])
        if files and not self.options.target:
            raise BadInput(f"the scenarios in {directory} need a target; set `target`")
        self.summary.append(f"**Regression scenarios** in {code_span(directory)}: {len(files)}\n")
        suite = ElementTree.Element("testsuite", name="regressions", tests=str(len(files)))
        for number, file in enumerate(files, 1):
            name = f"regression-{number}"
            status, reason = (INCOMPLETE, "cancelled") if self.cancelled else self.regression(file, name)
            self.outcomes.add(status)
            label = {PASSED: "passed", FAILED: "**failed**"}.get(status, "**no verdict**")
            self.summary.append(f"{number}. {code_span(file)}: {label}, {code_span(reason)}")
            case = ElementTree.SubElement(suite, "testcase", classname="regressions", name=str(file))
            if status != PASSED:
                ElementTree.SubElement(case, "failure" if status == FAILED else "error", message=code_span(reason))
        ElementTree.ElementTree(suite).write(RESULTS / "regressions.xml", "utf-8")

    def campaign(self) -> None:
        limits = ["--stop-on-failure", "--explain=no"] if self.options.quick else []
        status, output = self.ordeal("campaign", "--json", *self.flags("target", "budget", "shard", "seed", "known"),
                                     *limits, "--", self.options.campaign or "general")
        self.outcomes.add(status)
        result = json.loads(output or "{}")
        summary = next(STORE.glob("campaigns/*/*/campaign.md"), None)
        if not summary:
            self.summary.append(f"\n**Campaign**: {code_span(result.get('headline', 'no report; see the log'))}")
            return
        directory = summary.parent
        self.summary.append("\n" + summary.read_text("utf-8").split("\nNext: ")[0].replace(f"{directory}/", ""))
        kept = [*directory.glob("*.*")]
        first_runs: dict[str, Path] = {}
        for failure in result["failures"]:
            runs = [STORE / run["folder"] for run in failure["runs"] if run["folder"]]
            kept += [file for run in runs[:12] for file in [run / "report.html", *run.glob("shrunk*.yaml")]]
            if runs and not failure["known"]:
                first_runs.setdefault(failure["group"], runs[0])
        for file in filter(Path.is_file, kept):
            copy = RESULTS / file.relative_to(directory)
            copy.parent.mkdir(exist_ok=True)
            shutil.copy(file, copy)
        for run in first_runs.values():
            self.bundle(run, f"failure-{run.name}")

    def run(self) -> int:
        recreate(RESULTS)
        (RESULTS / ".gitignore").write_text("*\n")
        copy_history(HISTORY, STORE)
        if not self.options.shard or self.options.shard.startswith("1/"):
            self.regressions()
        if not self.cancelled and not (self.options.quick and FAILED in self.outcomes):
            self.campaign()
            copy_history(STORE, HISTORY)
        self.summary.append(f"\nThe reports and bundles are in {code_span(RESULTS)}, which is the job's artifact.")
        if self.bundles:
            self.summary.append(f"\nNext: `ordeal replay {self.bundles[0].name} --binary YOUR_BUILD`")
        text = "\n".join(self.summary) + "\n"
        print("\n" + text)
        for file in filter(None, [str(RESULTS / "summary.md"), os.environ.get("GITHUB_STEP_SUMMARY")]):
            with open(file, "a", encoding="utf-8") as summary:
                summary.write(text)
        return FAILED if FAILED in self.outcomes else max(self.outcomes)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["install", "run", "build-key"])
    for name, text in FLAGS.items():
        parser.add_argument(f"--{name}", help=text, default=os.environ.get(f"ORDEAL_{name.upper()}", "").strip())
    quick = os.environ.get("ORDEAL_QUICK", "").lower()
    if quick not in ("", "true", "false"):
        raise BadInput(f"quick: expected true or false, not {quick!r}")
    parser.add_argument("--quick", action="store_true", default=quick == "true",
                        help="search briefly, and stop at the first failure")
    options = parser.parse_args()
    if options.command == "run" and not options.target and not Path(options.campaign).is_file():
        raise BadInput("set `target` to your target file; otherwise the campaign would test ordeal's own server")
    if options.quick:
        options.budget = options.budget or "2m"
    if not options.shard and "CI_NODE_INDEX" in os.environ:  # a parallel job of GitLab
        options.shard = "{CI_NODE_INDEX}/{CI_NODE_TOTAL}".format_map(os.environ)
    return options


def main() -> int:
    options = parse_options()
    WORK.mkdir(exist_ok=True)
    (WORK / ".gitignore").write_text("*\n")
    if options.command == "build-key":
        print(f"key={build_key(source_of(options))}")
        return PASSED
    if options.command == "install":
        install(options)
        return PASSED
    if not os.environ.get("GITHUB_ACTIONS"):
        return Job(options).run()
    token = secrets.token_hex()
    print(f"::stop-commands::{token}", flush=True)  # a server's output must not act as a workflow command
    try:
        return Job(options).run()
    finally:
        print(f"::{token}::")


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (BadInput, OSError, subprocess.CalledProcessError) as problem:
        print(f"error: {problem}", file=sys.stderr)
        sys.exit(REJECTED if isinstance(problem, BadInput) else HARNESS_FAILURE)
