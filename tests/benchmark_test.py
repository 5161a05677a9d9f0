#!/usr/bin/env python3
"""Tests the benchmark of the generators with a mutant that storms find early: benchmark_test.py ORDEAL"""
import subprocess
import sys
import unittest
from pathlib import Path

BINARIES = Path(sys.argv.pop(1)).resolve().parent
BENCHMARK = Path(__file__).resolve().parents[1] / "target-raftd/mutants/benchmark.py"


def benchmark(*arguments):
    return subprocess.run([BENCHMARK, f"--bin={BINARIES}", "--failures=1", *arguments], capture_output=True, text=True)


class Benchmark(unittest.TestCase):
    def test_storms_fail_a_mutant_but_not_the_correct_build(self):
        result = benchmark("--generators=storm", "--events=1000000", "transfer-drop")
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertRegex(result.stdout, r"\ntransfer-drop( +\d+){4}\n")

    def test_costs_do_not_depend_on_the_load_and_a_correct_build_reaches_no_stage(self):
        first, second = (benchmark("--generators=theme", "--events=1", "--tries=1", f"--jobs={jobs}", "equiv-probes")
                         for jobs in (1, 4))
        self.assertEqual(first.stdout, second.stdout)
        self.assertRegex(first.stdout, r"\nequiv-probes( +>\d+){3}")

    def test_a_missing_mutant_is_named(self):
        result = benchmark("no-such-bug")
        self.assertEqual(result.returncode, 2)
        self.assertIn("raftd-mutant-no-such-bug is missing", result.stderr)


if __name__ == "__main__":
    unittest.main()
