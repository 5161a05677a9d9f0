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


def holds(condition: str, values: dict[str, str]) -> bool:
    """Evaluates the comparisons that the files use in an `if` of GitHub or GitLab."""
    code = re.sub(r"\$\w+|\b(env|github)\.[\w.]+", lambda match: repr(values.get(match[0], "")), condition)
    return bool(eval(code.replace("&&", "and").replace("||", "or")))


def gitlab_jobs() -> dict[str, Any]:
    jobs = load(".gitlab/ordeal.yml")
    template = jobs.pop(".ordeal")
    return {name: template | job | {"variables": template["variables"] | job["variables"]}
            for name, job in jobs.items()}


def gitlab_pipelines(**own_jobs: bool) -> dict[str, list[str]]:
    """Returns our jobs in each pipeline that GitLab creates. `own_jobs` names those in which the project has jobs."""
    pipelines = {}
    for source, branch in ("push", "topic"), ("merge_request_event", ""), ("schedule", "main"):
        values = {"$CI_PIPELINE_SOURCE": source, "$CI_COMMIT_BRANCH": branch}
        stages = {name: job.get("stage", "test") for name, job in gitlab_jobs().items()
                  if any(holds(rule["if"], values) for rule in job["rules"])}
        if source in own_jobs or set(stages.values()) - {".pre", ".post"}:
            pipelines[source] = list(stages)
    return pipelines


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
        workflow = load(".github/workflows/ordeal.yml")
        use = workflow["jobs"][job]["steps"][-1]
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
                                  GITHUB_STEP_SUMMARY="summary", GITHUB_OUTPUT="output",
                                  ORDEAL_ISOLATION=workflow["env"]["ORDEAL_ISOLATION"])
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

    def test_the_check_passes_test_commands_on_raftd_and_fails_them_on_a_mutant(self) -> None:
        Path("seats.yaml").write_text("{extends: raftd-seats, name: seats, binary: '${here}/server'}")
        Path("short.yaml").write_text("{name: short, plans: [{scenario: storm}], seeds: [1], explain: no}")
        self.ordeal("init --ci github --target seats.yaml")
        shutil.copy(BUILD / "bin/raftd", "server")
        self.assertIn("no new failure", self.github("check", 0))
        shutil.copy(BUILD / "bin/raftd-mutant-txn-last-compare", "server")
        self.assertRegex(self.github("check", 1), r"seat-\S+ has")

    def test_the_check_joins_the_pipelines_of_a_gitlab_project_and_creates_none(self) -> None:
        Path(".gitlab-ci.yml").write_text("unit: {script: [make check]}")
        self.ordeal("init --ci gitlab")
        for source in "push", "merge_request_event":
            self.assertEqual(gitlab_pipelines(**{source: True}),
                             {source: ["ordeal-check"], "schedule": ["ordeal-nightly"]})

    def test_a_gitlab_project_without_jobs_gets_branch_pipelines(self) -> None:
        for _ in "first", "again":
            self.ordeal("init --ci gitlab")
        self.assertEqual(gitlab_pipelines(), {"push": ["ordeal-check"], "schedule": ["ordeal-nightly"]})

    def test_the_jobs_of_gitlab_use_a_stage_that_exists_and_wait_for_none(self) -> None:
        for pipeline, stage in [("stages: [build, test, deploy]", "test"), ("unit: {script: [make]}", "test"),
                                ("stages: [make, 'it: works', .post]\na: !reference [.b, c]", "it: works"),
                                ("spec: {inputs: {}}\n---\nstages:\n  - verify", "verify"), ("[", "test")]:
            shutil.rmtree(".gitlab", ignore_errors=True)
            Path(".gitlab-ci.yml").write_text(pipeline)
            self.ordeal("init --ci gitlab")
            self.assertEqual([(job["stage"], job["needs"]) for job in gitlab_jobs().values()],
                             [(".post", []), (stage, [])])

    def test_the_image_of_gitlab_has_a_compiler(self) -> None:
        self.ordeal("init --ci gitlab --build make")
        for job in gitlab_jobs().values():
            self.assertRegex(job["image"], r"^buildpack-deps:[a-z]+$")  # the variants -curl and -scm have none

    def test_gitlab_does_without_isolation_only_in_a_disposable_environment(self) -> None:
        self.ordeal("init --ci gitlab")
        script = "\n".join(['python3() { echo "[$ORDEAL_ISOLATION]"; }', *gitlab_jobs()["ordeal-check"]["script"]])
        for variables in {}, {"CI_DISPOSABLE_ENVIRONMENT": "true"}:
            self.assertEqual(self.shell(script, **variables), 0)
        self.assertEqual(self.output.split()[-4:], ["[]", "[]", "[optional]", "[optional]"])

    def test_a_runner_gets_the_packages_for_grpc_if_needed_and_may_lack_the_privilege(self) -> None:
        self.ordeal("init --ci gitlab")
        Path("bin").mkdir()
        for program in "sudo", "apt-get", "sysctl", "python3":
            Path("bin", program).write_text(f'#!/bin/sh\necho {program} "$@" >>calls; exit 1')
            Path("bin", program).chmod(0o755)
        Path("calls").touch()
        for text, is_needed in ("http: {}", False), ("grpc: {}", True):
            Path("base.yaml").write_text(text)
            self.assertEqual(self.shell("PATH=$PWD/bin:$PATH /usr/bin/python3 .gitlab/ordeal_ci.py install",
                                        CI="true", ORDEAL_ARCHIVE=str(self.archive)), 0, self.output)
            self.assertEqual("python3-h2 python3-protobuf protobuf-compiler" in Path("calls").read_text(), is_needed)

    def test_a_pull_request_from_a_fork_is_checked_or_gets_a_warning(self) -> None:
        self.ordeal("init --ci github")
        steps = load(".github/workflows/ordeal.yml")["jobs"]["check"]["steps"]
        self.assertEqual(steps[-1]["with"]["archive"], "${{ env.ORDEAL_ARCHIVE }}")
        for head, archive, expected in [("fork", "", "::warning::"), ("fork", "url", "actions/ordeal"),
                                        ("ours", "url", "actions/ordeal"), ("ours", "", "actions/ordeal")]:
            values = {"env.ORDEAL_ARCHIVE": archive, "github.repository": "ours",
                      "github.event.pull_request.head.repo.full_name": head}
            [step] = [step for step in steps if "if" in step and holds(step["if"], values)]
            self.assertIn(expected, str(step))

    def test_every_action_runs_on_node_24(self) -> None:
        first = {"checkout": 5, "cache": 5, "upload-artifact": 6, "download-artifact": 7, "setup-micromamba": 3}
        for file in [*ROOT.glob("configs/ci/*.yml"), *ROOT.glob(".github/*/*.yml"), *ROOT.glob("docs/guides/*.md")]:
            for action, version in re.findall(r"uses: [\w-]+/([\w-]+)\S*@v(\d+)", file.read_text()):
                self.assertGreaterEqual(int(version), first[action], f"{file}: {action}")

    def test_the_installation_hints_put_their_programs_on_the_path_and_use_no_system_pip(self) -> None:
        for file in ROOT.glob("configs/targets/*.yaml"):
            hint = load(str(file)).get("install", "")
            self.assertNotRegex(hint, r"(^| )pip install|micromamba install", file)
            if re.search("micromamba|go install|venv|nats-server|openvswitch", hint):  # the last two use /usr/sbin
                self.assertIn("&& export PATH=", hint, file)
        tested = re.findall(r"mongodb=[\d.]+", (ROOT / "tools/packages.sh").read_text())[0]
        self.assertIn(tested, load(str(ROOT / "configs/targets/mongodb.yaml"))["install"])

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
