#!/usr/bin/env python3
"""Tests test commands and failpoints as their guide describes them: own_tests_test.py ORDEAL [CLASS[.TEST]...]"""
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

from verdict_laws_test import ORDEAL, URL, Project, fault, main, write

UNTIL_STOP = 'while [ ! -e "$ORDEAL_STOP_FILE" ]; do sleep 0.2; done'
REQUEST = "curl -s --noproxy '*' -m 1 -o /dev/null http://${ORDEAL_ENDPOINTS%%,*}/status"
SILENT = {"needs-traffic": False}
PAUSE = fault("pause", ["n1"], 0.3)
HANDLES_EXCEPTION = """import traceback
try: {}['row']
except KeyError: traceback.print_exc()
print('3 keys are missing'); raise SystemExit(1)"""


def shell(script):
    return ["sh", "-c", script]


def assertion(holds, redirection='>>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"', **fields):
    line = {"antithesis_assert": {"assert_type": "always", "hit": True, "condition": holds, "message": "sums match",
                                  **fields}}
    return f"(echo '{json.dumps(line)}' {redirection})"


class Raftd(Project):
    def commands(self, **test):
        keys = {"driver": shell(UNTIL_STOP), "verifier": ["true"], "within": "5s", **SILENT, **test}
        given = {key: value for key, value in keys.items() if value is not None}
        self.save("target", {"extends": "raftd", "test": given})

    def template(self, directory="tests", keys=None, **scripts):
        (self.root / directory).mkdir(parents=True, exist_ok=True)
        for name, script in scripts.items():
            (self.root / directory / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.root / directory / name).chmod(0o755)
        self.commands(driver=None, verifier=None, template="${here}/tests", **keys or {})

    def stored(self, name):
        return (self.root / "store/latest" / name).read_text()


class Commands(Raftd):
    def test_each_way_to_end_has_its_verdict(self):
        python = [sys.executable, "-IS", "-c"]
        (self.root / "windows.sh").write_bytes(b"exit 0\r\n")
        for keys, code, says in [
                ({}, 0, "driver, verifier succeeded.*1 effective fault"),
                ({"verifier": shell("echo 3 rows are missing; exit 1")}, 1, "INVALID A test.*3 rows are missing"),
                ({"verifier": [*python, "assert 0, 'lost'"]}, 1, "verifier failed an assertion: AssertionError: lost"),
                ({"verifier": [*python, "{}['row']"]}, 1, "could not complete.*verifier crashed.*KeyError"),
                ({"driver": shell("echo 'panic: nil map'; seq 99; exit 2")}, 1, "UNAVAILABLE.*driver crashed.*nil map"),
                ({"driver": shell("kill -SEGV $$")}, 1, "driver crashed"),
                ({"verifier": shell("echo ImportError: x; echo '  at 10.77.0.1:8100'; false")}, 1, "INVALID"),
                ({"verifier": shell(assertion(False, "| tr , '\\n' >>../sdk.jsonl"))}, 2, "malformed assertion"),
                ({"verifier": ["sh", "${here}/windows.sh"]}, 2, "Windows line endings"),
                ({"setup": ["false"]}, 1, "UNAVAILABLE.*setup reported a failure"),
                ({"verifier": shell("echo waiting; sleep 99")}, 2, r"did not exit within 5 s.*\| waiting"),
                ({"verifier": shell("while :; do :; done"), "within": "1s"}, 2, "verifier was killed"),
                ({"verifier": shell("sh -c 'kill $$'; exit $?")}, 2, "UNKNOWN.*verifier"),
                ({"verifier": [*python, "import os; os._exit(-15)"]}, 2, "verifier was killed"),
                ({"verifier": [*python, "import subprocess; subprocess.check_call('kill $$', shell=True)"]},
                 2, "verifier was killed"),
                ({"driver": ["sleep", "99"]}, 2, "driver did not exit.*ORDEAL_STOP_FILE"),
                ({"verifier": ["./check"]}, 2, r"verifier could not start.*\$\{here\}"),
                ({"verifier": ["sh", "check.sh"]}, 2, "verifier could not start"),
                ({"verifier": [*python, "import driver_library"]}, 2, "could not start.*driver_library"),
                ({"driver": ["timeout", "0.5", "sleep", "9"]}, 2, "UNKNOWN.*timeout"),
                ({"driver": shell("echo 'bind: address already in use'; false")}, 2, "could not start"),
                ({"verifier": shell("echo 'no tests ran in 0.1s'; exit 5")}, 2, "could not start"),
                ({"verifier": [*python, HANDLES_EXCEPTION]}, 1, r"^.*INVALID A test.*fingerprint \S*keys-are-missing"),
                ({"verifier": shell("echo '3 skipped in 0.1s'")}, 2, "were skipped"),
                ({"verifier": [*python, "import threading; threading.Thread(target=exec, args=['assert 0']).start()"]},
                 1, "INVALID.*a thread: AssertionError"),
                ({"verifier": shell('[ "$GOFLAGS" = "-v -count=1" ]'), "environment": {"GOFLAGS": "-v"}}, 0, ""),
                ({"driver": ["true"]}, 2, "no driver overlapped"),
                ({"driver": ["sleep", "0.1"], "repeat": "parallel"}, 0, r"driver \(\d+ times\)"),
                ({"verifier": None}, 2, "nothing verified"),
                ({"history": "missing.jsonl"}, 2, "cannot check `test.history`"),
                ({"verifier": shell("echo 'panic: corrupt'; echo WARNING: DATA RACE")}, 0, "")]:
            with self.subTest(keys):
                self.commands(**keys)
                self.simulate(code, self.plan(1, PAUSE), says=says)
                self.expect(code, "check", "store/latest", says=says)

    def test_a_plan_without_faults_is_inconclusive(self):
        self.commands()
        self.simulate(2, self.plan(1), says="no driver overlapped")

    def test_a_later_process_cannot_overwrite_a_failed_assertion(self):
        for file in '"$ANTITHESIS_SDK_LOCAL_OUTPUT"', '"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"':
            for holds, code in (True, 0), (False, 1):
                self.commands(verifier=shell(f"{assertion(holds, '>>' + file)}; {assertion(True, '>' + file)}"))
                self.simulate(code, self.plan(1, PAUSE), says='a test command failed the assertion "sums match"' * code)
            self.expect(1, "run", self.plan(1, PAUSE), says="sums match")

    def test_output_is_bounded_text_without_secrets(self):
        self.commands(environment={"DB_PASSWORD": "hunter-2-secret"}, within="1m", verifier=shell(
            r'printf "\033[2J $DB_PASSWORD\n"; yes "$(seq -s " " 900)" | head -c 40000000; echo; '
            'echo "<script>$DB_PASSWORD"; exit 1'))
        self.simulate(1, self.plan(1, PAUSE), says=r"<script>\*+ ")
        log = self.stored("nodes/test/stdout.log")
        self.assertLess(len(log), 33 << 20)
        self.assertIn(r"\x1b[2J ***", log[:2000])
        self.assertNotRegex(self.stored("report.html"), r"hunter-2|<script>\*")
        self.assertNotIn("hunter-2", self.stored("history.jsonl"))

    def test_a_witness_shows_no_secret(self):
        lines = [json.dumps({"process": 0, "type": kind, "f": f, "value": value})
                 for f, value in (("write", "a"), ("read", "hunter-2-secret")) for kind in ("invoke", "ok")]
        (self.root / "history.jsonl").write_text("\n".join(lines))
        self.commands(environment={"DB_PASSWORD": "hunter-2-secret"}, history="history.jsonl",
                      setup=["cp", "${here}/history.jsonl", "."])
        self.simulate(1, self.plan(1, PAUSE), says="^(?!.*hunter)")
        self.expect(1, "check", "store/latest")
        for name in "report.html", "results.json", "operations.jsonl":
            self.assertNotIn("hunter", self.stored(name))

    def test_a_history_with_an_unknown_field_is_inconclusive_until_it_is_declared(self):
        rows = "client,op,value,seen,start,end\n0,put,a,,1,2\n0,put,b,,3,4\n1,get,,a,5,6\n"
        (self.root / "history.csv").write_text(rows)
        for fields, code, says in ({}, 2, "test.history.fields"), ({"fields": ["result=seen"]}, 1, "stale read"):
            self.commands(history={"path": "history.csv", **fields}, setup=["cp", "${here}/history.csv", "."])
            self.simulate(code, self.plan(1, PAUSE), says=says)

    def test_a_mistake_in_the_file_is_named(self):
        for keys, says in [({"driver": None}, "driver"), ({"template": "/tests"}, "cannot be combined with template"),
                           ({"history": "../n1/data"}, "not a path in the scratch directory"),
                           ({"driver": ["load", "${ip}"]}, "unknown variable")]:
            self.commands(**keys)
            self.simulate(254, self.plan(1, PAUSE), says=says)

    def test_a_missing_key_is_reported_in_the_file_that_removes_it(self):
        (self.root / "target.yaml").write_text("extends: raftd\nname:\n")
        self.simulate(254, self.plan(1, PAUSE), says=r"target.yaml:\d.*name")

    def test_a_failure_replays_shrinks_and_travels_in_a_bundle(self):
        self.template(singleton_driver_wait=UNTIL_STOP,
                      finally_starts='[ "$(grep -c "ordeal: starting" "${ORDEAL_DATA_DIRS%%,*}/../stderr.log")" = 1 ]')
        self.simulate(1, self.plan(1, PAUSE, fault("kill", ["n1"], 0.6)))
        run = str((self.root / "store/latest").resolve())
        self.expect(1, "replay", run, says="identical")
        self.expect(0, "shrink", run, "--regression", "--to=small.yaml")
        self.assertRegex((self.root / "small.yaml").read_text(), r"(?s)^(?!.*pause).*kill")
        self.expect(0, "report", run, "--bundle", "--to=bug.tar.gz")
        shutil.rmtree(self.root / "tests")
        self.expect(1, "replay", "bug.tar.gz", "--trust")


class Templates(Raftd):
    def test_the_prefixes_decide_what_runs_together(self):
        self.template(first_a="mkdir ready", first_b="mkdir ready", helper_fail="exit 1",
                      parallel_driver_a="touch ready/$$ && [ ! -e serial ] && sleep 0.2 && rm ready/$$",
                      serial_driver_a='mkdir serial && sleep 0.1 && [ -z "$(ls ready)" ] && rmdir serial',
                      anytime_a="[ -d ready ] && sleep 0.3", finally_a="[ ! -e serial ] && rmdir ready")
        self.simulate(0, self.plan(3, PAUSE), says=r"anytime_a \(.*finally_a.*parallel_driver_a \(.*serial_driver_a \(")

    def test_an_eventually_command_ends_the_drivers_and_their_children(self):
        self.template(singleton_driver_a="(while :; do touch alive; sleep 0.1; done) & wait",
                      eventually_a="rm alive && sleep 0.5 && [ ! -e alive ]")
        self.simulate(0, self.plan(1, PAUSE))

    def test_a_campaign_tries_every_template_and_verifier(self):
        self.template("tests/a", singleton_driver_a=UNTIL_STOP, finally_a="true")
        for script, code, says in ("true", 0, "5 of 5 commands succeeded"), ("false", 1, "b/finally_c"):
            self.template("tests/b", singleton_driver_b=UNTIL_STOP, finally_b="true", finally_c=script)
            self.expect(code, *self.campaign(self.plan(1, PAUSE), seeds=list(range(12)), replays=1), says=says)

    def test_a_verifier_without_permission_or_with_a_misspelled_prefix_is_not_ignored(self):
        self.template(singleton_driver_a=UNTIL_STOP, finally_a="false")
        (self.root / "tests/finally_a").chmod(0o644)
        self.simulate(254, self.plan(1, PAUSE), says=r"finally_a.*chmod \+x")
        self.template(finally_a="true", **{"finally_a.bak": "false"})
        self.simulate(0, self.plan(1, PAUSE), says="valid commands")
        self.template(**{"finally-b.sh": "false"})
        self.simulate(254, self.plan(1, PAUSE), says="finally-b.sh.*prefix finally_")

    def test_a_command_can_stop_the_faults_for_a_while(self):
        is_up = "for i in $(seq 20); do [ $(grep -lsx raftd /proc/*/comm | wc -l) = 3 ] || exit; sleep 0.1; done"
        kills = [fault("kill", ["n1"], 0.2, 5), fault("kill", ["n2"], 2.5, 1), fault("pause", ["n3"], 7)]
        for request, code in ("", 1), ("$ANTITHESIS_STOP_FAULTS 3; $ANTITHESIS_STOP_FAULTS 0;", 0):
            self.commands(driver=shell(f"sleep 0.5; {request} {is_up}; {UNTIL_STOP}"))
            self.simulate(code, self.plan(8, *kills), says="" if code else "overlapped 2 effective faults")

    def image(self, name, *programs):
        for program in map(shutil.which, programs):
            libraries = re.findall(r"/\S+", subprocess.check_output(["ldd", program], text=True))
            for source, inside in [(program, f"/bin/{Path(program).name}"), *zip(libraries, libraries)]:
                (self.root / name / inside[1:]).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(source, self.root / name / inside[1:])
        (self.root / name / f"only-in-{name}").touch()
        return "${here}/" + name

    def test_roles_and_commands_have_their_own_images(self):
        self.template("client/opt/v1/a", singleton_driver_a=UNTIL_STOP, finally_a=(
            '$ANTITHESIS_STOP_FAULTS 1 && [ -e /only-in-client ] && cd "${ORDEAL_DATA_DIRS##*,}" && '
            "[ -e agent-ran ] && ! (: >written)"))
        agent = {"count": 1, "votes": False, "serves": False, "image": self.image("agent", "sh", "sleep"),
                 "command": shell(": >${data}/agent-ran; exec sleep 999"),
                 "ready": {"command": shell("[ -e /only-in-agent ]")}}
        self.save("target", {
            "binary": str(Path(ORDEAL).with_name("raftd")), "endpoint": "${ip}:8100",
            "command": ["${binary}", "--id=1", "--cluster=1=${ip}:7100", "--client-address=${ip}:8100",
                        "--data=${data}"], "leader": {"http": URL + "status", "field": "role", "equals": "leader"},
            "roles": {"store": {"count": 1}, "agent": agent},
            "test": {"image": self.image("client", "sh", "sleep"), "template": "/opt/v1", **SILENT}})
        self.simulate(0, self.plan(1, fault("kill", ["n2"], 0.3)))


class Obligations(Raftd):
    def driver(self, script=f"while [ ! -e $ORDEAL_STOP_FILE ]; do {REQUEST}; sleep 0.2; done", keys=None, **others):
        shutil.rmtree(self.root / "tests", ignore_errors=True)
        self.template(keys={"needs-traffic": None, **(keys or {})}, singleton_driver_a=script, **others)

    def test_a_pass_needs_traffic_of_the_commands_around_a_fault(self):
        loop = "while [ ! -e $ORDEAL_STOP_FILE ]; do %s; sleep 0.2; done"
        for script, code, says in [(loop % REQUEST, 0, "overlapped 1 effective"),
                                   ("sleep 3; " + loop % REQUEST, 0, "overlapped 1 effective"),
                                   (UNTIL_STOP, 2, "no request of the drivers reached a node"),
                                   (loop % "curl -sm 1 --noproxy '*' http://10.77.0.1:9/", 2, "no request"),
                                   (f"{REQUEST}; {UNTIL_STOP}", 2, "no driver overlapped")]:
            self.driver(script, finally_a="true")
            self.simulate(code, self.plan(1, PAUSE), says=says)
        for script, code in (loop % REQUEST, 0), (UNTIL_STOP, 2):
            self.driver(script, keys={"within": "2s"}, finally_a="true")
            self.expect(code, "run", self.plan(1, PAUSE))

    def test_only_a_verification_after_the_last_fault_counts(self):
        ends_early = f"{assertion(True)}; for i in 1 2 3 4; do {REQUEST}; sleep 0.2; done"
        self.driver(first_a=assertion(True))
        self.simulate(2, self.plan(1, PAUSE), says="nothing verified")
        self.driver(ends_early)
        self.simulate(2, self.plan(5, fault("pause", ["n3"], 0.3, 4)), says="nothing verified")
        self.driver(ends_early, anytime_a="sleep 2")
        self.simulate(0, self.plan(5, fault("pause", ["n3"], 0.3, 4)))

    def test_an_eventually_command_waits_for_an_anytime_command(self):
        self.driver(anytime_audit="sleep 4; echo lost; false", eventually_a="true")
        self.simulate(1, self.plan(1, PAUSE), says="anytime_audit.*lost")

    def test_children_outlive_their_command_but_only_those_of_the_setup_meet_the_verifier(self):
        writer = "setsid -f sh -c 'while :; do echo . | tee -a %s; sleep 0.1; done'"
        self.template(first_a=writer % "setup", serial_driver_a=f"[ -e driver ] || {writer % 'driver'}; sleep 0.2",
                      finally_a="[ $(wc -l <driver) -gt 5 ] && rm setup driver && sleep 0.5 && "
                                "[ -e setup -a ! -e driver ]")
        self.simulate(0, self.plan(1, PAUSE))
        self.expect(0, "run", self.plan(1, PAUSE))

    def test_temporary_files_belong_to_their_run_unless_the_target_opts_out(self):
        file, existing = self.root / "written", self.root / "existing"
        existing.touch()
        for keys, code in ({}, 0), ({}, 0), ({"private-tmp": False}, 0), ({}, 1):
            self.commands(verifier=shell(f"[ -e {existing} -a ! -e {file} ] && echo kept >{file}"), **keys)
            self.simulate(code, self.plan(1, PAUSE))
            if not keys and not code:
                self.assertEqual(self.stored(f"nodes/test{file}"), "kept\n")

    def test_no_spelling_hides_a_failed_assertion(self):
        for holds, fields, code in [(0, {}, 1), (1, {}, 0), ("False", {}, 1), (False, {"assert_type": "Always"}, 1),
                                    (False, {"assert_type": "Unreachable"}, 1), (None, {}, 2),
                                    (False, {"assert_type": "allways"}, 2), (False, {"assert_type": "Sometimes"}, 0),
                                    (False, {"details": {"x": float("inf"), "y": float("nan")}}, 1),
                                    (False, {"message": "Go application under test compiled with CGO enabled"}, 0)]:
            with self.subTest(holds=holds, **fields):
                self.commands(verifier=shell(assertion(holds, **fields)))
                self.simulate(code, self.plan(1, PAUSE), says="assertion" * bool(code))

    def test_a_buffer_that_was_never_written_is_inconclusive(self):
        opens = "import os; out = open(os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT'], 'w'); print('{}', file=out, flush=%s)"
        for flushes, code in (True, 0), (False, 2):
            self.commands(verifier=[sys.executable, "-ISc", opens % flushes + "; os._exit(0)"])
            self.simulate(code, self.plan(1, PAUSE), says="may lack failed assertions" * bool(code))

    def test_a_known_failed_test_hides_no_other(self):
        for known, tests, code in [("verifier-testa-lost", "A", 0), ("verifier-testa-lost", "A B", 1),
                                   ("verifier-fail", "B", 1)]:
            (self.root / "known.yaml").write_text(f"- failure: commands/{known}/*")
            self.commands(verifier=shell(f"printf -- '--- FAIL: Test%s (0s)\\n  a_test.go:1: lost\\n' {tests}; "
                                         "echo FAIL; false"))
            self.expect(code, *self.campaign(self.plan(1, PAUSE), known="known.yaml", replays=1))

    def test_the_headline_names_a_sometimes_that_never_held(self):
        for holds, says in (False, 'passed.*never satisfied: `sums match`'), (True, "^(?!.*never satisfied)"):
            self.commands(verifier=shell(assertion(holds, assert_type="sometimes", must_hit=True)))
            self.expect(0, *self.campaign(self.plan(1, PAUSE)), says=says)

    def test_commands_get_the_current_members(self):
        removal = self.scenario({"member": {"remove": "n3", "at": "n1"}}, {"pause": {"nodes": "n1", "duration": "1s"}},
                                nodes=3)
        for verifier, code, says in [('[ "$ORDEAL_ENDPOINTS" = 10.77.0.1:8100,10.77.0.2:8100 ]', 0, ""),
                                     ("echo 10.77.0.3:8100 refused; false", 2, "removed or corrupted"),
                                     ("echo 10.77.0.2:8100 refused; false", 1, "")]:
            self.driver(finally_a=verifier)
            self.simulate(code, removal, says=says)

    def test_a_node_that_stops_on_a_corrupted_file_is_left_out(self):
        put = REQUEST.replace("/status", """/kv/k -X PUT -d '{"value":"v"}' -L""")
        self.driver(f"while [ ! -e $ORDEAL_STOP_FILE ]; do {put}; sleep 0.1; done",
                    finally_a='[ "$ORDEAL_ENDPOINTS" = 10.77.0.1:8100,10.77.0.2:8100 ]')
        self.simulate(0, self.plan(2, fault("corrupt-file", ["n3"], 1, kinds=["truncate"]),
                                   knobs={"snapshots": "always"}))

    def test_a_sweep_runs_the_commands(self):
        self.driver(finally_a="echo lost; false")
        self.expect(1, "scenario", self.scenario({"sleep": "100ms"}, nodes=3), "--sweep", "--budget=1m", says="lost")

    def test_a_regression_test_must_pass_without_its_faults(self):
        was_restarted = '[ "$(grep -c "ordeal: starting" ../../n1/stderr.log)" = 2 ]'
        self.template(singleton_driver_a=UNTIL_STOP, first_a="date +%s >began",
                      finally_a=f'! {was_restarted} && [ $(($(date +%s) - $(cat began))) -gt 9 ]')
        self.simulate(1, self.scenario({"sleep": "20s"}, {"kill": {"nodes": "n1", "duration": "100ms"}},
                                       exploratory=True))
        self.expect(0, "shrink", "store/latest", "--regression", "--to=small.yaml",
                    says="also fails without its faults")
        self.assertRegex((self.root / "small.yaml").read_text(), r"(?s)sleep.*kill")


class Store(Project):
    def test_ordeal_sends_no_operation(self):
        self.build("rejects-clients")
        self.target(calibration=None, test={"driver": shell(UNTIL_STOP), **SILENT, "verifier": ["true"]})
        self.expect(0, "targets", "check", "./target.yaml", "--without-faults")
        self.expect(2, *self.campaign("storm", "random", "theme", self.plan(1, PAUSE)),  # nor do the nodes send packets
                    says="no packets were sent.* no new failure; 1 run passed")
        self.simulate(2, self.scenario(write(1)), says="defines `test`")

    def test_a_history_gets_a_witness_on_the_clock_of_the_run(self):
        self.target(test={"driver": ["${here}/launch", "drive"], "history": "history.jsonl"})
        for trait, code in (None, 0), ("stale", 1):
            self.build(trait)
            self.simulate(code, self.plan(1, PAUSE), says="invalid history.*Relevant operations" * code)
        run = self.root / "store/latest"
        events = [json.loads(line) for line in (run / "history.jsonl").read_text().splitlines()]
        start, end = [event["time"] for event in events if event["f"] == "command" and event["value"]["number"]]
        times = [json.loads(line)["time"] for line in (run / "operations.jsonl").read_text().splitlines()]
        self.assertTrue(start < times[0] < times[-1] < end)

    def test_a_cluster_that_never_elects_a_leader_again_is_unavailable(self):
        probe = {"command": shell("[ ${node} = n1 ] && [ ! -e ${data}/../../deposed ] && echo yes"), "matches": "yes"}
        for script, code in ("true", 0), ("touch ../../deposed", 1):
            self.target(leader=probe, test={"driver": shell(f"sleep 0.5; {script}; {UNTIL_STOP}"), **SILENT,
                                            "verifier": ["true"]})
            self.simulate(code, self.plan(1, PAUSE), says="no leader was elected within" * code)

    def test_a_history_needs_a_successful_write(self):
        for outcome, code in ("ok", 0), ("fail", 2):
            lines = [json.dumps({"process": 0, "type": kind, "f": f, "value": value}) for kind, f, value in [
                ("invoke", "read", None), ("ok", "read", None), ("invoke", "write", 1), (outcome, "write", 1)]]
            (self.root / "history.jsonl").write_text("\n".join(lines))
            self.target(test={"setup": ["cp", "${here}/history.jsonl", "."], "driver": shell(UNTIL_STOP), **SILENT,
                              "history": "history.jsonl"})
            self.simulate(code, self.plan(1, PAUSE), says="no successful write" * bool(code))

    def test_a_node_without_an_sdk_can_fail_an_assertion(self):
        for holds, code in (True, 0), (False, 1):
            self.target(command=["sh", "-c", assertion(holds) + '; exec "$@"', "sh", "${binary}", "${node}", "${ip}",
                                 "${first.ip}", "${data}"])
            self.simulate(code, self.scenario(write(1)), says="n1 failed the assertion" * code)

    def test_a_fault_that_cannot_be_undone_makes_the_result_partial(self):
        self.target(actions={"slow": {"do": [{"command": ["true"]}], "undo": [{"command": ["false"], "within": "1s"}]}})
        self.simulate(0, self.plan(2, fault("action", ["n2"], 0.5)), says="partial.*exercised.*was not undone")

    def test_a_known_crash_does_not_hide_a_failed_verifier(self):
        (self.root / "known.yaml").write_text("- failure: exits/*")
        self.build("crashes-once")
        for verifier, code in ("true", 0), ("false", 1):
            self.target(test={"driver": shell(UNTIL_STOP), **SILENT,
                              "verifier": [verifier]})
            test = self.scenario({"pause": {"nodes": "n1", "duration": "100ms"}}, {"sleep": "3s"}, exploratory=True)
            self.expect(code, *self.campaign(test, known="known.yaml", replays=1), says="" if code else "1 known")

    def test_a_known_crash_during_the_verifier_is_no_new_failure(self):
        (self.root / "known.yaml").write_text("- failure: exits/*")
        self.build("crashes-once")
        awaits_restart = 'until [ "$(grep -c "ordeal: starting" ../../n1/stderr.log)" = 2 ]; do sleep 0.1; done'
        self.target(test={"driver": shell(UNTIL_STOP), **SILENT,
                          "verifier": shell(f"timeout 9 sh -c '{awaits_restart}'")})
        test = self.scenario({"pause": {"nodes": "n1", "duration": "100ms"}}, exploratory=True)
        self.expect(0, *self.campaign(test, known="known.yaml", replays=1), says="1 known")

    def failpoints(self, **keys):
        action = {"points": {"http": URL + "points", "matches": "([^,]+),"}, "do": [{"http": URL + "enable/${point}"}],
                  "undo": [{"http": URL + "disable/${point}"}], **keys}
        self.target(actions={"crash": action}, **{"log-alarms": ["panic"]})
        return self.plan(8, *[fault("action", ["n1"], second, 0.5) for second in range(1, 7)])

    def test_a_failpoint_excuses_only_its_own_crash(self):
        for traits, code in [([], 0), (["fails-twice"], 1), (["fails-later"], 1), (["aborts"], 1),
                             (["uses-stdout"], 0), (["fails-elsewhere"], 1)]:
            self.build("crashes-at-failpoint", *traits)
            self.expect(code, *self.campaign(self.failpoints(exits="failpoint ${point}"), replays=1),
                        says="" if code else "Failpoints: 1 of 2 enabled points hit")

    def test_a_failpoint_excuses_a_slow_crash_but_no_exit_after_the_node_has_served(self):
        for trait, code, says in ("dies-slowly", 0, "crashed as expected"), ("survives", 1, "n1 exited unexpectedly"):
            self.build(trait)
            self.failpoints(exits="failpoint ${point}", points={"http": URL + "points", "matches": r"(before\w+)"})
            self.simulate(code, self.plan(8, fault("action", ["n1"], 1, 4), availability={"within": "5s"}), says=says)

    def test_the_probe_of_its_own_role_shows_whether_a_program_has_survived(self):
        for at_failpoint, code in ("true", 1), ("kill $!", 0):
            program = (f"cd ${{data}}; {sys.executable} -IS -m http.server -b ${{ip}} 8200 >/dev/null 2>&1 & "
                       f"until [ -e hit ]; do sleep 0.1; done; rm hit; {at_failpoint}; echo boom; sleep 2; exit 1")
            agent = {"count": 1, "votes": False, "serves": False, "command": shell(program),
                     "ready": {"http": "http://${ip}:8200/"}}
            self.target(roles={"store": {"count": 1}, "agent": agent}, group="store", actions={
                "crash": {"role": "agent", "do": [{"command": ["touch", "${data}/hit"]}], "exits": "boom"}})
            self.simulate(code, self.plan(5, {"action": {"at": "500ms", "duration": "3s"}}))

    def test_an_undo_does_not_prolong_a_pause(self):
        self.failpoints(hit={"http": URL + "hits/${point}", "matches": "1"})
        self.simulate(2, self.plan(3, fault("action", ["n2"], 0.2, 0.5), fault("pause", ["n2"], 0.5, 0.5)),
                      says=r" 1\.\d+ s healed #2 pause")

    def test_a_failpoint_that_is_never_hit_has_no_effect(self):
        for pattern, code in ("^[1-9]", 0), ("^never", 2):
            self.simulate(code, self.failpoints(hit={"http": URL + "hits/${point}", "matches": pattern}))


if __name__ == "__main__":
    main()
