#!/usr/bin/python3
"""Runs the jobs of `ordeal init --ci` in a repository that has only a server and its target: ci_test.py BUILD_DIRECTORY

The shell steps of the generated files are executed with the environment that GitHub or GitLab would give them. Steps
that call those services, such as caches and uploads, are left out.
"""

import functools
import http.server
import importlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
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
SURVIVING_WRITE = """
name: regression
description: A write survives the loss of the leader
steps:
  - await: {leader: L}
  - invoke: {at: L, write: 1}
  - kill: L
  - await: {leader: M, not: L}
  - invoke: {at: M, read: linearizable, sees: 1}
"""
# Stands in for ordeal where a test needs many runs, or a verdict for each seed. Other seeds are valid.
SCRIPTED_ORDEAL = """#!/usr/bin/python3
import json, sys
flags = dict(word[2:].split("=", 1) for word in sys.argv if "=" in word)
if sys.argv[1] == "campaign" and json.load(open("verdicts")).get("budget", flags["budget"]) != flags["budget"]:
    sys.exit(print('{"problems": [{"kind": "too-short"}]}') or 2)
if sys.argv[1] != "scenario":
    sys.exit(print('{"missing": []}'))
first, verdicts, runs = int(flags.get("seed", 0)), json.load(open("verdicts")), []
for seed in range(first, first + int(flags["test-count"])):
    print(seed, file=open("seeds", "a"))
    verdict = verdicts.get(str(seed), "valid")
    failure = {"fingerprint": "a/b/c", "summary": "lost", "is_known": verdict == "known"}
    run = {"seed": seed, "verdict": verdict, "folder": "."}
    runs.append(run | {"verdict": "invalid", "failures": [failure]} if verdict in ("invalid", "known") else run)
found = {verdicts.get(str(run["seed"])) for run in runs}
print(json.dumps([run for run in runs if run["verdict"] != "error"]))
sys.exit(255 if "error" in found else 1 if "invalid" in found else 2 if "unknown" in found else 0)
"""


def write_regression(steps: str, seeds: int, clock: str = "real") -> None:
    Path("regressions").mkdir(exist_ok=True)
    Path("regressions/fixed.yaml").write_text(
        f"# Fails 8 of 8: a/b/c\n# Measured in {clock} time. Without a fix, {seeds} seeds in a row pass.\n{steps}")


def junit_of_regression() -> str:
    """Returns the element and the message of the only test case, or "passed"."""
    [case] = ElementTree.parse("ordeal-results/regressions.xml").getroot()
    return "".join(f"{child.tag}: {child.get('message')}" for child in case) or "passed"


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
        for name in "source", "revision":
            variable = f"ORDEAL_{name.upper()}"
            self.assertEqual(inputs[name], "${{ env.%s }}" % variable)
            inputs[name] = workflow["env"][variable].replace("${{ vars.%s }}" % variable, "")
        inputs |= {"archive": self.archive, "seed": 7, "campaign": "short.yaml"} | given
        code = 0
        for step in action["runs"]["steps"]:
            self.assertNotIn("${{", step.get("run", ""))
            if "run" in step and code == 0 and ("if" not in step or not inputs["archive"]):
                env = {name: re.sub(r"\$\{\{ inputs.([\w-]+) }}", lambda match: str(inputs[match[1]]), value)
                       for name, value in step["env"].items()}
                code = self.shell(step["run"], **env, GITHUB_ACTIONS="true", GITHUB_ACTION_PATH=use["uses"],
                                  GITHUB_STEP_SUMMARY="summary", GITHUB_OUTPUT="output",
                                  ORDEAL_ISOLATION=workflow["env"]["ORDEAL_ISOLATION"])
        self.assertEqual(code, status, self.output)
        return Path("summary").read_text()

    def check(self, flags: str = "", **variables: str) -> int:
        """Runs the check of a pull request with the ordeal in ./bin, or else with the one that was built."""
        self.output = ""
        return self.shell(f'python3 "$SCRIPT" run --quick --campaign short.yaml --seed 7 {flags}',
                          **{"ORDEAL_TARGET": f"./{TARGET}", **variables}, SCRIPT=str(ROOT / "configs/ci/ordeal_ci.py"),
                          PATH=f"{Path.cwd()}/bin:{BUILD}/bin:/usr/bin:/bin")

    def script_verdicts(self, verdicts: dict[Any, str]) -> None:
        Path("bin").mkdir(exist_ok=True)
        Path("bin/ordeal").write_text(SCRIPTED_ORDEAL)
        Path("bin/ordeal").chmod(0o755)
        for file, text in ("verdicts", json.dumps(verdicts)), ("seeds", ""), ("report.html", ""):
            Path(file).write_text(text)

    def make_source(self) -> None:
        """Creates a repository whose package.sh logs the file `version`, and copies the archive."""
        Path("source").mkdir()
        Path("source/package.sh").write_text(f'#!/bin/sh\ncat "$(dirname "$0")/version" >>"{Path.cwd()}/builds"\n'
                                             f'install -D -t "$1" "{self.archive}"*')
        Path("source/package.sh").chmod(0o755)
        self.shell("git init --quiet --initial-branch=main source; cd source; git config user.name a; "
                   "git config user.email a@example.org")

    def commit_source(self, version: str) -> str:
        Path("source/version").write_text(version)
        self.assertEqual(self.shell("cd source; git add .; git commit --quiet --message=version"), 0, self.output)
        return subprocess.check_output(["git", "-C", "source", "rev-parse", "HEAD"], text=True).strip()

    def test_a_regression_gets_the_seeds_that_it_needs_or_is_unproven(self) -> None:
        write_regression("", seeds=37)
        cases: list[tuple[dict[int, str], str, int, int, str]] = [
                ({}, "", 0, 37, "passed"),
                ({36: "invalid"}, "", 1, 37, "failure: `a/b/c: lost`"),
                ({3: "invalid"}, "--regression-budget 0s", 1, 5, "failure"),
                ({1: "unknown", 9: "unknown"}, "", 0, 39, "passed"),
                ({}, "--regression-budget 0s", 2, 5, "error: unproven: `5 of 5 runs are valid, which is too few: 37"),
                (dict.fromkeys(range(99), "unknown"), "", 2, 85, "error: `0 of 85 runs are valid"),
                ({2: "known"}, "", 0, 37, "skipped: known: `it shows a known failure (a/b/c)"),
                ({2: "known", 30: "invalid"}, "", 1, 37, "failure"),
                (dict.fromkeys(range(5), "error"), "", 255, 5, "error: `ordeal exited with 255")]
        for verdicts, flags, status, runs, junit in cases:
            with self.subTest(verdicts=verdicts, flags=flags):
                self.script_verdicts(verdicts)
                self.assertEqual(self.check(flags, GITHUB_ACTIONS="true"), status, self.output)
                self.assertEqual(Path("seeds").read_text().split(), [str(seed) for seed in range(runs)])
                self.assertIn(junit, junit_of_regression())
                is_unproven = "unproven" in junit
                self.assertEqual("**unproven**" in Path("ordeal-results/summary.md").read_text(), is_unproven)
                self.assertEqual("**unproven**" in self.output, is_unproven)

    def test_the_check_of_a_slow_target_searches_until_it_means_something(self) -> None:
        for enough, flags, status, budgets in [("2m", "", 0, ["2m"]), ("5m", "", 0, ["2m", "5m"]),
                                               ("1h", "", 2, ["2m", "5m", "15m"]), ("5m", "--budget 1m", 2, ["1m"])]:
            self.script_verdicts({"budget": enough})
            self.assertEqual(self.check(flags), status, self.output)
            self.assertEqual(re.findall(r"--budget=(\S+)", self.output), budgets)

    def test_a_regression_that_the_runner_cannot_run_is_unproven_and_does_not_pass(self) -> None:
        Path("short.yaml").write_text("{name: short, plans: [{scenario: ./write.yaml}], seeds: [1]}")
        Path("write.yaml").write_text(SURVIVING_WRITE)
        cuts_clients = SURVIVING_WRITE + "  - cut: {between: [M], and: [clients], duration: 1s}"
        for steps, clock, isolation, junit in [
                (SURVIVING_WRITE, "simulated", "auto", "passed"),
                (SURVIVING_WRITE, "simulated", "none", "skipped: passed only in real time: `it needs"),
                (cuts_clients, "real", "none", "unproven: `it cannot run"),
                (cuts_clients, "simulated", "none", "unproven: `it cannot")]:
            with self.subTest(steps=steps, clock=clock, isolation=isolation):
                write_regression(steps, seeds=2, clock=clock)
                status = self.check(ORDEAL_TARGET="raftd", ORDEAL_ISOLATION=isolation)
                self.assertEqual(status, 2 if "unproven" in junit else 0, self.output)
                self.assertIn(junit, junit_of_regression())

    def test_a_simulated_regression_still_finds_its_bug_without_namespaces(self) -> None:
        Path("toykv.py").write_text(Path("toykv.py").read_text().replace("if key in self.data else", "if False else"))
        write_regression(SURVIVING_WRITE, seeds=2, clock="simulated")
        self.assertEqual(self.check(ORDEAL_ISOLATION="none"), 1, self.output)
        self.assertIn("failure: `linearizable/", junit_of_regression())

    def test_the_known_file_of_init_applies_to_the_regressions_and_the_search(self) -> None:
        self.ordeal("init --ci github")
        write_regression(STALE_READ, seeds=2)
        template = Path("known.yaml").read_text()
        for entry, status, junit in [("{failure: exits/*}", 1, "failure"),
                                     ("{failure: linearizable/*, until: 2020-01-01}", 1, "failure"),
                                     ("{failure: linearizable/*}", 0, "known: `it shows a known failure")]:
            Path("known.yaml").write_text(f"{template}- {entry}")
            summary = self.github("check", status)
            self.assertIn(junit, junit_of_regression())
        self.assertIn("no new failure, 1 known", summary)
        self.ordeal("init --ci gitlab")
        self.assertIn(entry, Path("known.yaml").read_text())
        self.assertEqual({job["variables"]["ORDEAL_KNOWN"] for job in gitlab_jobs().values()}, {"known.yaml"})

    def test_only_the_later_shards_of_gitlab_leave_out_the_regressions(self) -> None:
        write_regression("", seeds=2)
        for name, shard in [("check: [release]", ""), ("check: [a 1/2, b 2/2]", ""), ("night 2/4", "2/4"),
                            ("night: [release] 1/2", "1/2"), ("night: [release] 2/2", "2/2")]:
            with self.subTest(name):
                self.script_verdicts({})
                self.assertEqual(self.check(CI_JOB_NAME=name, CI_NODE_INDEX="2", CI_NODE_TOTAL="4"), 0, self.output)
                self.assertEqual("".join(re.findall(r"--shard=(\S+)", self.output)), shard)
                self.assertIn("left to shard 1" if shard.startswith("2/") else "fixed.yaml`: passed", self.output)

    def test_the_checksum_is_found_beside_an_archive_whose_url_has_a_query_or_a_fragment(self) -> None:
        class Site(http.server.SimpleHTTPRequestHandler):
            def translate_path(self, path: str) -> str:
                is_allowed = path.endswith("?job=SECRET") or "?" not in path or path.startswith("/get?file=")
                return super().translate_path(path.replace("/get?file=", "/") if is_allowed else "/none")

            def log_message(self, *_: Any) -> None:
                pass

        site = functools.partial(Site, directory=str(self.archive.parent))
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), site))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        self.ordeal("init --ci gitlab")
        host, name = f"127.0.0.1:{server.server_port}", self.archive.name
        for url, status in [(f"{host}/{name}?job=SECRET", 0), (f"{host}/{name}?job=SECRET#a?b", 0),
                            (f"{host}/{name}#SECRET", 0), (f"{host}/get?file={name}", 0),
                            (f"{host}/none?job=SECRET", 254), (f"{host}/none?job=a@SECRET", 254),
                            (f"{host}/{name}?job=a SECRET", 254), (f"me:SECRET@{host}/{name}", 254)]:
            code = self.shell("python3 .gitlab/ordeal_ci.py install", ORDEAL_ARCHIVE=f"http://{url}")
            self.assertEqual(code, status, f"{url}: {self.output}")
        self.assertNotIn("SECRET", self.output)

    def test_a_git_revision_is_built_once(self) -> None:
        self.make_source()
        first = self.commit_source("1")
        self.shell("git -C source tag --annotate --message=a '$(touch${IFS}injected)'")
        self.commit_source("2")
        self.ordeal(f'init --ci gitlab --source "file://$PWD/source" --revision {first}')
        jobs = gitlab_jobs()
        for job in jobs.values():
            self.assertIn({"key": "ordeal-build", "paths": [".ordeal-ci/build"], "when": "always"}, job["cache"])

        def install(**variables: str) -> str:
            Path("builds").write_text("")
            code = self.shell("python3 .gitlab/ordeal_ci.py install", **jobs["ordeal-check"]["variables"] | variables)
            self.assertEqual(code, 0, self.output)
            return Path("builds").read_text()

        self.assertEqual([install(), install(), install(ORDEAL_SOURCE="file:///moved")], ["1", "", ""])
        for revision, built in [("main", "2"), ("main", ""), (first[:8], "1"), ("$(touch${IFS}injected)", "1"),
                                ("main", "2")]:
            self.assertEqual(install(ORDEAL_REVISION=revision), built, revision)
        self.commit_source("3")
        self.assertEqual(install(ORDEAL_REVISION="main"), "3")

    def test_the_job_of_github_builds_ordeal_without_an_archive(self) -> None:
        self.make_source()
        self.commit_source("1")
        self.ordeal('init --ci github --source "file://$PWD/source" --revision main')
        for _ in "built", "cached":
            self.assertIn("stale read", self.github("check", 1, archive=""))
        self.assertEqual(Path("builds").read_text(), "1")
        self.assertEqual(set(Path("output").read_text().split()), {f"key={os.listdir('.ordeal-ci/build')[0]}"})

    def test_a_wrong_source_is_named_without_its_credentials(self) -> None:
        self.make_source()
        self.commit_source("1")
        self.ordeal("init --ci gitlab")
        url, missing = f"file://{Path.cwd()}/source", f"file://me:SECRET@{Path.cwd()}/none?SECRET"
        for source, revision, message in [(url, "", "set ORDEAL_REVISION"), (missing, "", "set ORDEAL_REVISION"),
                                          (url, "--orphan=a", "has no tag"), (url, "0" * 40, "no branch or tag"),
                                          (missing, "main", "cannot read"), (missing, "0" * 40, "cannot clone"),
                                          ("--upload-pack=touch injected", "main", "cannot read")]:
            self.output = ""
            code = self.shell("python3 .gitlab/ordeal_ci.py install", ORDEAL_SOURCE=source, ORDEAL_REVISION=revision)
            self.assertEqual(code, 254, self.output)
            self.assertIn(message, self.output)
            self.assertNotIn("SECRET", self.output)

    def test_init_writes_a_source_as_text_and_commits_no_credentials(self) -> None:
        for source, revision in [("https://me:SECRET@example.org/o", "a"), ("https://SECRET@example.org/o", "a"),
                                 ("https://example.org/o?SECRET", "a"), ("${{ secrets.A }}", "a"), ("a", "$B")]:
            self.ordeal(f"init --ci github --source '{source}' --revision '{revision}'", 254)
        self.ordeal("init --ci github --source a", 254)
        self.assertNotIn("SECRET", self.output)
        self.assertEqual([*Path().glob(".github"), *Path().glob(".gitignore"), *Path().glob("known.yaml")], [])
        values = {"ORDEAL_SOURCE": 'ssh://git@example.org/a: "b" #c\nd: e', "ORDEAL_REVISION": "1e10"}
        for system in "github", "gitlab":
            self.ordeal(f"init --ci {system} --source '{values['ORDEAL_SOURCE']}' --revision 1e10")
        for variables in load(".github/workflows/ordeal.yml")["env"], gitlab_jobs()["ordeal-check"]["variables"]:
            self.assertEqual(variables | values, variables)

    def test_init_adds_the_store_to_gitignore_once(self) -> None:
        for before, after in [(None, b"/store/\n"), (b"a\n", b"a\n/store/\n"), (b"a", b"a\n/store/\n"),
                              (b"a\r\nb", b"a\r\nb\r\n/store/\r\n"), (b"store\r\n", b"store\r\n"),
                              (b"# store/\nrestore/\n\xe4\n", b"# store/\nrestore/\n\xe4\n/store/\n")]:
            if before:
                Path(".gitignore").write_bytes(before)
            for system in "github", "gitlab":
                self.ordeal(f"init --ci {system}")
                self.assertEqual(Path(".gitignore").read_bytes(), after)
            self.assertEqual(self.shell("git check-ignore store/latest"), 0)

    def test_init_does_not_ignore_source_code_in_a_directory_named_store(self) -> None:
        self.shell("mkdir store; touch store/log.go; git add store")
        self.ordeal("init --ci github")
        self.assertFalse(Path(".gitignore").exists())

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
                                ("spec: {inputs: {}}\n---\nstages:\n  - verify", "verify"), ("[", "test"),
                                (".a: &a [lint]\nstages: [*a, [verify, [ship]]]", "ship"),
                                ("stages: [[build, test], deploy]", "test")]:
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

    def test_a_pull_request_from_a_fork_never_passes_without_a_check(self) -> None:
        self.ordeal("init --ci github")
        steps = load(".github/workflows/ordeal.yml")["jobs"]["check"]["steps"]
        self.assertEqual(steps[-1]["with"]["archive"], "${{ env.ORDEAL_ARCHIVE }}")
        self.assertEqual([step for step in steps if "if" in step], [])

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
        self.make_source()
        self.ordeal("init --ci gitlab")
        for content in "old", "old", "new":
            Path("source/version").write_text(content)
            self.assertEqual(self.shell("python3 .gitlab/ordeal_ci.py install --source source"), 0, self.output)
        self.assertEqual(Path("builds").read_text(), "oldnew")

    def test_the_action_in_this_repository_finds_its_checkout(self) -> None:
        self.assertEqual(self.shell('python3 "$SCRIPT" build-key', SCRIPT=str(ROOT / "configs/ci/ordeal_ci.py")), 0)
        self.assertRegex(self.output, "^key=[0-9a-f]{32}$")

    def test_bad_inputs_are_named_and_never_executed(self) -> None:
        self.ordeal("init --ci github")
        for name, value, message in [("archive", "", "set ORDEAL_ARCHIVE"), ("archive", "none", "cannot read none"),
                                     ("sha256", "0" * 64, "has the checksum"), ("quick", "yes", "true or false"),
                                     ("regressions", "typo", "typo is not a directory"),
                                     ("regression-budget", "soon", "expected a duration"),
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
