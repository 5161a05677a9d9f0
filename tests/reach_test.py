#!/usr/bin/env python3
"""Tests that scenarios reach their states, and the benchmark of published bugs: reach_test.py ORDEAL [CLASS]..."""
import subprocess
import sys
from pathlib import Path

from verdict_laws_test import ORDEAL, Project, main

SNAPSHOT = ({"await": {"leader": "L", "followers": ["F", "G"]}}, {"kill": "F"},
            {"bulk": {"at": "L", "writes": 1, "force": "snapshot-install"}}, {"start": "F"},
            {"await": {"activity": "snapshot-install", "in": "F", "within": "3s"}})


class Snapshots(Project):
    def test_a_scenario_passes_only_if_a_snapshot_was_installed(self):
        for keys, code, says in [({}, 0, r"snapshot-install: {writes: 1152}, snapshot-save: {writes: \d\d}"),
                                 ({"calibration": "off"}, 2, "has logged no snapshot-install"),
                                 ({"activities": None, "calibration": "off"}, 0, "whether it happened is unknown")]:
            (self.root / "target.yaml").write_text(
                "extends: raftd\nextra-args: [--snapshot-entries=20, --log-tail=400]\nknobs: ~\n" +
                "".join(f"{key}: {value or '~'}\n" for key, value in keys.items()))
            self.simulate(code, self.scenario(*SNAPSHOT, nodes=3), says=says)

    def test_an_earlier_snapshot_is_no_evidence_of_the_next(self):
        (self.root / "target.yaml").write_text(
            "extends: raftd\nextra-args: [--snapshot-entries=20, --log-tail=400]\nknobs: ~\n")
        caught_up = {"await": {"that": "F.applied_index == L.commit_index"}}
        self.simulate(2, self.scenario(*SNAPSHOT, caught_up, SNAPSHOT[2], SNAPSHOT[4], nodes=3),
                      says="logged no snapshot-install")

    def test_storage_scenarios_fail_only_a_server_that_does_not_sync(self):
        for trait, code in (None, 0), ("forgets", 1):
            self.build(trait)
            self.expect(code, *self.campaign("storage", seeds=[1, 4], replays=1), "--stop-on-failure")


class OtherSystems(Project):
    def test_a_binary_may_be_a_directory_if_the_command_only_passes_it_on(self):
        arguments = "scenario", self.scenario({"invoke": {"at": "n1", "write": 1}}), "--deterministic", "--binary=."
        self.expect(254, *arguments, says="not executable")
        self.target(command=["sh", "${binary}/launch", "${node}", "${ip}", "${first.ip}", "${data}"])
        self.expect(0, *arguments)

    def test_a_status_may_come_from_any_address(self):
        self.target(status={"http": "http://${ip}:8100/status", "term": "term"})
        for term, code in (1, 0), (2, 1):
            self.simulate(code, self.scenario({"invoke": {"at": "n1", "write": 1}}, {"assert": f"n1.term == {term}"}))

    def test_a_file_does_not_inherit_what_is_tied_to_a_key_that_it_replaces(self):
        self.target(**{"transfer": {"http": "http://${ip}:8100/leader"}, "tied-to": {"environment": ["transfer"]}})
        for keys, inherits in [({}, True), ({"environment": {"A": "1"}}, False),
                               ({"environment": {"A": "1"}, "tied-to": {"files": ["status"]}}, True)]:
            child = self.save("child", {"extends": "./target.yaml", **keys})
            listed = self.expect(0, "list", "scenarios", f"--target={child}")
            self.assertEqual("defines no transfer" not in listed, inherits, keys)

    def test_an_error_that_happens_once_lets_the_retry_succeed(self):
        for once, retry in (True, "ok"), (False, "fail"):
            self.simulate(0, self.scenario(
                {"io-error": {"as": "e", "nodes": "n1", "call": "write", "once": once}},
                {"invoke": {"at": "n1", "write": 1, "assert": "fail"}},
                {"invoke": {"at": "n1", "write": 2, "assert": retry}}, {"heal": "e"},
                {"invoke": {"at": "n1", "write": 3}}))


class Benchmark(Project):
    def test_a_bug_is_shown_only_by_a_failure_with_its_signature(self):
        self.build("forgets")
        (self.root / "bugs.toml").write_text(f"""
            systems.toy = {{target = "{self.root}/target.yaml", build = "true"}}
            bugs.toy-loss = {{release = "1", effect = "e", state = [], failure = "lost|changed", run = ["power"]}}
            bugs.toy-other = {{release = "1", effect = "e", state = ["x"], failure = "", never = ["."]}}""")
        table = subprocess.check_output(
            [sys.executable, Path(__file__).parent.parent / "tools/real_bugs.py", f"--ordeal={ORDEAL}", "--budget=20s",
             f"--catalogue={self.root}/bugs.toml", f"--directory={self.root}"], text=True)
        self.assertRegex(table, r"toy-loss .*reached \| after \d+ s.*\n.*toy-other .*lacks x \| no")


if __name__ == "__main__":
    main()
