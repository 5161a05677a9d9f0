#!/usr/bin/env python3
"""Tests that a known failure hides nothing, that green means tested, and that red is true: findings_test.py ORDEAL"""
import json
import sys
from pathlib import Path

from verdict_laws_test import LOAD, ORDEAL, POWER_FAILURE, READ, TOPOLOGIES, URL, Project, fault, main, sidecar, write

RAFTD = Path(ORDEAL).with_name("raftd")
PATIENT_READ = {"invoke": {**READ["invoke"], "expect": ["ok", "fail", "info"]}}
COMMANDS = {"driver": ["${here}/launch", "drive"], "verifier": ["${here}/launch", "verify"], "within": "10s"}


class Findings(Project):
    def results(self):
        return json.loads((self.root / "store/latest/results.json").read_text())

    def summary(self, name="campaign.json"):
        return max(self.root.glob(f"store/campaigns/night/*/{name}"), key=lambda file: file.stat().st_mtime).read_text()

    def stored_bytes(self):
        return b"".join(file.read_bytes() for file in (self.root / "store").rglob("*") if file.is_file())

    def expect_report(self, code, test, says):
        self.simulate(code, test)
        self.expect(code, "report", "store/latest", says=says)

    def restart(self):
        return self.scenario(write(1), write(2), PATIENT_READ, POWER_FAILURE, {"sleep": "1s"}, PATIENT_READ,
                             exploratory=True)


class Bugs(Findings):
    """The server gives up for one of two reasons, which only its log tells apart."""

    def setUp(self):
        super().setUp()
        launcher = self.root / "launch"
        launcher.write_text(launcher.read_text().replace("exec ", """echo "$$ has started with $DB_PASSWORD"
[ -z "$CAUSE" ] || (sleep 1; echo "12:00:01 $CAUSE 7 with $DB_PASSWORD"; sleep 1; echo gave up) &
exec """))
        self.target(**{"log-alarms": ["gave up"], "knobs": {"cause": {
            "none": [], "listener": {"environment": {"CAUSE": "the listener stopped on port"}},
            "snapshot": {"environment": {"CAUSE": "no snapshot for peer"}}}}})
        self.tests = [self.scenario(write(1), {"sleep": "3s"}, name=f"test-{number}", knobs={"cause": cause})
                      for number, cause in enumerate(["listener", "snapshot", *["none"] * 5])]

    def bugs(self, code, known=(), says=""):
        self.expect(code, *self.campaign(*self.tests, seeds=[1, 2], known=list(known)), says=says)
        return {"listener" if "listener" in str(bug["evidence"]) else "snapshot": bug
                for bug in json.loads(self.summary())["bugs"]}

    def test_two_causes_of_one_fingerprint_are_two_bugs_that_can_be_accepted_separately(self):
        first = self.bugs(1, says="2 new failures")
        for cause, bug in first.items():
            self.assertEqual((bug["fingerprints"], len(bug["runs"])), (["log-alarms/gave-up/no-fault"], 2))
            self.assertRegex((self.root / "store" / bug["brief"]).read_text(),
                             rf"stdout.log:\d+: .*{cause}.* 7 with \d+ \(in 0 of 10 passed runs\)")
            self.assertIn(bug["id"], self.summary("junit.xml"))
            report = (self.root / "store" / bug["runs"][0]["folder"] / "report.html").read_text()
            self.assertRegex(report, rf'(?s)id="unusual".*?logs.html#n1/stdout.log:\d+".*?{cause}')
        for file in self.root.glob("store/campaigns/night/*/*.*"):
            self.assertNotIn("store_1", file.read_text(), file)
        entry = {"failure": "log-alarms/gave-up/*", "log": "no snapshot for peer"}
        second = self.bugs(1, [entry], says="1 new failure, 1 known")
        self.assertEqual({cause: (bug["id"], bug["status"]) for cause, bug in second.items()},
                         {"listener": (first["listener"]["id"], "recurring"),
                          "snapshot": (first["snapshot"]["id"], "known")})
        self.assertIn('target: target, log: "no snapshot for peer', first["snapshot"]["known_entry"])
        self.bugs(1, [{**entry, "target": "another"}], says="2 new failures")
        self.bugs(0, [{"failure": "log-alarms/*"}], says="covers runs that look like 2 different bugs")
        self.expect_report(1, self.tests[0], says=r"Unusual: .*the listener stopped.* brief .*brief.txt")


class KnownFailures(Findings):
    def campaign_that_knows(self, code, test, *fingerprints, says=""):
        (self.root / "known.yaml").write_text(json.dumps([{"failure": one} for one in fingerprints]))
        return self.expect(code, *self.campaign(test, known="known.yaml", replays=1), says=says)

    def test_a_campaign_fails_for_the_second_bug_alone_and_passes_once_that_is_fixed(self):
        self.target(**{"log-alarms": ["slow apply", "lost an entry", "panic:"]})
        for known, others, fingerprint in [
                ("warns", ["warns", "forgets"], "linearizable/lost-write/nodes"),
                ("warns", ["warns", "panics-at-restart"], "exits/panic-assignment-to-entry-in-nil-map/nodes"),
                ("warns", ["warns", "leaderless"], "liveness/no-recovery/nodes"),
                ("sometimes-stale", ["sometimes-stale", "forgets"], "linearizable/lost-write/nodes"),
                ("panics-at-restart", ["leaderless"], "liveness/no-recovery/nodes"),
                ("leaderless", ["panics-at-restart"], "exits/panic-assignment-to-entry-in-nil-map/nodes"),
                ("crashes-once", ["crashes-once", "read-only"], "final-write/no-fault")]:
            with self.subTest((known, others)):
                test = self.scenario(write(1), {"sleep": "3s"}) if known == "crashes-once" else self.restart()
                self.build(known)
                self.simulate(1, test)
                listed = self.results()["fingerprint"]
                self.campaign_that_knows(0, test, listed, says="no new failure, 1 known")
                self.build(*others)
                self.campaign_that_knows(1, test, listed, says="1 new failure.* Next: .* shrink")
                new = [one["fingerprint"] for one in json.loads(self.summary())["failures"] if not one["known"]]
                self.assertEqual(new, [fingerprint])

    def test_the_log_of_an_entry_excuses_no_crash_of_a_later_life(self):
        script = 'if mkdir "$4/first"; then echo "no snapshot 7 for peer"; timeout 1 "$0" "$@"; echo "panic: a" >&2; '
        script += 'exit 2; fi; exec "$0" "$@"'
        self.target(command=["sh", "-c", script, "${binary}", "${node}", "${ip}", "${first.ip}", "${data}"])
        known = [{"failure": "exits/*", "log": "no snapshot * for peer"}]
        for trait, codes in (None, (0, 2)), ("aborts", 1):
            self.build(trait)
            self.expect(codes, *self.campaign(self.plan(4, fault("kill", ["n1"], 1.5), nodes=1), known=known))

    def test_a_frequent_alarm_hides_no_later_one(self):
        self.target(**{"log-alarms": ["slow apply", "lost an entry"]})
        self.build("warns", "panics")
        self.campaign_that_knows(1, self.scenario(write(1), nodes=2), "log-alarms/warn-slow-apply-loop/*",
                                 says="1 new failure, 1 known.* new `log-alarms/panic-")

    def test_a_known_stale_read_hides_no_loss_that_later_writes_overwrite(self):
        test = self.plan(6, fault("power-failure", ["n1"], 3), workload={**LOAD["workload"], "keys": 10})
        for traits, code in [(["stale-early"], 0), (["forgets"], 1), (["stale-early", "forgets"], 1),
                             (["randomly-stale"], 0), (["randomly-stale", "forgets"], 1)]:
            self.build(*traits)
            self.campaign_that_knows(code, test, "linearizable/stale-read/*", says="`linearizable/lost-write`" * code)

    def test_a_known_anomaly_hides_no_other_of_the_same_check(self):
        self.target(status="/status")
        for trait, says in [(None, "1 known"), ("diverges", "new `status/states-differ"),
                            ("two-leaders", "new `status/two-leaders")]:
            self.build("term-falls", trait)
            self.campaign_that_knows(1 if trait else 0, self.plan(4), "status/term-fell/*", says=says)

    def test_a_known_violation_that_ends_its_check_leaves_a_run_inconclusive(self):
        self.target(consistency="sequential")
        (self.root / "known.yaml").write_text('[{failure: "sequential/*"}]')
        for trait, code, says in (None, 0, "3 runs passed"), ("sometimes-stale", 2, "sequential check cannot continue"):
            self.build(trait)
            self.expect(code, *self.campaign(self.plan(3), known="known.yaml", seeds=[1, 2, 3]), says=says)

    def test_a_known_panic_does_not_make_up_for_a_build_that_cannot_start(self):
        test = self.plan(4, fault("kill", ["n3"], 3))
        for traits, code in (["panics-at-restart"], 0), (["panics-at-start"], 2), (["panics-at-restart", "blind"], 2):
            self.build(*traits)
            self.campaign_that_knows(code, test, "exits/panic-assignment-to-entry-in-nil-map/*", "liveness/*",
                                     says="failed before both a write" if code else "1 known")

    def test_known_stale_reads_of_a_list_or_set_hide_no_loss(self):
        self.save("target", {"extends": "raftd", "binary": "${here}/server", "calibration": "off",
                             "environment": {"DATA": "${data}"}})
        faults = [{"partition": {"isolate": [["n3"]], "at": "0.5s", "duration": "1s"}},
                  fault("kill", ["n1", "n2", "n3"], 3)]
        for workload, known, loss in [("append", "list-append/stale-read/*", "list-append/lost-write"),
                                      ("set", "set/stale/*", "set/lost")]:
            for prelude, code in ("", 0), ('rm -r "$DATA"/*', 1):
                with self.subTest((workload, prelude)):
                    (self.root / "server").write_text(f'#!/bin/sh\n{prelude}\nexec {RAFTD} "$@"\n')
                    (self.root / "server").chmod(0o755)
                    test = self.plan(5, *faults, workload={"name": workload, "read": "local"})
                    self.campaign_that_knows(code, test, known, "status/*", "raft/*",
                                             says=f"(new|recurring) `{loss}" if code else "1 known")

    def test_a_known_alarm_does_not_make_up_for_a_test_that_did_not_work(self):
        self.target(**{"log-alarms": ["slow apply"]})
        self.build("warns")
        (self.root / "known.yaml").write_text('[{failure: "log-alarms/*"}]')
        for rate, code in (100, 0), (5, 2):
            self.expect(code, *self.campaign(self.plan(2, rate=rate), known="known.yaml", seeds=[1, 2, 3]),
                        says="none of the 3 runs of plan was conclusive: exercised" if code else "1 known")

    def test_a_known_assertion_hides_no_failure_of_the_verifier(self):
        self.target(test=COMMANDS)
        for trait, code in (None, 0), ("forgets", 1):
            self.build("asserts", trait)
            self.campaign_that_knows(code, self.plan(3, fault("power-failure", ["n1"], 1.5)), "assertions/*")

    def test_a_long_name_of_a_command_leaves_room_for_its_message(self):
        template = self.root / "tests/consistency-of-replicas-after-healing"
        template.mkdir(parents=True)
        self.target(test={"template": "${here}/tests"})
        fingerprints = set()
        for message in "a value is malformed", "a write is lost":
            for name, code in ("singleton_driver_load", "sleep 2"), ("finally_check_writes", f"echo {message}; exit 1"):
                (template / name).write_text(f"#!/bin/sh\n{code}\n")
                (template / name).chmod(0o755)
            self.simulate(1, self.plan(2, fault("kill", ["n1"], 1)))
            fingerprints.add(self.results()["fingerprint"])
        self.assertEqual(len(fingerprints), 2)

    def test_an_entry_that_matches_nothing_excuses_nothing_and_is_listed(self):
        self.build("forgets")
        self.campaign_that_knows(1, self.restart(), "linearizable/stale/nodes",
                                 says="1 new failure.* unused entry of the known failures: `linearizable/stale/nodes`")
        self.assertEqual(json.loads(self.summary())["unused_known"], ["linearizable/stale/nodes"])

    def test_the_next_command_shrinks_the_new_failure(self):
        self.build("sometimes-stale", "panics-at-restart")
        self.campaign_that_knows(1, self.restart(), "linearizable/stale-read/*")
        [run] = self.root.glob("store/campaigns/night/*/00001")
        self.expect(0, "shrink", str(run), "--regression", "--to=crash.yaml")
        self.assertIn("exits/panic-assignment", (self.root / "crash.yaml").read_text())

    def test_a_merge_may_list_other_failures_than_the_campaign_did(self):
        self.target(**{"log-alarms": ["slow apply"]})
        self.build("warns", "forgets")
        self.expect(1, *self.campaign(self.restart(), replays=1), says="2 new failures.* new `linearizable.* new `log-")
        for patterns, code in (["linearizable/*"], 1), (["linearizable/*", "log-alarms/*"], 0):
            (self.root / "known.yaml").write_text(json.dumps([{"failure": one} for one in patterns]))
            self.expect(code, "campaign", "merge", "store", f"--store=merged-{code}", "--known=known.yaml")


class Green(Findings):
    def test_an_entry_or_a_fault_that_never_reaches_a_verdict_makes_a_campaign_incomplete(self):
        self.target(test={**COMMANDS, "verifier": ["sh", "-c", "[ $(ls ${here}/restarted) ] && sleep 99; true"]})
        (self.root / "launch").write_text((self.root / "launch").read_text().replace(
            "exec", '[ -d "$4/started" ] && grep -q hangs "${0%/*}/traits.txt" && touch "${0%/*}/restarted"\n'
                    '[ -d "$4" ] && [ ! -d "$4/started" ] && rm -f "${0%/*}/restarted"\nexec'))
        tests = [self.scenario({"sleep": "1s"}, {kind: {"nodes": "n1", "duration": "10ms"}}, {"sleep": "1s"}, name=kind)
                 for kind in ("pause", "kill")]
        self.expect(0, *self.campaign(*tests, seeds=[1, 2, 3]))
        self.build("hangs")
        self.expect(2, *self.campaign(*tests, seeds=[1, 2, 3]),
                    says="none of the 3 runs of kill was conclusive: commands: .* 3 runs with kill faults")
        self.expect(0, *self.campaign(*tests, seeds=[1, 2]), says="2 inconclusive")

    def test_a_verifier_that_never_starts_makes_a_campaign_incomplete(self):
        driver = "until [ -e $ORDEAL_STOP_FILE ]; do curl -sm 1 --noproxy '*' http://10.77.0.1:8100/id; sleep 0.1; done"
        (self.root / "tests").mkdir()
        self.target(test={"template": "${here}/tests"})
        for verifier, code in ("true", 0), (f"{sys.executable} -ISc 'import kv_library'", 2):
            for name, script in ("serial_driver_a", driver), ("eventually_health", "true"), ("finally_data", verifier):
                (self.root / "tests" / name).write_text(f"#!/bin/sh\n{script}\n")
                (self.root / "tests" / name).chmod(0o755)
            self.expect(code, *self.campaign(self.plan(2, fault("pause", ["n1"], 0.2)), seeds=list(range(6))),
                        says="none of the .* finally_data was conclusive" if code else "passed")

    def test_a_history_must_end_with_a_successful_write(self):
        for last, code in ("ok", 0), ("fail", 2):
            events = [{"process": 0, "type": kind, "f": "write", "value": value}
                      for value, outcome in enumerate(["ok", last, last, last]) for kind in ("invoke", outcome)]
            (self.root / "writes.jsonl").write_text("\n".join(map(json.dumps, events)))
            self.target(test={"setup": ["cp", "${here}/writes.jsonl", "."], "history": "writes.jsonl",
                              "driver": ["${here}/launch", "drive"]})
            self.simulate(code, self.plan(2, fault("pause", ["n1"], 1)), says="last 3 writes failed" * bool(code))

    def test_without_namespaces_a_partition_stops_new_connections(self):
        self.environment = {"ORDEAL_ISOLATION": "none"}
        read = {"invoke": {**PATIENT_READ["invoke"], "at": "n2"}}
        test = self.scenario(write(1), read, {"cut": {"as": "c", "between": "n1", "and": "n2"}}, write(2), read,
                             {"heal": "c"}, nodes=3)
        for trait, code in (None, 0), ("falls-back", 1):
            self.build(trait)
            self.expect(code, "scenario", test, says="stale read" * code)

    def test_the_log_of_a_run_that_the_simulator_rejects_shows_no_secret(self):
        (self.root / "password").write_text("open-sesame-77")
        self.build("logs-password", "needs-ipc")
        self.target(setup=[{"when": "before-start", "at": "first", "command": ["cat", "${here}/password"],
                            "capture": {"password": {"matches": "(.+)"}}}])
        self.simulate(255, self.scenario({"disk-full": {"as": "f", "nodes": "n1"}}, write(1, expect=["ok", "fail"])))
        self.assertIn(b"joining with", self.stored_bytes())
        self.assertNotIn(b"open-sesame", self.stored_bytes())

    def test_neither_a_read_nor_a_failed_setup_reveals_a_secret(self):
        (self.root / "password").write_text("open-sesame-77")
        for trait, captures, code in ("returns-password", {}, 1), ("logs-password", {"b": {"matches": "(none)"}}, 255):
            self.build(trait)
            self.target(setup=[{"at": "first", "command": ["cat", "${here}/password"], "within": "1s",
                                "capture": {"password": {"matches": "(.+)"}, **captures}}])
            self.expect(code, "scenario", self.scenario(write(1), READ), "--deterministic", says="^(?!.*open-sesame)")
            self.assertNotIn(b"open-sesame", self.stored_bytes())

    def test_entries_that_never_ran_are_named_and_the_page_is_amber(self):
        tests = self.scenario(write(1), {"sleep": "3s"}, name="first"), self.scenario(write(1), name="second")
        self.expect(2, *self.campaign(*tests, budget="2s", deterministic=False),
                    says="1 test never ran.* never ran: second.* Next: .* campaign ./night.yaml .*--budget 10m")
        self.assertIn('<header class="not-exercised">', self.summary("campaign.html"))
        self.expect(0, *self.campaign(*tests), says="^(?!.*never ran)")
        self.assertIn('<header class="valid">', self.summary("campaign.html"))

    def test_old_runs_are_deleted_except_the_last_of_a_bug_and_those_with_a_regression_test(self):
        self.build("forgets")
        self.expect(1, *self.campaign(self.restart(), seeds=[1, 2, 3]))
        runs = sorted(file.parent for file in self.root.glob("store/campaigns/night/*/*/results.json"))
        (runs[0] / "regression.yaml").write_text("name: regression")
        self.build()
        self.expect(0, *self.campaign(self.restart(), keep={"free": "1MiB", "age": "1ms"}))
        self.assertEqual([(run / "results.json").exists() for run in runs], [True, False, True])
        self.assertEqual((runs[0] / "regression.yaml").read_text(), "name: regression")

    def test_secrets_of_the_environment_reach_no_stored_file(self):
        self.environment = {"DEPLOY_TOKEN": "open-sesame-77", "SOURCE": "https://me:open-sesame-78@localhost/a.git",
                            "UPLOADER": "q7Lw0opensesame79xK2mZ", "MOTTO": "plain sesame",
                            "JAVA_MOTTO": "plain-words-stay", "JAVA_PASSWORD": "open-sesame-80"}
        launcher = self.root / "launch"
        launcher.write_text(launcher.read_text().replace("exec ", "env >&2; exec "))
        self.build("forgets")
        self.expect(1, "scenario", self.restart())
        self.assertIn(b"plain-words-stay", self.stored_bytes())
        self.assertNotIn(b"sesame", self.stored_bytes())

    def test_deletes_that_never_work_are_not_hidden_among_the_writes(self):
        http = json.loads((self.root / "target.yaml").read_text())["http"]
        self.target(http={**http, "delete": {"url": "/unknown/${key}"}})
        delete = {"invoke": {"at": "n1", "write": "nil", "expect": ["ok", "fail", "info"]}}
        campaign = self.campaign(self.scenario(write(1), *[delete] * 10, write(2), READ))
        steps = self.root / "steps.yaml"
        steps.write_text(steps.read_text().replace('"nil"', "nil"))  # JSON has no plain word
        self.expect((0, 2), *campaign)
        self.assertEqual(json.loads(self.summary())["never_worked"], ["delete operations"])

    def test_a_short_search_is_amber_and_leads_to_a_longer_one(self):
        self.target(nodes=1)
        self.expect(2, *self.campaign("storm", seeds=None),
                    says=r"too short to mean much.* at least --budget (\w+)\..* Next: .* --budget \1`")
        self.assertIn('<header class="not-exercised">', self.summary("campaign.html"))

    def test_the_check_of_a_target_starts_its_driver_and_counts_what_it_skipped(self):
        check = "targets", "check", "./target.yaml", "--without-faults"
        self.target(test=COMMANDS)
        self.expect(0, *check, says=r"ok commands.* Skipped \d tests: .*faults")
        self.target(test={**COMMANDS, "driver": [sys.executable, "${here}/missing.py"]})
        self.expect(255, *check, says="FAIL commands driver could not start")

    def test_the_final_write_must_be_readable(self):
        for trait, code in (None, 0), ("drops-writes", 1):
            self.build(trait)
            self.expect_report(code, self.restart(), says="invalid final-write lost write" * code)

    def test_a_key_that_accepted_writes_must_accept_them_again(self):
        for trait, code in (None, 0), ("read-only-group", 1):
            self.build(trait)
            self.simulate(code, self.plan(4, fault("kill", ["n1"], 3), workload={"name": "register", "keys": 8, "mix": {
                "cas": 0}}, availability={"within": "10s"}), says=r"no write to key \d succeeded" * code)

    def test_a_pass_names_a_storing_role_that_was_not_compared(self):
        self.target(status="/status", roles={"voter": {"count": 2}, "replica": {"count": 1, "votes": False}})
        self.simulate(0, self.plan(3), says="partial convergence.* role replica")

    def test_a_fault_that_works_does_not_hide_a_group_that_does_not_exist(self):
        self.target(**TOPOLOGIES["groups"])
        kills = [{"kill": {"targets": ["leader@g9"], "at": f"{at}s", "duration": "100ms"}} for at in (0.5, 1, 1.5)]
        self.simulate(2, self.plan(4, *kills, fault("kill", ["n3"], 2)), says="kill leader@g9 never took effect")

    def test_a_panic_during_a_stop_is_a_crash(self):
        for trait, code in ("fails-at-stop", 0), ("panics-at-stop", 1):
            self.build(trait)
            self.simulate(code, self.plan(3, fault("stop", ["n2"], 1)), says="exits/panic-closed/" * code)

    def test_a_kill_reaches_a_daemon_without_an_environment(self):
        self.target(command=["sh", "-c", 'env -i setsid -f "$@"; exec sleep 999', "sh", "${binary}", "${node}", "${ip}",
                             "${first.ip}", "${data}"])
        test = self.scenario(write(1), {"kill": {"nodes": "n1", "duration": "10ms"}}, write(2), READ)
        for (trait, code), flags in zip([(None, 0), ("drops-writes", 1)] * 2, [[]] * 2 + [["--deterministic"]] * 2):
            self.build(trait)
            self.expect(code, "scenario", test, *flags)


class Exits(Findings):
    def test_a_disk_error_excuses_only_itself_once_the_node_has_survived_it(self):
        self.target(**{"log-alarms": ["slow apply", "FATAL"]})
        for trait, code, says in [(None, 0, ""), ("notices-error-late", 0, ""), ("panics-late", 1, "exits/panic-nil"),
                                  ("aborts-late", 1, "exits/"), ("warns-late", 1, "log-alarms/warn-slow")]:
            with self.subTest(trait):
                self.build(trait)
                self.simulate(code, self.plan(14, fault("io-error", ["n1"], 1, 0.5, calls=["write"]), rate=20), says)

    def test_a_node_may_panic_at_a_disk_error_but_not_with_a_nil_pointer(self):
        for trait, code, says in ("panics-at-error", 0, ""), ("follows-nil-at-error", 1, "exits/runtime-error-inv"):
            self.build(trait)
            self.simulate(code, self.plan(6, fault("io-error", ["n1"], 1, 0.5, calls=["write"]), rate=20), says)

    def test_a_node_may_panic_at_a_corrupted_file_but_not_with_a_nil_pointer(self):
        self.target(disk={"corruptible": [{"files": "index", "kinds": ["bit-flip"]}]})
        for trait, code in (None, 0), ("follows-nil-at-error", 1):
            self.build("writes-index-once", "checks-index", trait)
            self.simulate(code, self.plan(5, fault("corrupt-file", ["n3"], 1, kinds=["bit-flip"]), rate=40))

    def test_a_member_must_not_panic_while_it_joins_or_leaves(self):
        panic = "printf 'panic: out of range\\n\\ngoroutine 7:\\n' >&2; exit 2"
        server = self.root / "server"
        removal = {"membership": {"kinds": ["remove-leader"], "at": "1s", "duration": "2s"}}
        joins = f'case "$*" in *--join*) mkdir "$NODE/../crashed" && {{ {panic}; }};; esac; exec {RAFTD} "$@"'
        leaves = f'exec 3>&1; grep -q "was removed" < <({RAFTD} "$@" 2>&1 >&3); {panic}'
        for script, removed, declared, code in [
                (f'exec {RAFTD} "$@"', "runs", "other", 0), (joins, "runs", "out of range", 1),
                (leaves, "exits", "other", 1), (leaves, "exits", "out of range", 0),
                (leaves, "runs", "out of range", 0)]:
            with self.subTest((script, removed, declared)):
                server.write_text(f"#!/bin/bash\n{script}\n")
                server.chmod(0o755)
                self.save("target", {"extends": "raftd", "binary": "${here}/server", "calibration": "off",
                                     "environment": {"NODE": "${node-dir}"}, "log-alarms": ["panic:"],
                                     "exit-messages": [{"message": declared, "when": "removed"}],
                                     "members": {"removed": removed}})
                self.simulate(code, self.plan(5, removal, nodes=4), says="exits/panic-out-of-range" * code)

    def test_a_server_may_refuse_to_start_only_if_it_was_removed(self):
        server = self.root / "server"
        server.write_text(f'#!/bin/sh\nmkdir "$NODE/ran" || ! mkdir "$NODE/refused" || exit 1\nexec {RAFTD} "$@"\n')
        server.chmod(0o755)
        self.save("target", {"extends": "raftd", "binary": "${here}/server", "calibration": "off",
                             "environment": {"NODE": "${node-dir}"}, "members": {"removed": "runs"}})
        lost = [{"cut": {"as": "c", "between": "L", "and": ["F", "G"]}},
                {"member": {"remove": "F", "at": "L", "expect": "no-response", "within": "200ms"}},
                {"await": {"leader": "N", "not": ["L"]}}, {"heal": "c"}]
        for steps, code, says in [([{"member": {"remove": "F", "at": "L"}}], 0, ""), ([], 1, "exited unexpectedly"),
                                  (lost, 2, "may refuse to start")]:
            with self.subTest(code):
                test = self.save("restart", {"name": "restart", "description": "A restart", "nodes": 3, "steps": [
                    {"await": {"leader": "L", "followers": ["F", "G"]}}, {"invoke": {"at": "L", "write": 1}}, *steps,
                    {"kill": "F"}, {"start": "F"}, {"sleep": "1s"}]})
                self.simulate(code, test, says=says)

    def test_a_declared_exit_is_correct_only_with_its_message_and_under_its_condition(self):
        isolation = self.scenario(write(1), {"sleep": "1s"}, {"cut": {"as": "c", "between": "n2", "and": ["n1", "n3"]}},
                                  {"sleep": "4s"}, {"heal": "c"}, READ, nodes=3)
        idle = self.scenario(write(1), {"sleep": "14s"}, name="idle")
        cut = self.plan(14, {"partition": {"isolate": [["n1"]], "scope": "clients", "at": "11s", "duration": "2s"}})
        for trait, when, test, code in [("gives-up", None, isolation, 1), ("gives-up", "no-quorum", isolation, 0),
                                        ("gives-up", "fault", isolation, 0), ("exits-fatally", "always", isolation, 1),
                                        ("gives-up-and-panics", "always", isolation, 1),
                                        ("gives-up-late", "no-quorum", cut, 1), ("gives-up-late", "fault", cut, 0),
                                        ("gives-up-late", "fault", idle, 1), ("gives-up-late", "always", idle, 0)]:
            with self.subTest((trait, when)):
                self.build(trait)
                declared = [{"message": "too many failed votes", "when": when}] if when else None
                self.target(**{"exit-messages": declared, "log-alarms": ["FATAL"]})
                self.simulate(code, test, says=r"exits\b.* n. exited" * code)
                self.expect(code, "check", "store/latest")


class Red(Findings):
    def test_a_write_that_is_gone_for_good_is_not_called_a_stale_read(self):
        self.build("forgets")
        self.expect_report(1, self.restart(),
                           says="^(?!.*stale read).* Observed lost write: .* invalid read-back lost write")
        self.build("sometimes-stale")
        self.expect_report(1, self.restart(), says="^(?!.*lost write).* Observed stale read: ")

    def test_an_outage_quotes_the_server_and_no_other_check_denies_it(self):
        self.build("leaderless")
        self.expect_report(1, self.scenario(write(1), POWER_FAILURE, {"await": {"leader": "L", "within": "2s"}}),
                           says=r'n1: http-503 "HTTP.* 503.* skipped availability')
        self.assertIn("electing", (self.root / "store/latest/exchanges.jsonl").read_text())

    def test_recovery_allows_for_the_backoff_of_tcp_after_a_long_partition(self):
        self.build("elects-in-22s")
        for cut, code in ("100ms", 1), ("5s", 0):
            steps = [write(1), {"cut": {"as": "c", "between": "n2", "and": "n1"}},
                     write(2, at="n2", timeout="50ms", expect=["fail", "info"]), {"sleep": cut}, {"kill": "n1"}]
            self.expect_report(code, self.scenario(*steps, nodes=2, exploratory=True), "unavailable liveness" * code)

    def test_an_action_that_a_kill_interrupts_has_taken_effect(self):
        steps = [write(1), {"action": {"as": "a", "nodes": "n1", "name": "slow"}}, {"sleep": "200ms"},
                 {"kill": {"nodes": "n1", "duration": "10ms"}}, {"sleep": "1s"}, {"heal": "all"}]
        for path, code in ("sleep", 0), ("missing", 2):
            self.target(actions={"slow": {"do": [{"http": URL + path}]}})
            self.simulate(code, self.scenario(*steps))

    def test_neither_a_long_stack_nor_a_launcher_hides_the_line_of_a_failpoint(self):
        self.target(actions={"crash": {"do": [{"http": URL + "enable/beforeWrite"}], "exits": "failpoint beforeWrite",
                                       "undo": [{"http": URL + "id"}]}})
        for traits, code in [(["dumps"], 0), (["has-deep-stack"], 0), (["has-launcher"], 0),
                             (["dumps", "has-launcher"], 0), (["has-launcher", "fails-twice"], 1)]:
            self.build("crashes-at-failpoint", *traits)
            self.simulate(code, self.plan(4, fault("action", ["n1"], 1, 0.5)))

    def test_clock_faults_respect_the_leases_of_a_target(self):
        requests = {"write": {"method": "PUT", "url": "/kv/${key}", "body": '{"value": "${value}"}'},
                    "read": {"url": "/kv/${key}?read=lease", "value": "/value",
                             "responses": [{"is": "absent", "status": 404}]}}
        span = {"at": "1s", "duration": "2s"}
        test = self.plan(4, {"clock": {"targets": ["leader"], "kinds": ["freeze"], **span}},
                         {"partition": {"kinds": ["isolate-leader"], **span}}, clients=9, rate=100, timeout="200ms")
        for leases, code, says in ("on-request", 1, "stale read"), ("always", 0, "only the wall clock"):
            self.target(binary="raftd", http=requests, leases=leases, disk=None, **{"raft-events": None},
                        command=["${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--data=${data}",
                                 "--client-address=${ip}:8100"])
            self.expect(code, "run", test, "--deterministic", "--seed=1", "--test-count=4", "--jobs=1", says=says)

    def test_without_namespaces_udp_makes_an_outage_after_a_partition_inconclusive(self):
        self.environment = {"ORDEAL_ISOLATION": "none"}
        test = self.scenario(write(1), {"cut": {"as": "c", "between": "n2", "and": "n1"}}, POWER_FAILURE,
                             nodes=2, exploratory=True)
        for trait, code in (None, 1), ("uses-udp", 2):
            self.build("leaderless", trait)
            self.expect(code, "scenario", test, says="a node uses UDP" * (code == 2))

    def test_without_namespaces_only_an_intercepted_call_blames_the_relay(self):
        self.environment = {"ORDEAL_ISOLATION": "none"}
        for call, code in ("epoll_wait", 1), ("bind", 255):
            agent = sidecar(f"sleep 1; echo fatal: {call}: Interrupted system call >&2; exit 1", **{"on-exit": "fail"})
            self.target(roles={"store": {"count": 1}, "agent": agent})
            self.expect(code, "scenario", self.scenario(write(1), {"sleep": "2s"}))


if __name__ == "__main__":
    main()
