#!/usr/bin/env python3
"""Checks the signatures of real_bugs.toml against the lines that ordeal logs for a fault."""
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
from real_bugs import ROOT, Bug  # noqa: E402

BUGS = tomllib.loads((ROOT / "tools/real_bugs.toml").read_text())["bugs"]


class Signatures(unittest.TestCase):
    def test_an_excluded_fault_rules_a_run_out_whether_it_was_scheduled_or_a_step(self):
        for name, fault, fingerprint, evidence in [
                ("etcd-20271", "pause", "linearizable/stale-read", "applying snapshot\nname: defragment"),
                ("nats-7556", "power-failure", "availability/outage", "orphaned stream\ncorrupt-file"),
                ("microraft-54", "membership", "convergence/stuck", "took snapshot at term")]:
            for line, is_shown in [("  17  load: pause", True),
                                   (f"skipped   #3 {fault}: no leader", True),
                                   (f"injected  #3 {fault} (n1): took effect", False),
                                   (f"  17  {fault}: {{as: f9, nodes: L1}}  -> done", False)]:
                with self.subTest(name=name, line=line), tempfile.TemporaryDirectory() as run:
                    Path(run, "ordeal.log").write_text(f"{evidence}\n2027-01-08T19:29:35.494 I {line}\n")
                    failures = [{"fingerprint": fingerprint, "summary": ""}]
                    self.assertEqual(Bug(name, **BUGS[name]).is_shown_by(Path(run), failures), is_shown)


if __name__ == "__main__":
    unittest.main()
