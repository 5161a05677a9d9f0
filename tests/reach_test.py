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
        for keys, code, says in [({}, 0, r"snapshot-install: {writes: (512|640|896)}, snapshot-save: {writes: \d\d}"),
                                 ({"calibration": "off"}, 2, "has logged no snapshot-install"),
                                 ({"activities": None, "calibration": "off"}, 0, "whether it happened is unknown")]:
            (self.root / "target.yaml").write_text(
                "extends: raftd\nextra-args: [--snapshot-entries=20, --log-tail=400]\nknobs: ~\n" +
                "".join(f"{key}: {value or '~'}\n" for key, value in keys.items()))
            self.simulate(code, self.scenario(*SNAPSHOT, nodes=3), says=says)

    def test_storage_scenarios_fail_only_a_server_that_does_not_sync(self):
        for trait, code in (None, 0), ("forgets", 1):
            self.build(trait)
            self.expect(code, *self.campaign("storage", seeds=[1, 4], replays=1), "--stop-on-failure")


class Benchmark(Project):
    def test_a_bug_is_shown_only_by_a_failure_with_its_signature(self):
        self.build("forgets")
        (self.root / "bugs.toml").write_text(f"""
            systems.toy = {{target = "{self.root}/target.yaml", build = "true"}}
            bugs.toy-loss = {{release = "1", effect = "e", state = [], failure = "lost|changed", run = ["power"]}}
            bugs.toy-other = {{release = "1", effect = "e", state = ["power-failure", "x"], failure = "", never = ["."]}}""")
        table = subprocess.check_output(
            [sys.executable, Path(__file__).parent.parent / "tools/real_bugs.py", f"--ordeal={ORDEAL}", "--budget=20s",
             f"--catalogue={self.root}/bugs.toml", f"--directory={self.root}"], text=True)
        self.assertRegex(table, r"toy-loss .*reached \| after \d+ s.*\n.*toy-other .*lacks x \| no")


if __name__ == "__main__":
    main()
