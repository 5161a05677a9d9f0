#!/usr/bin/python3
"""Runs the jobs of `ordeal init --ci` in a repository that has only a server and its target: ci_test.py BUILD_DIRECTORY

The shell steps of the generated files are executed with the environment that GitHub or GitLab would give them. Steps
that call those services, such as caches and uploads, are left out.
"""

import importlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

yaml = importlib.import_module("yaml")  # by name, because Debian's package has no type stubs
ROOT, BUILD = Path(__file__).resolve().parents[1], Path(sys.argv[1]).resolve()
TUTORIAL = ROOT / "docs/tutorial"
TARGET = "it's `touch injected`; kv.yaml"
STALE_READ = """
name: regression
description: A deposed leader serves no read
nodes: 3
steps:
  - await: {leader: L, followers: [A, B]}
  - invoke: {at: L, write: 1}
  - cut: {as: split, between: [L], and: [A, B]}
  - await: {leader: M, not: [L]}
  - invoke: {at: M, write: 2}
  - invoke: {at: L, read: linearizable, expect: [ok, fail, info], timeout: 500ms}
  - heal: split
"""


def load(file: str) -> Any:
    return yaml.safe_load(Path(file).read_text())


class CiJobs(unittest.TestCase):
    archive: Path

    @classmethod
    def setUpClass(cls) -> None:
        directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        subprocess.run([ROOT / "tools/archive.sh", BUILD, directory], check=True)
        cls.archive = next(directory.glob("*.tar.gz"))

    def setUp(self) -> None:
        os.chdir(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "--quiet"], check=True)
        shutil.copy(TUTORIAL / "toykv.py", ".")
        Path(TARGET).write_text((TUTORIAL / "2-describe-your-server.md").read_text().split("```")[1][len("yaml"):])
        Path("stale.yaml").write_text(STALE_READ)
        Path("short.yaml").write_text("{name: short, plans: [{scenario: ./stale.yaml}], seeds: [1, 2], explain: no}")
        self.output = ""

    def tearDown(self) -> None:
        self.assertFalse(Path("injected").exists())

    def shell(self, command: str, **variables: str) -> int:
        done = subprocess.run(["bash", "-ec", command], env={"PATH": "/usr/bin:/bin", **variables}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.output += done.stdout
        return done.returncode

    def ordeal(self, arguments: str, status: int = 0) -> None:
        self.assertEqual(self.shell(f'"$ORDEAL" {arguments}', ORDEAL=str(BUILD / "bin/ordeal")), status, self.output)

    def github(self, job: str, status: int, **given: str) -> str:
        """Returns the job's summary."""
        for uncached in ".ordeal-ci/installed", ".ordeal-ci/store", "ordeal-results":
            shutil.rmtree(uncached, ignore_errors=True)
        Path("summary").write_text("")
        use = load(".github/workflows/ordeal.yml")["jobs"][job]["steps"][-1]
        action = load(use["uses"] + "/action.yml")
        inputs = {name: spec.get("default", "") for name, spec in action["inputs"].items()} | use["with"]
        inputs |= {"archive": self.archive, "seed": 7, "campaign": "short.yaml"} | given
        code = 0
        for step in action["runs"]["steps"]:
            self.assertNotIn("${{", step.get("run", ""))
            if "run" in step and code == 0 and ("if" not in step or not inputs["archive"]):
                env = {name: re.sub(r"\$\{\{ inputs.(\w+) }}", lambda match: str(inputs[match[1]]), value)
                       for name, value in step["env"].items()}
                code = self.shell(step["run"], **env, GITHUB_ACTIONS="true", GITHUB_ACTION_PATH=use["uses"],
                                  GITHUB_STEP_SUMMARY="summary", GITHUB_OUTPUT="output")
        self.assertEqual(code, status, self.output)
        return Path("summary").read_text()

    def test_a_pull_request_fails_its_regression_until_the_bug_is_fixed(self) -> None:
        self.ordeal("init --ci github")
        Path("regressions").mkdir()
        Path("regressions/$(touch injected).yaml").write_text(STALE_READ)
        self.assertIn("stale read", self.github("check", 1))
        self.assertIsNotNone(ElementTree.parse("ordeal-results/regressions.xml").find("*/failure"))
        subprocess.run(["patch", "toykv.py", TUTORIAL / "fix.patch"], check=True)
        self.assertIn("no new failure", self.github("check", 0))

    def test_a_night_bundles_new_failures_and_remembers_the_night_before(self) -> None:
        self.ordeal("init --ci github")
        self.assertIn("- new `linearizable/stale", self.github("nightly", 1))
        self.assertIsNotNone(ElementTree.parse("ordeal-results/junit.xml").find(".//failure"))
        suggested = Path("summary").read_text().split("Next: `ordeal ")[1].split("`")[0]
        self.ordeal(suggested.replace("YOUR_BUILD", "./toykv.py --times 2"), 1)
        self.assertIn("- recurring `linearizable/stale", self.github("nightly", 1))
        Path("known.yaml").write_text("- failure: linearizable/*")
        self.github("nightly", 0, known="known.yaml")
        self.assertEqual(list(Path("ordeal-results").glob("*.tar.gz")), [])

    def test_a_parallel_job_of_gitlab_builds_the_server_and_runs_its_shard(self) -> None:
        self.ordeal("""init --ci gitlab --build 'echo "a: b" >built # c'""")
        job = load(load(".gitlab-ci.yml")["include"][0]["local"])[".ordeal"]
        variables = job["variables"] | {"ORDEAL_SEED": "7", "CI_NODE_INDEX": "2", "CI_NODE_TOTAL": "2"}
        self.assertEqual(self.shell("\n".join(job["before_script"] + job["script"]), **variables,
                                    ORDEAL_ARCHIVE=str(self.archive), ORDEAL_CAMPAIGN="short.yaml"), 1, self.output)
        self.assertEqual(Path("built").read_text(), "a: b\n")
        self.assertEqual(json.loads(Path("ordeal-results/campaign.json").read_text())["failed"], 1)

    def test_a_source_is_built_again_only_after_it_changed(self) -> None:
        Path("source/cmake").mkdir(parents=True)
        Path("source/package.sh").write_text(f'#!/bin/sh\necho >>builds; install -D -t "$1" "{self.archive}"*')
        Path("source/package.sh").chmod(0o755)
        self.ordeal("init --ci gitlab")
        for content in "old", "old", "new":
            Path("source/cmake/archive.sh").write_text(content)
            self.assertEqual(self.shell("python3 .gitlab/ordeal_ci.py install --source source"), 0, self.output)
        self.assertEqual(Path("builds").read_text(), "\n\n")

    def test_bad_inputs_are_named_and_never_executed(self) -> None:
        self.ordeal("init --ci github")
        for name, value, message in [("archive", "", "set ORDEAL_ARCHIVE"), ("archive", "none", "cannot read none"),
                                     ("sha256", "0" * 64, "has the checksum"), ("quick", "yes", "true or false"),
                                     ("regressions", "typo", "typo is not a directory"),
                                     ("budget", "1m --notify=$(touch injected)", "NOT STARTED")]:
            self.github("nightly", 254, **{name: value})
            self.assertIn(message, self.output)

    def test_init_overwrites_nothing_and_guesses_no_target(self) -> None:
        Path(".gitlab-ci.yml").write_text("mine")
        self.ordeal("init --ci gitlab")
        self.ordeal("init --ci gitlab --build make", 254)
        self.assertEqual(Path(".gitlab-ci.yml").read_text(), "mine")
        shutil.copy(TARGET, "second.yaml")
        self.ordeal("init --ci github", 254)
        self.assertIn("several target files", self.output)

    @unittest.skipUnless(shutil.which("actionlint"), "actionlint is not installed")
    def test_the_workflow_passes_actionlint(self) -> None:
        self.ordeal("init --ci github --build make")
        self.assertEqual(subprocess.run(["actionlint"], check=False).returncode, 0)


if __name__ == "__main__":
    doctor = subprocess.run([BUILD / "bin/ordeal", "doctor"], capture_output=True, text=True, check=False)
    if "MISSING" in doctor.stdout and not os.environ.get("ORDEAL_REQUIRE_SANDBOX"):
        print("skipped: `ordeal doctor` reports a missing feature")
        sys.exit(77)
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
