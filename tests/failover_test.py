#!/usr/bin/env python3
"""Tests that a cluster must serve without its leader, and which crashes it gets: failover_test.py ORDEAL"""
import json
import shutil
import sys

from verdict_laws_test import STORE, URL, Project, fault, main

NEVER = 9999


class Failover(Project):
    def standby(self, forms_in=0, after_pause=0, after_kill=0, **keys):
        shutil.copy(STORE.with_name("standby_store.py"), self.root)
        self.target(binary=sys.executable, disk=None, environment=None, **{"raft-events": None, **keys},
                    command=["${binary}", "-IS", "${here}/standby_store.py", "${node}", "${ip}",
                             "${node-dir}/../../shared", *map(str, (forms_in, after_pause, after_kill))])

    def events(self):
        return list(map(json.loads, (self.root / "store/latest/history.jsonl").read_text().splitlines()))


class Plans(Failover):
    def test_the_plan_of_init_outlasts_its_availability_limit(self):
        self.expect(0, "init", "mine", "--nodes", "3")
        blind = {"http": URL + "status", "field": "role", "equals": "Leader"}
        for keys, code, says in [({"after_pause": 1}, 0, ""), ({"after_pause": NEVER}, 1, "availability/outage"),
                                 ({"after_kill": NEVER}, 1, "availability/outage"),
                                 ({"leader": blind}, 2, "no fault reached the leader")]:
            self.standby(**keys)
            self.expect(code, "run", "mine-plan.yaml", "--deterministic", "--seed=1", "--set=rate=20", says=says)

    def test_faults_begin_only_after_a_write_has_succeeded(self):
        plan = self.plan(3, fault("pause", ["n2"], 0.1), rate=100)
        self.standby(forms_in=4)
        self.simulate(0, plan)
        names = [(one["type"], one["f"]) for one in self.events()]
        self.assertLess(names.index(("ok", "write")), names.index(("info", "pause")))
        self.standby(forms_in=NEVER)
        self.simulate(1, plan, says="injecting no fault, because no write succeeded")
        self.assertNotIn("pause", [one["f"] for one in self.events()])

    def test_a_node_that_keeps_its_data_in_memory_is_killed_and_stays_down(self):
        plan = self.plan(4, {"kill": {"targets": ["leader"]}})
        for after_kill, code in (0, 0), (NEVER, 1):
            self.standby(after_kill=after_kill, storage="memory")
            self.simulate(code, plan, says="without a restart")
            self.assertEqual((self.root / "store/latest/nodes/n1/stderr.log").read_text().count("starting n1"), 1)

    def test_a_kill_without_a_restart_spares_a_majority(self):
        self.standby()
        kills = [fault("kill", [node], at, restart=False) for node, at in (("n2", 1), ("n3", 2))]
        self.simulate(0, self.plan(4, *kills), says="no majority would remain")


class Calibration(Failover):
    def calibrate(self, code, says, **keys):
        self.standby(calibration=None, **{"election-timeout": None, **keys})
        self.expect(code, "run", "general", "--seed=1", "--deterministic", "--set=duration=4s", "--set=nodes=3",
                    "--set=nemesis={faults: [{pause: {targets: [[n2]]}}]}", says=says)

    def test_a_slow_failover_fails_instead_of_becoming_the_bound(self):
        self.calibrate(1, "FAILED during the calibration: .*no write succeeded", after_pause=4)

    def test_a_failover_within_the_bound_passes_and_the_bounds_are_printed(self):
        self.calibrate(0, "bounds: 15 s for a plain failover, and 30 s", after_pause=6, **{"elects-within": None})

    def test_the_check_of_a_target_fails_at_an_outage(self):
        for keys, says in ({"after_pause": NEVER}, "FAIL +failover"), ({"after_kill": NEVER}, "FAIL +kill"):
            self.standby(unsupported={"faults": ["power-failure"]}, **keys)
            self.expect(255, "targets", "check", "./target.yaml", says=says)


main()
