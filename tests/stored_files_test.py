#!/usr/bin/env python3
"""Tests that stored JSON opens with a field more or less, as other versions write it: stored_files_test.py ORDEAL"""
import copy
import json
import shutil

from verdict_laws_test import POWER_FAILURE, READ, Project, main, write


def objects_in(value):
    if isinstance(value, dict):
        yield value
    for child in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from objects_in(child)


def with_new_fields(value, maps):
    """Adds a field to each object, except to those under the keys `maps`, whose keys are data."""
    value = copy.deepcopy(value)
    data = [one[key] for one in objects_in(value) for key in maps if key in one]
    for one in list(objects_in(value)):
        if not any(one is other for other in data):
            one["of_a_later_version"] = {"list": [1.5, None]}
    return value


def without(field, value):
    value = copy.deepcopy(value)
    holders = [one for one in objects_in(value) if field in one]
    assert holders, field
    for one in holders:
        del one[field]
    return value


class StoredFiles(Project):
    def variants(self, file, optional_field, maps=()):
        """Rewrites each JSON value in the file, first with more fields, and then with one field less."""
        text = file.read_text()
        values = list(map(json.loads, text.splitlines() if file.suffix == ".jsonl" else [text]))
        for changed in with_new_fields(values, maps), without(optional_field, values):
            file.write_text("".join(json.dumps(value) + "\n" for value in changed))
            with self.subTest(file.name):
                yield
        file.write_text(text)

    def test_a_run_opens(self):
        self.build("forgets")
        self.expect(1, "scenario", self.scenario(write(1), POWER_FAILURE, READ), "--deterministic", "--run-dir=run")
        self.expect(0, "explain", "run", "--budget=1m", "--runs=6")
        run = self.root / "run"
        (run / "experiments.json").write_text(json.dumps({  # measuring them would take a minute
            "script": "the scenario", "baseline": {"failed": 9, "runs": 9}, "is_complete": True,
            "all": [{"factor": "fault_kind", "subject": "power-failure", "description": "a power failure", "step": 0,
                     "with": {"failed": 9, "runs": 9}, "without": {"failed": 0, "runs": 9}}]}))
        replay, report = ("replay", "run", "--times=1"), ("report", "run")
        for name, field, maps, command, says in [
                ("test.json", "accepts_new_client", ["environment"], replay, "identical"),
                ("simulation.json", "ordeal_version", ["environment", "files"], replay, "identical"),
                ("results.json", "firewall", ["errors", "operations", "faults", "under", "other_fingerprints"],
                 report, "lost write"),
                ("experiments.json", "is_complete", [], ("check", "run"), "Experiment: "),
                ("causality.json", "divergence", [], ("check", "run"), "exactly repeatable: ")]:
            for _ in self.variants(run / name, field, maps):
                self.expect(1, *command, says=says)
        (run / "test.json").write_text('{"policy": {"min_operations": "many"}}')
        self.expect(254, *replay, says="test.json: policy.min_operations: expected a non-negative integer")

    def test_a_sweep_resumes(self):
        sweep = "scenario", self.scenario(write(1)), "--sweep", "--jobs=1", "--shard=1/20", "--resume"
        self.expect(0, *sweep)
        [journal] = self.root.glob("store/sweeps/*/*.jsonl")
        shutil.copy(journal, self.root / "original")
        lines = len(journal.read_text().splitlines())
        for _ in self.variants(journal, "reason"):
            self.expect(0, *sweep)
            self.assertEqual(len(journal.read_text().splitlines()), lines, "no run was repeated")
        results = map(json.loads, (self.root / "original").read_text().splitlines())
        journal.write_text("".join(json.dumps(without("status", one)) + "\n" for one in results))
        self.expect(0, *sweep)
        self.assertEqual(len(journal.read_text().splitlines()), 2 * lines, "a result without a status is no pass")


if __name__ == "__main__":
    main()
