#!/usr/bin/env python3
"""Tests the laws of docs/concepts/verdicts.md: verdict_laws_test.py ORDEAL [CLASS[.TEST]...]

Property takes a server with one defect, or its correct twin, and varies everything that must not change the verdict.
A new feature adds its dimension to DIMENSIONS. For a long run, set ORDEAL_LAWS_MINUTES, and optionally
ORDEAL_LAWS_SEED; a failure prints its seed. The other classes hold what does not combine with all dimensions.
"""
import contextlib
import itertools
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from types import SimpleNamespace

ORDEAL = os.path.abspath(sys.argv.pop(1))
STORE = Path(__file__).resolve().parent / "testdata/primary_store.py"
URL = "http://${ip}:8100/"

UNSAFE = ["stale", "forgets", "aborts", "panics", "asserts", "votes-twice", "races-once"]
UNAVAILABLE = ["read-only", "hangs", "pauses-writes"]
DIMENSIONS = {
    "form": ["plan", "scenario"],
    "topology": ["plain", "role", "sidecar", "groups"],
    "probes": [{}, {"status": "/status"}],
    "client": ["http", "adapter"],
    "clock": ["simulated", "simulated", "auto", "real"],
    "command": ["single", "campaign", "resumed", "rebuilt", "shards"],
    "later": [None, "wipe", "garbles"],
    "keys": [None, "sorts-keys"],
    "captures": [False, True],
    "alarm": ["store_1 lost an entry", {"matches": "store_1 .* entry"}],  # store_1 is also a password
    "workload": ["built-in", "built-in", "verifier", "history"],
    "isolation": ["required", "none"],  # only in real time
    "known": [None, "warns", "races-elsewhere", "n3-panics-once"],  # a second defect, which a campaign lists
}
KNOWN = [{"failure": "log-alarms/warn-slow-apply-loop/*"}, {"failure": "exits/panic-send-on-closed-channel/*"},
         {"failure": "sanitizers/data-race-in-main-compact-and-main-status/any-fault"}]


def sidecar(script, **keys):
    return {"nodes": "store", "votes": False, "stores": False, "serves": False, "command": ["sh", "-c", script],
            "ready": {"command": ["true"]}, **keys}


TOPOLOGIES = {
    "plain": {},
    "role": {"roles": {"store": {"count": 3}}},
    "sidecar": {"roles": {"store": {"count": 3}, "agent": sidecar("exec sleep 9999")}},
    "groups": {"roles": {"store": {"count": 3, "votes": False}}, "leader": None, "status": None, "group": "g0",
               "groups": {"list": {"http": URL + "groups"}, "status": ["term", "commit_index"]}},
}


def write(value, **keys):
    return {"invoke": {"at": "n1", "write": value, **keys}}


def fault(kind, nodes, at, duration=0.1, **keys):
    return {kind: {"targets": [nodes], "at": f"{at}s", "duration": f"{duration}s", **keys}}


READ = {"invoke": {"at": "n1", "read": "linearizable"}}
POWER_FAILURE = {"power-failure": {"nodes": "n1", "duration": "10ms"}}
LOAD = {"clients": 6, "rate": 60, "workload": {"name": "register", "keys": 2, "mix": {"cas": 0}}}
BOUNDS = {"recovery": {"within": "3s"}, "availability": {"within": "2s"}}


class Project(unittest.TestCase):
    """A directory with the server, a launcher and a target file."""
    environment = {}

    def setUp(self):
        self.enterContext(self.new_project())

    @contextlib.contextmanager
    def new_project(self):
        with tempfile.TemporaryDirectory() as directory:
            self.root = Path(directory) / "checkout"
            self.root.mkdir()
            shutil.copy(STORE, self.root)
            launcher = self.root / "launch"
            launcher.write_text(f'#!/bin/sh\nexec {sys.executable} -IS "${{0%/*}}/{STORE.name}" "$@"\n')
            launcher.chmod(0o755)
            self.build()
            self.target()
            yield

    def build(self, *traits):
        (self.root / "traits.txt").write_text(" ".join(filter(None, traits)))

    def save(self, name, keys):
        given = {key: value for key, value in keys.items() if value is not None}
        (self.root / f"{name}.yaml").write_text(json.dumps({"name": name, **given}))
        return f"./{name}.yaml"

    def target(self, **keys):
        self.save("target", {
            "binary": "${here}/launch", "command": ["${binary}", "${node}", "${ip}", "${first.ip}", "${data}"],
            "endpoint": "${ip}:8100", "calibration": "off", "elects-within": "2s", "election-timeout": "100ms",
            "leader": {"http": URL + "status", "field": "role", "equals": "leader", "term": "term"},
            "disk": {"corruptible": [{"files": "key-*", "kinds": ["bit-flip"]}]},
            "environment": {"DB_PASSWORD": "store_1"},
            "raft-events": {"log": "stdout"}, "client": "http",
            "http": {"responses": [{"is": "fail", "status": 503}], "write": {"url": "/write/${key}/${value}"},
                     "read": {"url": "/read/${key}", "value": "text", "responses": [{"is": "absent", "status": 404}]}},
            **keys})

    def plan(self, seconds, *faults, **keys):
        return self.save("plan", {"nodes": 3, "duration": f"{seconds}s", "timeout": "1500ms", **LOAD, **BOUNDS,
                                  "nemesis": {"faults": faults} if faults else None, **keys})

    def scenario(self, *steps, name="steps", **keys):
        return self.save(name, {"description": name, "nodes": 1, "steps": steps, **keys})

    def campaign(self, *tests, **keys):
        entries = [{"plan" if "plan" in test else "scenario": test, "times": 1} for test in tests]
        return "campaign", self.save("night", {"plans": entries, "seeds": [1], "jobs": 1, "explain": "no", "replays": 0,
                                               "deterministic": True, "keep": {"free": "1MiB"}, **keys})

    def start(self, *arguments, **options):
        has_target = arguments[0] in ("run", "scenario", "campaign") and arguments[1] != "merge"
        has_target &= not any(argument.startswith("--target") for argument in arguments)
        return subprocess.Popen([ORDEAL, *arguments, *["--target=./target.yaml"] * has_target], cwd=self.root,
                                env={**os.environ, **self.environment}, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, **options)

    def expect(self, code, *arguments, says=""):
        process = self.start(*arguments)
        output = process.communicate()[0]
        self.assertIn(process.returncode, code if isinstance(code, tuple) else (code,), output)
        self.assertRegex(" ".join(output.split()), says or ".")
        return output

    def simulate(self, code, test, says=""):
        self.expect(code, "run" if "plan" in test else "scenario", test, "--deterministic", "--seed=1", says=says)

    def interrupt_after_first_run(self, *arguments):
        with self.start(*arguments) as process:
            any(re.match(r" +1  ", line) for line in process.stdout)
            process.kill()

    def move_checkout(self):
        self.root = self.root.rename(self.root.with_name(self.root.name + "-elsewhere"))


class Property(Project):
    def describe(self, case):
        keys = {"log-alarms": [case.alarm, "slow apply"], **case.probes, **TOPOLOGIES[case.topology]}
        if case.client == "adapter":
            keys.update(client="adapter", adapter=["${here}/launch"], http=None)
        if case.captures:
            keys["setup"] = [{"at": "each", "http": URL + "id", "capture": {"server": {"matches": r"(\S+)"}}}]
        if case.workload != "built-in":
            check = {"verifier": ["${here}/launch", "verify"], "history": "history.jsonl"}[case.workload]
            keys["test"] = {"driver": ["${here}/launch", "drive"], case.workload: check}
        self.target(**keys)

    def expose(self, case):
        """Writes a test that shows the defect. A wipe follows, unless it would rightly excuse the defect."""
        wipes = case.later == "wipe" and case.defect != "read-only" and case.workload == "built-in"
        is_outage = case.defect in ("hangs", "pauses-writes")
        if case.form == "plan":
            seconds = 19 if is_outage else 4
            faults = [] if is_outage else [fault("power-failure", ["n1"], 1.5)]
            faults += [fault("corrupt-file", ["n3"], seconds - 1, kinds=["wipe"])] * wipes
            return self.plan(seconds, *faults, rate=200 // seconds, workload={**LOAD["workload"], "keys": 20})
        if case.workload != "built-in":
            return self.scenario({"sleep": "1500ms"}, POWER_FAILURE, {"sleep": "1s"}, nodes=3)
        patient_read = {"invoke": {**READ["invoke"], "expect": ["ok", "fail", "info"]}}
        steps = [write(1), write(2), READ, POWER_FAILURE, {"sleep": "1s"}, patient_read]
        wipe = [{"corrupt-file": {"nodes": "n3", "kind": "wipe", "duration": "100ms"}}] * wipes
        if is_outage:
            return self.scenario({"sleep": "18s"}, *wipe, nodes=3, load={**LOAD, "rate": 10, "timeout": "3s"})
        return self.scenario(*steps, *wipe, nodes=3)

    def check(self, case):
        known = None if case.command == "single" else case.known
        traits = [case.keys, known] + [case.defect, case.later] * case.is_broken
        (self.root / "known.yaml").write_text(json.dumps(KNOWN))
        code = int(case.is_broken)
        simulates = case.clock == "simulated" or (case.clock == "auto" and case.command == "single")
        self.environment = {"ORDEAL_ISOLATION": "required" if simulates else case.isolation}
        self.build(*traits)
        self.describe(case)
        test = self.expose(case)
        if case.command == "single":
            return self.expect(code, "run" if case.form == "plan" else "scenario", test, f"--seed={case.seed}",
                               *["--deterministic"] * simulates)
        filler = self.scenario(*[write(1)] * (case.workload == "built-in"), {"sleep": "500ms"}, name="filler", nodes=3)
        mode = {"simulated": True, "auto": "auto", "real": False}[case.clock]
        campaign = self.campaign(test, filler, seeds=[case.seed], deterministic=mode, replays=int(mode is not False),
                                 known="known.yaml")
        if case.command == "shards":
            for shard in "12":
                self.expect((0, 1, 2), *campaign, f"--shard={shard}/2", f"--store=shard-{shard}")
                self.move_checkout()
            return self.expect(code, "campaign", "merge", "shard-1", "shard-2", "--known=known.yaml")
        if case.command == "rebuilt":
            self.build(*[] if case.is_broken else [case.defect])
        if case.command != "campaign":
            self.interrupt_after_first_run(*campaign, "--shard=1/1")
        self.build(*traits)
        self.expect(code, *campaign, "--shard=1/1", "--resume")

    def test_the_verdict_depends_only_on_the_server(self):
        minutes = float(os.environ.get("ORDEAL_LAWS_MINUTES", 0))
        first, deadline = int(os.environ.get("ORDEAL_LAWS_SEED", 0)), time.monotonic() + 60 * minutes
        defects = UNSAFE + UNAVAILABLE
        for seed in itertools.count(first) if minutes else range(first, first + 2 * len(defects)):
            choose = random.Random(seed).choice
            case = SimpleNamespace(seed=seed, defect=defects[seed % len(defects)], is_broken=seed % 3 > 0,
                                   **{name: choose(values) for name, values in DIMENSIONS.items()})
            if case.defect in UNAVAILABLE:
                case.workload = "built-in"  # beside test commands, availability is waived
            if not minutes and (case.defect in UNAVAILABLE or not case.is_broken):
                case.clock = "simulated"  # an overloaded machine rightly makes these inconclusive
            with self.subTest(case), self.new_project():
                self.check(case)
            if minutes and time.monotonic() > deadline:
                return print(f"checked the seeds {first} to {seed}")


class Images(Project):
    def images(self, code, traits, says, nodes=1):
        self.build("rewrites-index", *traits)
        for clock in [], ["--deterministic"]:
            with self.subTest(clock):
                self.expect(code, "scenario", self.scenario(write(1), write(2), nodes=nodes), "--sweep", "--images",
                            *clock, says=says)

    def test_a_run_confirms_that_a_node_cannot_start_after_a_crash(self):
        self.images(1, ["checks-index"], r"the index is incomplete.* [1-9]\d* confirmed by a run, 0 not")

    def test_a_node_that_sleeps_or_hangs_before_it_listens_has_not_recovered(self):
        for trait, says in ("sleeps-on-index", "the index is incomplete"), ("hangs-on-index", "no probe write"):
            self.build("rewrites-index", "checks-index", trait)
            self.expect(1, "scenario", self.scenario(write(1), write(2), nodes=1), "--sweep", "--images",
                        "--deterministic", says=says + ".* 1 confirmed by a run")

    def test_a_node_that_tolerates_the_same_files_passes(self):
        self.images(0, [], r"(\d+) of \1 crash points were tried .* No image showed a symptom")

    def test_an_image_alone_fails_nothing(self):
        self.images(0, ["checks-index", "repairs-index"], "not confirmed: .* cluster recovered.* 0 confirmed", nodes=2)

    def test_a_node_that_needs_its_peers_is_no_candidate(self):
        self.images(2, ["needs-peer"], "of no use .* No image showed a symptom", nodes=3)

    def test_a_node_that_waits_for_its_peers_is_not_tried(self):
        self.build("rewrites-index", "checks-index", "awaits-peer")
        self.expect(2, "scenario", self.scenario(write(1), write(2), nodes=3), "--sweep", "--images", "--deterministic",
                    says="of no use .* does not open the port")

    def test_an_outage_while_images_are_taken_is_no_failure(self):
        self.build("pauses-writes")
        test = self.scenario(*[step for value in range(40) for step in (write(value), {"sleep": "500ms"})])
        self.expect(0, "scenario", test, "--sweep", "--images", "--deterministic")
        self.expect(1, "scenario", test, "--sweep", "--aim=unlink", says="no write succeeded")

    def test_a_resumed_sweep_tries_the_images_for_which_there_was_no_time(self):
        self.build("rewrites-index", "checks-index")
        test = self.scenario(write(1), write(2), {"sleep": "60s"})
        sweep = "scenario", test, "--sweep", "--images", "--deterministic"
        self.expect(2, *sweep, "--budget=60s", says="0 of \\d+ crash points")
        self.expect(1, *sweep, "--resume", says="the index is incomplete")

    def test_a_campaign_reports_the_confirming_run_in_real_time(self):
        self.target(nodes=1)
        campaign = "campaign", self.save("night", {"plans": [{"scenario": "images", "aim": ["replication"]}],
                                                   "explain": "no", "keep": {"free": "1MiB"}})
        self.build("rewrites-index", "checks-index")
        self.expect(1, *campaign, "--real-time", says="FAILED images.* Crash images: FAILED")
        self.build("rewrites-index")
        self.expect(0, *campaign, "--real-time", says=r"Crash images: (\d+) of \1 crash points")


class Campaigns(Project):
    def sweep(self, code, test, *flags, says=""):
        self.expect(code, "scenario", test, "--sweep", "--jobs=1", *flags, says=says)

    def test_a_failure_of_the_trial_counts(self):
        for trait, code in ("stale", 1), ("aborts", 1), (None, 0):
            self.build(trait)
            self.expect(code, *self.campaign(self.scenario(write(1), READ), deterministic="auto", replays=1),
                        says="FAILED simulation trial" * code)

    def test_a_storm_fails_only_a_broken_server(self):
        self.target(nodes=1)
        for trait, code in ("stale", 1), ("aborts", 1), (None, 0):
            self.build(trait)
            self.expect(code, *self.campaign("storm", seeds=[1, 2], replays=1), "--stop-on-failure")

    def test_a_failure_of_the_calibration_counts(self):
        self.build("races-once")
        self.target(calibration=None, nodes=1)
        self.expect(1, *self.campaign(self.scenario(write(1))), says="FAILED calibration")

    def test_what_the_simulator_rejects_runs_in_real_time(self):
        full_disk = self.scenario(write(1), {"disk-full": {"as": "f", "nodes": "n1"}},
                                  write(2, expect=["ok", "fail"]), {"heal": "f"}, READ, name="full")
        for trait, code in ("ignores-errors", 1), (None, 0):
            self.build("needs-ipc", trait)
            self.expect(code, *self.campaign(self.scenario(write(1)), full_disk, deterministic="auto"),
                        says="repeating run 2 in real time")

    def test_a_sweep_tries_only_what_it_is_aimed_at(self):
        self.build("rewrites-index", "checks-index")
        test = self.scenario(write(1))
        self.sweep(0, test, "--aim=rename", "--aim=restart", says="All 2 disturbances aimed at rename and restart")
        self.sweep(1, test, "--aim=write index", says="the index is incomplete")
        self.sweep(2, test, "--aim=unlink", says='no disturbance matches the aim "unlink"')

    def test_a_failure_of_an_earlier_sweep_counts(self):
        self.build("ignores-errors")
        self.target(nodes=1)
        self.sweep(1, "random")
        self.expect(1, *self.campaign("sweep", replays=1), says="FAILED earlier sweep")

    def test_a_sweep_resumes_in_another_checkout_but_not_with_another_build(self):
        test = self.scenario(write(1))
        self.sweep(0, test, "--shard=1/6")
        self.move_checkout()
        [journal] = self.root.glob("store/sweeps/*/*.jsonl")
        results = journal.read_text().split()
        self.sweep(0, test, "--shard=1/6", "--resume", says=r"^(?!.*has changed).* [1-9]\d* of \d+ disturbances")
        self.assertEqual([one.read_text().split() for one in self.root.glob("store/sweeps/*/*.jsonl")], [results])
        self.build("forgets")
        self.sweep(1, test, "--shard=1/6", "--resume", says="traits.txt has changed")

    def test_a_sweep_notices_a_switched_link_and_a_new_file(self):
        for version, traits in ("v1", ""), ("v2", "forgets"):
            (self.root / version).mkdir()
            (self.root / version / "traits.txt").write_text(traits)
            shutil.copy(STORE, self.root / version)
        (self.root / "launch").write_text(
            f'#!/bin/sh\ncd "${{0%/*}}/current"; cat ../settings; exec {sys.executable} -IS {STORE.name} "$@"')
        (self.root / "current").symlink_to("v1")
        sweep = self.scenario(write(1)), "--shard=1/20", "--resume"
        self.sweep(0, *sweep)
        (self.root / "settings").touch()
        self.sweep(0, *sweep, says="settings has changed")
        (self.root / "current").unlink()
        (self.root / "current").symlink_to("v2")
        self.sweep(1, *sweep, says="current/traits.txt has changed")

    def test_a_sweep_tells_a_touched_or_tested_file_from_an_output(self):
        (self.root / "launch").write_text(
            '#!/bin/sh\ncd "${0%/*}"; touch traits.txt; echo >>starts; wc starts; [ -f debug.flag ] && set -x\n'
            f'exec {sys.executable} -IS {STORE.name} "$@"')
        sweep = self.scenario(write(1)), "--shard=1/20", "--resume"
        self.sweep(0, *sweep)
        self.sweep(0, *sweep, says="^(?!.*has changed)")
        (self.root / "debug.flag").touch()
        self.sweep(0, *sweep, says="launch has changed")
        self.build("forgets")
        self.sweep(1, *sweep, says="traits.txt has changed")

    def test_results_of_different_builds_are_not_combined(self):
        campaign = self.campaign(self.scenario(write(1)), seeds=list(range(6)))
        self.interrupt_after_first_run(*campaign)
        self.expect(0, *campaign, "--shard=1/2", "--store=a")
        self.build("sorts-keys")
        self.expect(254, *campaign, "--resume", says="traits.txt has changed")
        self.expect(0, *campaign, "--shard=2/2", "--store=b")
        self.expect(2, "campaign", "merge", "a", "b", says="different builds")

    def test_a_known_crash_hides_no_other_crash(self):
        (self.root / "known.yaml").write_text("- failure: exits/sigabrt/*")
        for trait, code in (None, 0), ("n2-panics-later", 1):
            self.build("crashes-once", trait)
            self.expect(code, *self.campaign(self.scenario(write(1), {"sleep": "3s"}, nodes=2), known="known.yaml",
                                             replays=1), says="exits/panic-index" if code else "1 known")

    def test_a_known_race_hides_no_other_race(self):
        (self.root / "known.yaml").write_text("- failure: sanitizers/data-race-in-main-apply-and-main-status/any-fault")
        for trait, code in (None, 0), ("races-elsewhere", 1):
            self.build("races", trait)
            self.expect(code, *self.campaign(self.scenario(write(1)), known="known.yaml", replays=1))
        self.target(sanitizers=False)
        self.simulate(0, self.scenario(write(1)))


class Runs(Project):
    def test_opening_an_existing_file_for_writing_does_not_disable_a_power_failure(self):
        for trait, code in (None, 0), ("forgets", 1):
            self.build(trait, "reopens")
            self.expect(code, "scenario", self.scenario(write(1), POWER_FAILURE, {"sleep": "1s"}, READ))

    @unittest.skipUnless(os.uname().machine == "x86_64", "needs the x32 system calls")
    def test_a_power_failure_that_can_discard_nothing_gives_no_pass(self):
        self.build("forgets", "calls-32-bit", "feigns-failover")
        self.expect(2, "scenario", self.scenario(write(1), POWER_FAILURE, {"sleep": "1s"}, READ),
                    says="could not discard all unsynced writes .*32-bit")
        self.expect(0, "targets", "check", "./target.yaml", says="- power-failure durability was not tested")

    def test_a_pass_names_the_mapped_file_that_a_power_failure_missed(self):
        self.build("maps-a-large-file")
        self.expect(0, "scenario", self.scenario(write(1), POWER_FAILURE, {"sleep": "1s"}, READ),
                    says="could not discard all unsynced writes .*writes to large")

    def test_followers_that_stop_forwarding_fail_with_any_client_if_the_target_says_that_they_forward(self):
        steps = self.scenario({"sleep": "3s"}, {"await": {"clients": "continue"}}, nodes=3, load={**LOAD, **BOUNDS})
        for client in {}, {"client": "adapter", "adapter": ["${here}/launch"], "http": None}:
            for trait, forwards, code in (None, True, 0), ("stops-forwarding", True, 1), ("stops-forwarding", False, 0):
                self.build(trait)
                self.target(**client, **{"forwards-writes": forwards})
                self.simulate(code, steps, says="although new clients could write at n1" * code)

    def test_a_paused_load_does_not_hide_a_slow_election(self):
        steps = [write(1), {"sleep": "1s"}, {"load": "pause"}, {"kill": "n1"}, {"start": "n1"},
                 {"await": {"leader": "L", "within": "10s"}}, write(2), {"load": "resume"}, {"sleep": "1s"}]
        for trait, code in (None, 0), ("elects-slowly", 1):
            self.build(trait)
            self.simulate(code, self.scenario(*steps, exploratory=True, load={**LOAD, **BOUNDS}),
                          says="no write succeeded" * code)

    def test_roles_do_not_change_what_availability_demands(self):
        broken_undo = {"drain": {"do": [{"http": URL + "id"}], "undo": [{"http": URL + "missing"}]}}
        pauses = [fault("pause", ["n2"], second) for second in range(1, 10)]
        cases = [("pauses-writes", 10, pauses, 1), (None, 10, [fault("kill", "all", 2, 7)], 2), ("deadlocks", 2, [], 1),
                 ("deadlocks", 4, [{"action": {"at": "200ms", "duration": "100ms"}}], 2)]
        for topology, (trait, seconds, faults, code) in itertools.product(("plain", "sidecar"), cases):
            with self.subTest((topology, trait, faults)):
                self.build(trait)
                self.target(actions=broken_undo, **TOPOLOGIES[topology])
                self.simulate(code, self.plan(seconds, *faults), says="(unavailable|not-exercised) availability")

    def test_every_group_must_converge_and_accept_a_write(self):
        self.target(**TOPOLOGIES["groups"])
        for trait, says in ("read-only-group", "no write to group g1"), ("lags-in-group", "in group g1"), (None, ""):
            self.build(trait)
            self.simulate(int(bool(trait)), self.scenario(write(1), POWER_FAILURE, READ, nodes=3), says=says)

    def test_the_final_write_needs_no_other_keys_than_the_load(self):
        self.build("integer-keys")
        self.simulate(0, self.plan(3), says="valid final-write")

    def test_a_wipe_excuses_what_follows_it(self):
        self.build("aborts")
        for kill_at, code in (1, 1), (3, 2):
            self.simulate(code, self.plan(4, fault("kill", ["n2"], kill_at),
                                          fault("corrupt-file", ["n3"], 2, kinds=["wipe"])))

    def test_a_role_may_restart_after_an_exit_but_not_after_a_crash(self):
        panic = r"printf 'panic: nil map\n\ngoroutine 1 [running]:\nmain.route()\n'"
        for ending, on_exit, code in [("kill -9 $$", "fail", 1), (panic + " >&2; exit 2", "restart", 1),
                                      (panic + "; exit 2", "restart", 1), (panic + "; seq 99; exit 2", "restart", 0)]:
            self.target(roles={"store": {"count": 1}, "agent": sidecar("sleep 1; " + ending, **{"on-exit": on_exit})})
            self.simulate(code, self.scenario(write(1), {"sleep": "2s"}))

    def test_an_action_that_works_does_not_hide_one_that_never_does(self):
        self.target(actions={"works": {"do": [{"http": URL + "id"}]}, "split": {"do": [{"http": URL + "missing"}]}})
        self.simulate(2, self.plan(3, nemesis={"interval": "200ms", "duration": "50ms", "faults": ["action"]}),
                      says="action split never took effect")

    def test_an_assertion_of_a_setup_step_counts(self):
        for holds, code in (False, 1), (True, 0):
            line = json.dumps({"antithesis_assert": {"assert_type": "always", "hit": True, "condition": holds}})
            report_then_truncate = ('file=$ANTITHESIS_SDK_LOCAL_OUTPUT; echo "$0" >$file; '
                                    'while [ -e $file ] && [ ! -L $file ]; do sleep 0.01; done; (: >$file)')
            self.target(setup=[{"command": ["sh", "-c", report_then_truncate, line]}])
            self.simulate(code, self.scenario(write(1)))
            self.expect(code, "scenario", self.scenario(write(1)))

    def test_an_assertion_counts_if_its_file_is_created_exclusively(self):
        line = json.dumps({"antithesis_assert": {"assert_type": "always", "hit": True, "condition": False}})
        agent = sidecar(f"set -C; echo '{line}' >$ANTITHESIS_SDK_LOCAL_OUTPUT; exec sleep 9999")
        self.target(roles={"store": {"count": 1}, "agent": agent})
        self.simulate(1, self.scenario(write(1)), says="assertions:")

    def test_a_bundle_lists_its_settings_and_a_regression_test_gets_its_own_file(self):
        self.build("forgets")
        self.target(environment={"JOIN_PHRASE": "unrecognized"}, files={"site.xml": "<a/>"})
        self.simulate(1, self.scenario(write(1), POWER_FAILURE))
        self.expect(0, "report", "store/latest", "--bundle", "--to=bug.tar.gz", says=r"review .*JOIN_PHRASE.*site\.xml")
        self.expect(0, "shrink", "store/latest", "--regression", "--to=lost-write.yaml")
        self.assertTrue((self.root / "lost-write.yaml").exists())
        self.assertFalse((self.root / "regression.yaml").exists())


class Points(Project):
    CALLS = """
import os, sys, time
os.chdir(sys.argv[1])
time.sleep(float(sys.argv[2]))
here = os.open(".", os.O_RDONLY)
for directory in None, here:
    os.mkdir("d", dir_fd=directory)
    file = os.open("d/a", os.O_CREAT | os.O_WRONLY, dir_fd=directory)
    os.write(file, b"x"), os.pwrite(file, b"x", 1), os.writev(file, [b"x"]), os.fdatasync(file)
    os.ftruncate(file, 1), os.truncate("d/a", 0), os.fsync(file)
    os.link("d/a", "d/b", src_dir_fd=directory, dst_dir_fd=directory), os.symlink("a", "d/c", dir_fd=directory)
    os.rename("d/a", "d/c", src_dir_fd=directory, dst_dir_fd=directory)
    os.unlink("d/b", dir_fd=directory), os.unlink("d/c", dir_fd=directory), os.rmdir("d", dir_fd=directory)
"""
    VERBS = {"create": "mkdir|open|link|symlink", "write": "p?write", "sync": "f(data)?sync", "truncate": "f?truncate",
             "rename": "rename", "unlink": "unlink|rmdir"}

    def test_the_listed_points_are_the_calls_that_strace_sees(self):
        program = [sys.executable, "-IS", "-c", self.CALLS]
        trace = subprocess.run(["strace", "-y", *program, self.root, "0"], capture_output=True, text=True, check=True)
        expected = [f"{verb} {paths[-1]}" for line in trace.stderr.splitlines() for verb, calls in self.VERBS.items()
                    if re.match(calls, line) and (paths := re.findall(r'["/](d(?:/\w)?)[">]', line))]
        self.assertEqual(len(expected), 30)
        self.target(roles={"store": {"count": 1}, "agent": {
            **sidecar(""), "command": ["sh", "-c", '"$@"; exec sleep 9999', "sh", *program, "${data}", "2"]}})
        never = {"kill": {"as": "k", "nodes": "n1", "when": {"file-operation": "never", "at": "n1"}, "within": "4s"}}
        self.simulate(2, self.scenario(write(1), never, {"await": {"injected": "k"}}))
        points = json.loads((self.root / "store/latest/points.json").read_text())
        self.assertEqual([point["name"] for point in points], expected)


def main():
    doctor = subprocess.run([ORDEAL, "doctor"], capture_output=True)
    if doctor.returncode and "ORDEAL_REQUIRE_SANDBOX" not in os.environ:
        print("skipped: `ordeal doctor` finds that this machine lacks namespaces or a kind of fault")
        sys.exit(77)
    unittest.main()


if __name__ == "__main__":
    main()
