#!/usr/bin/python3
"""Tests the output of `ordeal schema` with a standard validator. Usage: schema_test.py ORDEAL"""
import importlib
import json
import re
import subprocess
import sys
import tempfile
import unittest
from functools import cache
from pathlib import Path
from typing import Any

try:  # by name, because Debian's packages have no type stubs
    jsonschema, yaml = importlib.import_module("jsonschema"), importlib.import_module("yaml")
except ImportError as missing:
    print(f"skipped: {missing}; install python3-jsonschema and python3-yaml")
    sys.exit(77)

ROOT = Path(__file__).resolve().parents[3]
ORDEAL = Path(sys.argv.pop(1)).resolve()

# Editors read YAML 1.2, in which `on` and dates are strings.
for first, resolvers in yaml.SafeLoader.yaml_implicit_resolvers.items():
    resolvers[:] = [(tag, pattern) for tag, pattern in resolvers
                    if not tag.endswith("timestamp") and (not tag.endswith("bool") or first in "tTfF")]

MINIMAL = {
    "plan": "name: x",
    "target": "{name: x, binary: b, command: [b], client: raftd, endpoint: 'a:1'}",
    "scenario": "{name: x, description: d, steps: [kill: n1]}",
    "campaign": "{name: x, plans: [swarm]}",
}

# Keys to add to the minimal file, as <correct|wrong>.
MISTAKES = [
    ("plan", "<nodes|nodez>: 3"),
    ("plan", "nodes: <250|251>"),
    ("plan", "nodes: <3..5|many>"),
    ("plan", "<x-|y->anchors: 1"),
    ("plan", "duration: <1 min 30s|60>"),
    ("plan", "duration: <auto|3 days>"),
    ("plan", "clients: <2n|2x>"),
    ("plan", "check: {memory-limit: <4G|4Q>}"),
    ("plan", "checks: <[liveness]|liveness>"),
    ("plan", "workload: {name: <bank|set>, accounts: 5}"),
    ("plan", "nemesis: {faults: [<kill|kil>]}"),
    ("plan", "nemesis: {faults: [{kill: <~|~, pause: ~>}]}"),
    ("plan", "nemesis: {faults: [kill: {targets: [<leader|boss>]}]}"),
    ("plan", "nemesis: {faults: [kill: {when: {<elected|election>: 1}}]}"),
    ("target", "client: <etcd-v3|etcd>"),
    ("target", "command: <[a, 1]|a 1>"),
    ("target", "private-home: <Yes|maybe>"),
    ("target", "ready: {http: u, status: <200|2000>}"),
    ("target", "http: {read: {<url|body>: /}, write: {url: /}}"),
    ("target", "http: {read: {url: /, responses: [is: <absent|mismatch>]}, write: {url: /}}"),
    ("target", "{<extends|install>: raftd, leader: ~}"),
    ("target", "{extends: raftd, members: {<join|joins>: [a]}}"),
    ("scenario", "steps: [<kill|explode>: L]"),
    ("scenario", "steps: [invoke: {<at|by>: L, write: nil}]"),
    ("scenario", "steps: [repeat: {times: 2, steps: [sleep: <1s|1>]}]"),
    ("scenario", "steps: [clock: {as: c, nodes: L, <kind|kinds>: jump, by: -1s}]"),
    ("campaign", "jobs: <auto|0>"),
    ("campaign", "plans: <[a]|[]>"),
    ("campaign", "known: <[]|{}>"),
    ("campaign", "builds: [{<name|binary>: a}]"),
]


def ordeal(*arguments: str, cwd: str = ".") -> str:
    return subprocess.run([ORDEAL, *arguments], cwd=cwd, check=True, capture_output=True, text=True).stdout


@cache
def validator(kind: str) -> Any:
    schema = json.loads(ordeal("schema", kind))
    jsonschema.Draft7Validator.check_schema(schema)
    return jsonschema.Draft7Validator(schema)


def spellings(text: str) -> list[Any]:
    """The documents with the first and with the second part of each <a|b>."""
    return [yaml.safe_load(re.sub(r"<([^|]*)\|([^>]*)>", part, text)) for part in (r"\1", r"\2")]


class Schemas(unittest.TestCase):
    def assert_valid(self, kind: str, document: Any, origin: object) -> None:
        with self.subTest(origin):
            error = jsonschema.exceptions.best_match(validator(kind).iter_errors(document))
            self.assertIsNone(error, error and list(error.absolute_path))

    def test_accept_every_shipped_file(self) -> None:
        kinds = {"configs": "plan", "mutants": "plan", "targets": "target", "scenarios": "scenario",
                 "etcd": "scenario", "kafka": "scenario", "nats": "scenario", "rheakv": "scenario",
                 "seaweedfs": "target", "tikv": "scenario", "zookeeper": "scenario", "campaigns": "campaign",
                 "bugs": "scenario"}
        files = {file: "target" if file.name == "target.yaml" else kinds[file.parent.name]
                 for file in ROOT.glob("configs/**/*.yaml")
                 if file.parent.name != "templates"}  # `ordeal init` completes those
        self.assertGreater(len(files), 100)
        files |= {file: file.name.split("_")[0] for file in ROOT.glob("harness/**/*.good.yaml")}
        for file, kind in files.items():
            self.assert_valid(kind, yaml.safe_load(file.read_text()), file)
        self.assert_valid("known-failures", yaml.safe_load("[{failure: exits/*, until: 2027-03-01}]"), "known")

    def test_accept_printed_plans(self) -> None:
        for seed in "123":
            self.assert_valid("plan", yaml.safe_load(ordeal("plan", "check", "swarm", "--set", "hosts=[a, b, c, d, e]",
                              "--set", "nodes=3", "--seed", seed)), seed)

    def test_reject_typical_mistakes(self) -> None:
        for kind, text in MISTAKES:
            correct, wrong = (yaml.safe_load(MINIMAL[kind]) | keys for keys in spellings(text))
            self.assert_valid(kind, correct, text)
            self.assertFalse(validator(kind).is_valid(wrong), text)
        for kind in MINIMAL:
            self.assertFalse(validator(kind).is_valid({}), kind)

    def test_are_beside_the_files_that_init_writes(self) -> None:
        for client in ("http", "resp", "lines", "grpc", "cli", "adapter", "maelstrom"):
            with tempfile.TemporaryDirectory() as directory:
                ordeal("init", "mine", "--client", client, cwd=directory)
                for name, kind in (("mine.yaml", "target"), ("mine-plan.yaml", "plan")):
                    text = Path(directory, name).read_text()
                    path = text.splitlines()[0].removeprefix("# yaml-language-server: $schema=")
                    self.assertEqual(json.loads(Path(directory, path).read_text()), validator(kind).schema)
                    self.assert_valid(kind, yaml.safe_load(text), client)


if __name__ == "__main__":
    unittest.main()
