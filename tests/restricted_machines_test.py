#!/usr/bin/env python3
"""Runs ordeal under seccomp filters that imitate restricted machines: restricted_machines_test.py ORDEAL [CLASS]..."""
import ctypes
import errno
import json
import os
import platform
import re
import signal
import socket
import struct
import subprocess
import sys
import time
import unittest
from pathlib import Path

from verdict_laws_test import ORDEAL, POWER_FAILURE, READ, Project, main, sidecar, write

CALLS = {"x86_64": {"clone": 56, "unshare": 272, "seccomp": 317, "ptrace": 101, "pidfd_getfd": 438},
         "aarch64": {"clone": 220, "unshare": 97, "seccomp": 277, "ptrace": 117, "pidfd_getfd": 438}}
NAMESPACE_FLAGS, NEW_LISTENER = 0x7e020000, 8
CONTAINER = {"clone": (0, NAMESPACE_FLAGS), "unshare": None, "pidfd_getfd": None}  # as Docker's default profile
LOCKED_DOWN = {**CONTAINER, "ptrace": None, "seccomp": (1, NEW_LISTENER)}
RAFTD = "--target=raftd"


def restrict(denied, flags=0):
    """Each call in `denied` fails with EPERM: always, or if (argument, bits) has one of those bits."""
    load, equals, has_bits, result = 0x20, 0x15, 0x45, 0x06
    calls, deny, code = CALLS[platform.machine()], (result, 0, 0, 0x50000 | errno.EPERM), []
    for name, condition in denied.items():
        rule = [(load, 0, 0, 16 + 8 * condition[0]), (has_bits, 0, 1, condition[1]), deny] if condition else [deny]
        code += [(load, 0, 0, 0), (equals, 0, len(rule), calls[name]), *rule]
    code.append((result, 0, 0, 0x7fff0000))
    instructions = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *one) for one in code))
    libc = ctypes.CDLL(None)
    libc.prctl(38, 1, 0, 0, 0)  # PR_SET_NO_NEW_PRIVS
    listener = libc.syscall(calls["seccomp"], 1, flags, struct.pack("HP", len(code), ctypes.addressof(instructions)))
    assert listener >= 0
    if flags:
        os.set_inheritable(listener, True)


def status_of(process):
    """Its state and its parent."""
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[:2]
    except OSError:
        return "Z", None


def children_of(process):
    return [int(entry.name) for entry in Path("/proc").glob("[0-9]*") if status_of(entry.name)[1] == str(process)]


def descendants_of(process):
    return [one for child in children_of(process) for one in [child, *descendants_of(child)]]


def eventually(condition):
    deadline = time.monotonic() + 60
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.05)
    return condition()


class Restricted(Project):
    denied, flags = CONTAINER, 0

    def start(self, *arguments):
        return super().start(*arguments, close_fds=False, preexec_fn=lambda: restrict(self.denied, self.flags))

    def results(self):
        return json.loads((self.root / "store/latest/results.json").read_text())

    def quickstart(self, says):
        self.expect(0, "run", "quickstart", RAFTD, "--seed=3", "--time-limit=8s", "--rate=100", "--nodes=3",
                    "--set=nemesis.interval=1s", "--set=nemesis.duration=500ms", says=says)
        return {name.split()[0] for name, counts in self.results()["faults"].items() if counts["with_effect"]}


class Container(Restricted):
    def test_the_quickstart_has_partitions_and_names_what_is_missing(self):
        self.assertLessEqual({"partition", "kill", "pause"}, self.quickstart("Missing network isolation, exact replay"))
        self.assertIn("exact replay", (self.root / "store/latest/report.html").read_text())
        addresses = re.findall(r"\d+\.\d+\.\d+\.\d+", (self.root / "store/latest/nodes/n1/stderr.log").read_text())
        self.assertEqual({address.split(".")[0] for address in addresses}, {"127"})
        self.expect(255, "doctor", says="relayed a TCP connection.*will lack: network isolation, exact replay")

    def test_without_a_listener_and_ptrace_the_quickstart_still_gives_a_verdict(self):
        self.denied = LOCKED_DOWN
        self.environment = {**self.environment, "LSAN_OPTIONS": "detect_leaks=0"}  # LeakSanitizer needs ptrace
        self.assertLessEqual({"kill", "pause"}, self.quickstart("Missing .*partitions, packet faults, clock faults"))
        self.expect(255, "run", self.plan(2, "partition"), RAFTD, says="partitions are unavailable")

    def test_another_target_needs_consent_and_some_cannot_run_at_all(self):
        test = self.scenario(write(1), READ)
        self.expect(255, "scenario", test, says="--isolation optional")
        self.expect(0, "scenario", test, "--isolation=optional", says="missing on this machine: network isolation")
        self.expect(255, "scenario", test, RAFTD, "--isolation=required", says="cannot create")
        self.expect(255, "scenario", test, RAFTD, "--deterministic", says="deterministic mode needs namespaces")
        self.expect(255, "scenario", "answer-lost", RAFTD, says="faults between clients and nodes are unavailable")
        for keys, says in [({"private-home": True}, "private-home"), ({"environment": {"A": "${host}"}}, "host names"),
                           ({"environment": {"PEER": "10.77.0.2"}}, "10.77.0.0/24")]:
            self.target(**keys)
            self.expect(255, "scenario", test, "--isolation=optional", says="needs namespaces for.*" + says)

    def test_a_self_contained_target_needs_no_consent_but_another_program_does(self):
        test = self.scenario(write(1), READ)
        self.target(**{"self-contained": True})
        self.expect(0, "scenario", test, says="missing on this machine: network isolation")
        self.expect(255, "scenario", test, RAFTD, "--binary=/bin/true", says="--isolation optional")
        (self.root / "mine.yaml").write_text("extends: raftd\nbinary: /bin/true\n")
        self.expect(255, "scenario", test, "--target=./mine.yaml", says="--isolation optional")

    def test_a_power_failure_and_a_delay_expose_only_a_broken_server(self):
        for trait, code in (None, 0), ("forgets", 1):
            self.build(trait)
            self.expect(code, "scenario", self.scenario(write(1), POWER_FAILURE, {"sleep": "1s"}, READ),
                        "--isolation=optional")
        # A delayed request takes up to 0.3 s, so the rate needs many clients. A pass needs 100 successful operations.
        delay = {"packets": {"kinds": ["delay"], "links": ["all"], "at": "500ms"}}
        self.expect(0, "run", self.plan(5, delay, clients=30, rate=100), RAFTD, says="1 of 1 faults? took effect")

    def test_parallel_runs_of_a_server_that_listens_on_all_addresses_do_not_collide(self):
        self.target(command=["${binary}", "${node}", "0.0.0.0", "${first.ip}", "${data}"])
        test = self.scenario(write(1), {"sleep": "2s"}, {"invoke": {"at": "n2", "read": "linearizable", "sees": 1}},
                             nodes=2)
        self.expect(0, *self.campaign(test, seeds=[1, 2, 3], jobs=3, deterministic=False), "--isolation=optional",
                    says="3 runs passed; missing on this machine: .*exact replay")

    def test_a_connection_has_the_address_of_its_node_and_passes_the_relay_also_after_dup(self):
        check = ("import socket, sys\n"
                 "own = sys.argv[1]\n"
                 "for peer in own, own.rpartition('.')[0] + '.1':\n"
                 "    first = socket.socket(); moved = first.dup(); first.close()\n"
                 "    socket.socket().close()\n"
                 "    moved.connect((peer, 8100))\n"
                 "    assert moved.getsockname()[0] == own and (moved.getpeername()[1] == 8100) == (peer == own)\n")
        agent = sidecar("", after=["store"], command=["sh", "-c", '"$@" && touch checked && exec sleep 999', "sh",
                                                      sys.executable, "-IS", "-c", check, "${ip}"],
                        ready={"command": ["test", "-e", "checked"]})
        self.target(roles={"store": {"count": 2}, "agent": agent})
        self.expect(0, "scenario", self.scenario(write(1), nodes=2), "--isolation=optional")

    def test_an_interrupted_call_is_not_blamed_on_the_node(self):
        for error, code in ("Interrupted system call", 255), ("Bad file descriptor", 1):
            agent = sidecar(f"sleep 1; echo 'socket failed: {error}'; exit 1")
            self.target(roles={"store": {"count": 1}, "agent": agent})
            self.expect(code, "scenario", self.scenario(write(1), {"sleep": "2s"}), "--isolation=optional")

    def test_no_request_reaches_a_program_that_has_the_port_of_the_nodes(self):
        with socket.create_server(("0.0.0.0", 0)) as other:
            self.target(endpoint=f"${{ip}}:{other.getsockname()[1]}")
            self.expect(255, "scenario", self.scenario(write(1)), "--isolation=optional", says="another program")
            other.setblocking(False)
            self.assertRaises(BlockingIOError, other.accept)

    def test_no_process_outlives_sigkill(self):
        for victims in ["supervisor"], ["init"], ["harness"], ["supervisor", "init", "harness"]:
            child = "sleep 999" if "init" in victims else "setsid sleep 999"  # only init finds a daemon
            self.target(command=["sh", "-c", f'sh -c "{child}; :" "$4" & exec "$0" "$@"', "${binary}", "${node}",
                                 "${ip}", "${first.ip}", "${data}"])
            with self.subTest(victims), self.start("scenario", self.scenario({"pause": "n1"}, {"sleep": "30s"}),
                                                   "--isolation=optional") as supervisor:
                self.assertTrue(eventually(lambda: [status_of(one)[0] for one in descendants_of(supervisor.pid)]
                                           .count("T") == 3))
                [init] = children_of(supervisor.pid)
                [harness] = children_of(init)
                known = {"supervisor": supervisor.pid, "init": init, "harness": harness}
                nodes = descendants_of(harness)
                for number in signal.SIGSTOP, signal.SIGKILL:
                    for victim in reversed(victims):
                        os.kill(known[victim], number)
                self.assertTrue(eventually(lambda: all(status_of(node)[0] == "Z" for node in nodes)))


class Listener(Restricted):
    """Another program has the only seccomp listener, as in WSL2."""
    denied, flags = {}, NEW_LISTENER

    def test_a_search_omits_disk_faults_but_a_test_that_names_one_fails(self):
        self.target(nodes=1)
        self.expect(0, *self.campaign("storm", seeds=[1, 2, 3], jobs=3, deterministic=False),
                    says="missing on this machine: .*disk faults")
        self.expect(255, "scenario", self.scenario(write(1), POWER_FAILURE), says="already has a seccomp listener")


class WithoutHostsFile(Project):
    def test_the_nodes_still_have_names(self):
        without_hosts = 'cp -r /etc/ld.so.cache /etc/nsswitch.conf etc && mount --bind etc /etc && exec "$0" doctor'
        (self.root / "etc").mkdir()
        doctor = subprocess.run(["unshare", "--map-root-user", "--mount", "sh", "-c", without_hosts, ORDEAL],
                                cwd=self.root, capture_output=True, text=True)
        self.assertRegex(doctor.stdout + doctor.stderr, "ok +network of nodes.*two veth pairs")


if __name__ == "__main__":
    unittest.main() if "Container" in sys.argv else main()
