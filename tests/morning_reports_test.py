#!/usr/bin/env python3
"""Tests that reports say plainly what happened, and lead somewhere: morning_reports_test.py ORDEAL"""
import json
import shutil
from pathlib import Path

from verdict_laws_test import ORDEAL, POWER_FAILURE, READ, Project, main, write

CATCH_UP = {"await": {"caught-up": ["n3"], "with": "n1", "within": "1s"}}
LAG = r"n3 never caught up: it stayed at index 5 for [\d.]+ s, while its leader n1 reached \d+"


class Reports(Project):
    def lagging_scenario(self, *steps):
        return self.scenario(write(1), {"sleep": "2s"}, *steps, nodes=3)

    def results(self):
        return json.loads((self.root / "store/latest/results.json").read_text())

    def test_a_follower_that_stays_behind_is_named_with_its_index_and_its_log_line(self):
        self.target(status="/status")
        for steps, fingerprint in ([], "convergence/no-fault"), ([CATCH_UP], "steps/"):
            self.build("advances")
            self.simulate(0, self.lagging_scenario(*steps))
            self.assertEqual((self.results()["title"], self.results()["outage"]), ("", None))
            self.build("n3-lags")
            self.simulate(1, self.lagging_scenario(*steps), says=LAG)
            self.expect(1, "report", "store/latest", says=LAG + r" Kept logging n3, [\d,]+ times: rejected <entry>")
            self.assertTrue(self.results()["fingerprint"].startswith(fingerprint), self.results()["fingerprint"])
            self.expect(0, "report", "store/latest", "--bundle", says="# target: " + LAG + r".*\.tar\.gz$")

    def test_a_status_with_only_the_required_fields_passes_the_check_of_the_target(self):
        self.build("minimal-status")
        self.target(status="/status")
        self.expect(0, "targets", "check", "./target.yaml", "--without-faults",
                    says="does not report commit_index.* `status: {path: /status, role: role, term: term}`")
        self.target(status={"path": "/status", "role": "role", "term": "term"})
        self.simulate(0, self.lagging_scenario())
        self.target(status={"path": "/status", "term": "term", "commit_index": "commit_index"})
        self.expect(255, "targets", "check", "./target.yaml", "--without-faults", says="FAIL status")

    def test_a_leader_in_term_0_gets_the_remedy_from_the_check_and_from_a_run(self):
        self.build("minimal-status", "term-0")
        self.target(status={"path": "/status", "role": "role", "term": "term"})
        self.expect(0, "targets", "check", "./target.yaml", "--without-faults",
                    says="Before a campaign: .* report the term plus 1 The target passed")
        self.simulate(2, self.lagging_scenario(), says="report the term plus 1")

    def test_after_a_fix_the_search_uses_the_own_target_file_while_it_exists(self):
        self.build("stale")
        test = self.scenario(write(1), write(2), READ)
        self.expect(1, "scenario", test, "--deterministic", "--run-dir=failed")
        self.build()
        again = "scenario", test, "--target=failed/target.yaml", "--deterministic"
        for command in again, ("replay", "failed", "--real-time", "--times=1"):
            self.expect(0, *command, says="next .* campaign general --target target.yaml")
        (self.root / "target.yaml").unlink()
        self.expect(0, *again, says="next .* campaign general --target failed/target.yaml")

    def test_a_failure_that_does_not_recur_is_counted_and_not_sent_back_to_shrink(self):
        self.build("stale")
        self.expect(1, "scenario", self.scenario(write(1), write(2), READ), "--run-dir=failed")
        self.build()
        self.expect(2, "shrink", "failed", "--regression", says="recurred in 0 of 12 runs.* next .* --bundle$")
        self.expect(1, "report", "failed", says="next .* --bundle$")
        self.assertNotIn("ordeal shrink", self.expect(0, "report", "failed", "--bundle"))

    def test_a_regression_test_starts_without_the_steps_that_never_ran(self):
        self.build("n3-lags")
        self.target(status="/status")
        steps = [write(1), {"sleep": "2s"}, CATCH_UP, *map(write, range(2, 12))]
        test = self.root / "long.yaml"  # a step is identified by its line
        test.write_text("name: long\ndescription: long\nnodes: 3\nexploratory: true\nsteps:\n" +
                        "".join(f"- {json.dumps(step)}\n" for step in steps))
        self.simulate(1, "./long.yaml")
        self.expect(0, "shrink", "store/latest", "--regression", "--budget=1ms", "--jobs=2",
                    says="scenario of 3 steps.* repeat .* --jobs 2 --test-count")

    def test_shrinking_ends_with_its_first_run_if_the_budget_is_over_and_names_a_changed_build(self):
        self.build("stale")
        self.expect(1, "scenario", self.scenario(write(1), write(2), READ, write(3)), "--run-dir=failed")
        shrink = ("shrink", "failed", "--regression", "--budget=1ms", "--jobs=1")
        self.assertNotIn("not the build", self.expect(0, *shrink, says="fails 1 of 1 "))
        with (self.root / "launch").open("a") as launcher:
            launcher.write("# rebuilt\n")
        self.expect(0, *shrink, says="launch is not the build that failed")

    def test_a_failure_from_real_time_is_searched_in_the_simulator_and_measured_in_real_time(self):
        launcher = (self.root / "launch").read_text()
        self.target(**{"log-alarms": ["ALARM"]})

        def alarm_if(condition):
            (self.root / "launch").write_text(launcher.replace("exec", f"{condition} && echo ALARM\nexec"))

        alarm_if("true")
        self.expect(1, "scenario", self.scenario(write(1)), "--run-dir=failed")
        for condition, is_simulated, says in [
                ("true", False, "simulator first.* fails with.* measuring the result in real time steps"),
                ("[ ! -d /run/ordeal-home ]", False, "did not show the failure.* fails with"),
                ("[ -d /run/ordeal-home ]", True, "starting again in real time.* only in the simulator")]:
            alarm_if(condition)
            output = self.expect(0, "shrink", "failed", "--regression", says=says)
            self.assertEqual("--deterministic --calibration" in output, is_simulated)
            self.assertEqual("simulated time" in (self.root / "failed/regression.yaml").read_text(), is_simulated)
        alarm_if("true")
        self.assertNotIn("simulator", self.expect(0, "shrink", "failed", "--regression", "--real-time"))

    def test_a_lost_write_is_not_shrunk_to_a_stale_read(self):
        self.build("forgets", "sometimes-stale")
        self.simulate(1, self.scenario(write(1), write(2), POWER_FAILURE, READ, READ), says="lost write")
        for flags, file in ([], "shrunk-scenario.yaml"), (["--regression"], "regression.yaml"):
            self.expect(0, "shrink", "store/latest", *flags)
            self.assertIn("power-failure", (self.root / "store/latest" / file).read_text())

    def long_scenario(self, *steps):
        """One step per line, since a step is identified by its line."""
        (self.root / "long.yaml").write_text("name: long\ndescription: long\nnodes: 1\nexploratory: true\nsteps:\n" +
                                             "".join(f"- {json.dumps(step)}\n" for step in steps))
        return "./long.yaml"

    def test_a_crash_that_a_timer_triggers_is_shrunk_to_its_cause_and_a_wait_without_running_all_steps(self):
        launcher = (self.root / "launch").read_text()
        timer = 'mkdir "$4/../started" || (sleep 25; kill -SEGV $$) &\nulimit -c 0\nexec'
        (self.root / "launch").write_text(launcher.replace("exec", timer))
        self.target(**{"elects-within": "30s"})
        filler = [step for value in range(2, 30) for step in ({"sleep": "1s"}, write(value))]
        self.simulate(1, self.long_scenario(write(1), {"kill": {"nodes": "n1", "duration": "10ms"}}, *filler))
        for flags in [], ["--regression"]:
            output = self.expect(0, "shrink", "store/latest", *flags, says=r"and a wait.* steps [23] \(originally")
            self.assertNotRegex(output, r"with (a scenario of )?\d\d steps")

    def test_a_failure_of_the_calibration_is_replayed_and_shrunk_with_its_faults(self):
        raftd = Path(ORDEAL).with_name("raftd")
        (self.root / "launch").write_text(f'#!/bin/sh\nmkdir "$NODE/started" || echo ALARM\nexec {raftd} "$@"\n')
        self.save("target", {"extends": "raftd", "binary": "${here}/launch", "environment": {"NODE": "${node-dir}"},
                             "log-alarms": ["ALARM"]})
        output = self.expect(1, *self.campaign(self.scenario(write(1))), says="FAILED calibration")
        suggested = output.rpartition(" shrink ")[2].strip("`\n").split()
        self.expect(1, "replay", suggested[0], "--times=1", says="same as the recorded run")
        self.assertEqual(suggested[1:3], ["--regression", "--budget"])
        self.expect(0, "shrink", *suggested[:3], "20m")  # on a busy machine, the suggested budget ends the search early
        regression = (self.root / suggested[0] / "regression.yaml").read_text()
        self.assertIn("- kill", regression)
        self.assertNotIn("- pause", regression)

    def test_a_slow_failure_gets_more_time_for_shrinking(self):
        self.build("stale")
        for duration, startup, budget in ("1s", 0, "2m"), ("7s", 0, "5m"), ("1s", 6, "5m"):
            launch = "exec ${binary} ${node} ${ip} ${first.ip} ${data}"
            self.target(command=["sh", "-c", f"sleep {startup}; {launch}"])
            self.simulate(1, self.scenario(write(1), {"sleep": duration}, write(2), READ))
            self.expect(1, "report", "store/latest", says=f"--regression --budget {budget}$")

    def test_an_explanation_without_time_for_one_run_names_the_flag_that_helps(self):
        self.build("stale")
        self.expect(1, "scenario", self.scenario(write(1), {"sleep": "2s"}, write(2), READ))
        self.expect(2, "explain", "store/latest", "--budget=1s", says="out of time .* larger --budget")

    def test_a_bundle_without_its_binary_names_the_flag_that_helps(self):
        shell = shutil.copy(shutil.which("dash") or shutil.which("sh"), self.root / "kvd")
        self.target(binary="${here}/kvd",
                    command=["${binary}", "${here}/launch", "${node}", "${ip}", "${first.ip}", "${data}"])
        self.build("stale")
        self.expect(1, "scenario", self.scenario(write(1), write(2), READ))
        self.expect(0, "report", "store/latest", "--bundle", "--to=bug.tar.gz",
                    says="does not contain kvd.* next .* replay bug.tar.gz --binary kvd$")
        shell.unlink()
        self.expect(254, "replay", "bug.tar.gz", "--trust", says="pass its path with --binary$")

    def test_replays_that_cannot_start_lead_to_the_check_of_the_target(self):
        self.simulate(0, self.scenario(write(1)))
        (self.root / "traits.txt").unlink()
        self.expect(255, "replay", "store/latest", "--real-time", "--times=1", says="next .* targets check target.yaml")


if __name__ == "__main__":
    main()
