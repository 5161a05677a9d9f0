#!/usr/bin/env python3
"""Nodes on hosts: hosts_test.py ORDEAL [TEST...]

Makes a network of its own with four hosts in it, each a network namespace with an sshd, a home and a /var/tmp of its
own, and runs ordeal from beside them. Nothing of the machine's sshd, of ~/.ssh or of its network takes part, and all of
it ends with this program. Skipped (exit code 77) where programs for that are missing.
"""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any, Callable, Optional

ORDEAL = Path(sys.argv[1] if len(sys.argv) > 1 else "ordeal").resolve()
LIBRARIES = [file.name for file in ORDEAL.parent.parent.glob("lib/ordeal/*")]  # of the portable archive
WORLD = Path(os.environ.get("HOSTS_WORLD", "/nowhere"))
PROGRAMS = ["/usr/sbin/sshd", "ssh", "ssh-keygen", "ip", "nsenter", "unshare", "iptables-save"]
os.environ["PATH"] += ":/usr/sbin:/sbin"  # not in the PATH of an ordinary user

PLAN = """
name: on-hosts
target: raftd
hosts: [a, b, c]
duration: 5s
clients: 3
timeout: 1s
workload: {name: register, keys: 3}
nemesis:
  interval: 700ms
  duration: 300ms..800ms
  faults: [kill, pause, {partition: {kinds: [isolate-one, isolate-leader]}}, {packets: {kinds: [delay, loss]}}]
"""

WITH_SDK = """
extends: raftd
files: {said: '{"antithesis_assert":{"assert_type":"reachability","hit":true,"must_hit":true,"message":"started"}}'}
command: [sh, -c, 'cp said "$ANTITHESIS_SDK_LOCAL_OUTPUT"; exec "$@"', sh, "${binary}", "--id=${id}",
          "--cluster=${nodes:{id}={ip}:7100}", "--client-address=${ip}:8100", "--data=${data}"]
"""

# A plan whose faults need no root.
OF_A_GUEST = """
name: of-a-guest
target: raftd
hosts: [guest@a, guest@b, guest@c]
duration: 5s
clients: 3
nemesis:  # one node at a time, or a short run may come to too few operations
  interval: 1s
  duration: 300ms..500ms
  faults: [{stop: {targets: [one]}}, clock, {power-failure: {targets: [one]}}]
"""

# What needs more than the nodes alone: requests to the target, the clients' links, and calls and packets that are held
# until a fault has struck.
OF_MEMBERS = """
name: of-members
target: TARGET
hosts: [a, b, c, d]
spares: 1
duration: 10s
clients: 3
timeout: 1s
workload: {name: register, keys: 3}
nemesis:
  interval: 1s
  duration: 500ms..800ms
  faults:
    - {membership: {kinds: [add, replace], min-voters: 2}}
    - {partition: {kinds: [isolate-one], scope: clients}}
    - {pause: {when: {fsync: 2}, within: 500ms}}
    - {kill: {when: {synced: 1}, within: 500ms}}
    - {stop: {when: {append: 2}, within: 500ms}}
"""

# raftd, asked by a command for a file that is only on the host until the run ends.
ASKED_BY_COMMAND = """
name: asked-by-command
binary: raftd
command:
  ["${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--client-address=${ip}:8100", "--data=${data}"]
ready: {command: [sh, -c, "ls ${data}/wal*"]}
client: raftd
endpoint: ${ip}:8100
"""

# raftd under a supervisor, which starts it again when it was killed.
SUPERVISED = """
name: supervised
binary: raftd
command:
  - sh
  - -c
  - "while :; do
    ${binary} --id=${id} --cluster=${nodes:{id}={ip}:7100} --client-address=${ip}:8100 --data=${data}; done"
ready: {http: "http://${ip}:8100/status"}
leader: {http: "http://${ip}:8100/status", field: role, equals: leader, term: term}
status: /status
client: raftd
endpoint: ${ip}:8100
programs: {server: {matches: '^\\S*raftd ', supervised: true}}
"""

# For a target with TLS that must be unsealed after each start.
SEALED = """
name: sealed
hosts: [a]
duration: 4s
clients: 2
rate: 200
workload: {name: register, mix: {read: 1, write: 1, cas: 0}}
checks: [linearizable, liveness]
nemesis: {interval: 2s, duration: 100ms, faults: [kill]}
"""

# One fault, for as long as the run lasts.
CUT_OFF = """
name: cut-off
target: raftd
hosts: [a, b, c]
duration: 60s
clients: 2
rate: 50
nemesis: {interval: 100ms, duration: 50s..50s, faults: [{partition: {kinds: [isolate-one]}}]}
"""


def run(*words: str) -> str:
    return subprocess.run(words, check=True, capture_output=True, text=True).stdout


def await_that(condition: Callable[[], bool], what: str) -> None:
    """The limit only ends a test that hangs."""
    limit = time.monotonic() + 120
    while not condition():
        if time.monotonic() > limit:
            raise AssertionError(f"never came: {what}")
        time.sleep(0.05)


def all_below(folder: Path) -> list[Path]:
    """Files may vanish meanwhile, which Path.rglob() does not forgive."""
    return [Path(at, name) for at, folders, files in os.walk(folder) for name in folders + files]


class Host:
    """A machine called `name`, as far as ssh, ordeal and the node on it can see."""

    def __init__(self, name: str, number: int) -> None:
        self.name, self.address, self.folder = name, f"10.88.0.{number}", WORLD / name
        for part in ("home", "guest", "tmp", "empty"):
            (self.folder / part).mkdir(parents=True)
        os.chown(self.folder / "guest", 1000, 1000)
        (self.folder / "tmp").chmod(0o1777)
        (self.folder / "passwd").write_text(Path("/etc/passwd").read_text() + "guest:x:1000:1000::/home:/bin/sh\n")
        (self.folder / "shadow").write_text("root:*:1::::::\nguest:*:1::::::\n")  # no password, and not locked
        config = self.folder / "sshd_config"
        self.private_address = f"10.99.0.{number}"  # to which there is no route
        config.write_text(f"""ListenAddress {self.address}
ListenAddress {self.private_address}
HostKey {WORLD}/key
AuthorizedKeysFile {WORLD}/key.pub
PidFile none
StrictModes no
UsePAM no
""")
        # The programs are hidden, so that they must be copied, as to a machine of its own.
        script = f"""read go
mount --bind {self.folder}/home /root && mount --bind {self.folder}/tmp /var/tmp &&
mount --bind {self.folder}/empty {ORDEAL.parent} && mount --bind {self.folder}/guest /home &&
mount --bind {self.folder}/passwd /etc/passwd && mount --bind {self.folder}/shadow /etc/shadow &&
ip link set lo up && ip address add {self.address}/24 dev eth0 && ip link set eth0 up &&
ip address add {self.private_address}/32 dev lo &&
exec /usr/sbin/sshd -D -e -f {config}"""
        with open(self.folder / "sshd.log", "w", encoding="utf-8") as log:
            self.sshd = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c", script], stdin=subprocess.PIPE,
                                         stdout=log, stderr=log, text=True)
        own_network = os.stat("/proc/self/ns/net").st_ino
        await_that(lambda: os.stat(f"/proc/{self.sshd.pid}/ns/net").st_ino != own_network, "a network namespace")
        run("ip", "link", "add", f"to-{name}", "master", "bridge", "type", "veth", "peer", "name", "eth0", "netns",
            str(self.sshd.pid))
        run("ip", "link", "set", f"to-{name}", "up")
        assert self.sshd.stdin is not None
        self.sshd.stdin.write("go\n")
        self.sshd.stdin.flush()
        await_that(lambda: self.sshd.poll() is not None or self.said().count("listening") == 2, f"sshd of {name}")
        assert self.sshd.poll() is None, self.said()

    def said(self) -> str:
        return (self.folder / "sshd.log").read_text()

    def rules(self) -> str:
        return run("nsenter", "--net", "--target", str(self.sshd.pid), "iptables-save", "-t", "filter")

    def processes(self) -> list[int]:
        """Those in the host's network, without its sshd, by their numbers."""
        network = os.stat(f"/proc/{self.sshd.pid}/ns/net").st_ino
        found = []
        for folder in Path("/proc").glob("[0-9]*"):
            try:
                if os.stat(folder / "ns/net").st_ino == network and int(folder.name) != self.sshd.pid:
                    found.append(int(folder.name))
            except OSError:  # it has ended
                continue
        return found

    def left(self) -> list[str]:
        """Whatever a run has left: processes, rules, files other than the copied programs."""
        left = [f"process {process}" for process in self.processes()]
        left += [line for line in self.rules().splitlines() if "ordeal" in line]
        left += [str(path) for path in all_below(self.folder / "tmp")]
        for home in ("home", "guest"):
            left += [str(path) for path in all_below(self.folder / home)
                     if path.is_file() and path.name not in (ORDEAL.name, "raftd", *LIBRARIES)]
        return left


NAMES = "abcd"
HOSTS: list[Host] = []


def make_world() -> None:
    run("mount", "-t", "tmpfs", "none", str(WORLD))
    run("mount", "-t", "tmpfs", "none", "/run")
    Path("/run/sshd").mkdir(mode=0o755)
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "bridge", "type", "bridge")
    run("ip", "address", "add", "10.88.0.254/24", "dev", "bridge")
    run("ip", "link", "set", "bridge", "up")
    WORLD.chmod(0o755)
    for key in ("key", "unknown"):
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(WORLD / key))
    for number, name in enumerate(NAMES, 1):
        HOSTS.append(Host(name, number))
    hosts = "".join(f"Host {host.name}\n  HostName {host.address}\n" for host in HOSTS)
    (WORLD / "ssh_config").write_text(f"""{hosts}
Host *
  User root
  IdentityFile {WORLD}/key
  IdentitiesOnly yes
  StrictHostKeyChecking no
  UserKnownHostsFile /dev/null
  LogLevel ERROR
""")
    (WORLD / "ssh_config_of_a_stranger").write_text((WORLD / "ssh_config").read_text().replace("/key\n", "/unknown\n"))


class NodesOnHosts(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = WORLD / self.id().rsplit(".", maxsplit=1)[-1]
        self.folder.mkdir()

    def start(self, plan: str, *more: str, config: Optional[Path] = None,
              command: str = "run") -> "subprocess.Popen[str]":
        (self.folder / "plan.yaml").write_text(plan)
        environment = dict(os.environ, ORDEAL_SSH_CONFIG=str(config or WORLD / "ssh_config"))
        with open(self.folder / "printed", "w", encoding="utf-8") as printed:
            return subprocess.Popen([ORDEAL, command, "plan.yaml", "--run-dir", "run", *more], cwd=self.folder,
                                    env=environment, stdout=printed, stderr=printed, text=True)

    def printed(self) -> str:
        return (self.folder / "printed").read_text()

    def await_nothing_left(self) -> None:
        try:
            await_that(lambda: not any(host.left() for host in HOSTS), "hosts as they were before")
        except AssertionError:
            self.fail(f"left: {[(host.name, host.left()) for host in HOSTS]}\n{self.printed()}")

    def start_cut_off(self) -> "subprocess.Popen[str]":
        ordeal = self.start(CUT_OFF)
        await_that(lambda: ordeal.poll() is not None or any("ordeal-1-drop" in host.rules() for host in HOSTS),
                   "a partition")
        self.assertIsNone(ordeal.poll(), self.printed())
        return ordeal

    def test_a_plan_of_one_machine_gives_its_verdict_on_hosts(self) -> None:
        (self.folder / "sdk.yaml").write_text(WITH_SDK)
        self.assertEqual(self.start(PLAN, "--target", "./sdk.yaml").wait(), 0, self.printed())
        results = json.loads((self.folder / "run/results.json").read_text())
        self.assertEqual(results["coverage"]["situations"][-1]["name"], "assertion: started")
        self.assertIn("--id=2", (self.folder / "run/nodes/n2/starts.jsonl").read_text())
        self.assertEqual(results["verdict"], "valid")
        for node in ("n1", "n2", "n3"):
            self.assertIn("--- ordeal: starting", (self.folder / f"run/nodes/{node}/stderr.log").read_text())
            self.assertTrue(list((self.folder / f"run/nodes/{node}/data").iterdir()), "its data were fetched")
        self.assertEqual([host.left() for host in HOSTS], [[], [], [], []])

    def events(self) -> list[dict[str, Any]]:
        return [json.loads(line) for line in (self.folder / "run/history.jsonl").read_text().splitlines()]

    def kinds_with_effect(self) -> set[str]:
        return {event["f"] for event in self.events()
                if event["process"] == "nemesis" and isinstance(event["value"], dict) and event["value"].get("effect")}

    def test_a_scenario_runs_with_its_load_triggers_and_arguments(self) -> None:
        name = "paused-at-snapshot-fsync"
        scenario = (ORDEAL.parent.parent / f"share/ordeal/configs/scenarios/{name}.yaml").read_text()
        scenario = scenario.replace(name, "plan\nhosts: [a, b, c]\nextra-args: {raftd: [--no-pre-vote]}")
        scenario += "  - cut: {between: M, and: [L, clients], duration: 500ms}\n"
        scenario += "  - await: {when: [{sent: 5, at: M}, {received-bytes: 2KiB, at: M}, {received: 2}], within: 9s}\n"
        scenario += "  - resources: sample\n" * 9
        self.assertEqual(self.start(scenario, "--steps", command="scenario").wait(), 0, self.printed())
        self.assertEqual(self.kinds_with_effect(), {"pause", "partition"})
        self.assertIn("n3 runs on c", self.printed())
        self.assertIn("wal-*.log", (self.folder / "run/history.jsonl").read_text())
        self.assertIn("--no-pre-vote", (self.folder / "run/nodes/n1/stderr.log").read_text())
        self.assertEqual([host.left() for host in HOSTS], [[], [], [], []])

    def test_replication_and_the_leader_are_inferred_from_the_packets_that_arrive_at_each_host(self) -> None:
        (self.folder / "bare.yaml").write_text("extends: raftd\nstatus: null\nleader: null\n")
        scenario = """name: plan
description: W reaches F, and does not reach G, which is down
hosts: [a, b, c]
steps:
  - await: {leader: L, followers: [F, G]}
  - kill: G
  - send: {as: W, at: L, write: 1}
  - await: {logged: W, on: F}
  - await: {logged: W, on: G, within: 500ms}
  - receive: {to: W}
"""
        ordeal = self.start(scenario, "--steps", "--target", "./bare.yaml", command="scenario")
        self.assertEqual(ordeal.wait(), 2, self.printed())
        self.assertIn("is the leader (inferred from traffic)", self.printed())
        self.assertIn("inferred from network traffic", self.printed())
        self.assertRegex(self.printed(), r"(?s)received no packet.*line\s+9")

    def test_members_change_clients_are_cut_off_and_faults_wait_for_calls_and_packets(self) -> None:
        targets = ["raftd"] + (["etcd"] if shutil.which("etcd") else [])
        wanted = {"membership", "partition", "pause", "kill", "stop"}
        seen: set[str] = set()
        for run_number in range(10):  # the time of a run decides which of its faults come to pass
            target = targets[run_number % len(targets)]
            code = self.start(OF_MEMBERS.replace("TARGET", target)).wait()
            findings = json.loads((self.folder / "run/results.json").read_text())["findings"]
            unmet = [finding for finding in findings if finding["verdict"] != "valid"]
            self.assertEqual(code, 2 if unmet else 0, self.printed())
            for finding in unmet:  # a later run makes up for a fault without effect, and nothing else may be missing
                self.assertRegex(finding["summary"], r"^\w+ never took effect", self.printed())
            self.assertEqual([host.left() for host in HOSTS], [[], [], [], []])
            seen |= self.kinds_with_effect()
            shutil.rmtree(self.folder / "run")
            if seen == wanted and run_number + 1 >= len(targets):
                return
        self.fail(f"never had an effect: {wanted - seen}")

    def test_a_member_step_runs_beside_a_membership_fault(self) -> None:
        scenario = """name: plan
description: The fault does not undo the step
hosts: [a, b, c, d]
spares: 1
steps:
  - await: {leader: L}
  - membership: {as: m, kind: remove-leader, min-voters: 2}
  - await: {leader: M, not: L}
  - member: {add: n4, at: M}
  - heal: m
  - member: {promote: n4, at: M}
"""
        target = "extends: raftd\ntransfer: null\nmembers: {start: before-add, leader-removable: false}\n"
        (self.folder / "early.yaml").write_text(target)
        ordeal = self.start(scenario, "--steps", "--target", "./early.yaml", command="scenario")
        self.assertEqual(ordeal.wait(), 0, self.printed())

    def test_packet_faults_affect_responses_to_clients(self) -> None:
        faults = "nemesis.faults=[{packets: {kinds: [duplicate], percent: 100, links: [all], scope: clients}}]"
        self.assertIn(self.start(PLAN, "--set", "duration=2s", "--set", faults).wait(), (0, 2), self.printed())
        self.assertRegex((self.folder / "run/history.jsonl").read_text(), r"n\d>clients [1-9]")

    def test_an_upgrade_to_another_program_restarts_one_node_after_another(self) -> None:
        other = self.folder / "new" / "raftd"
        other.parent.mkdir()
        other.write_bytes((ORDEAL.parent / "raftd").read_bytes() + b"new")
        other.chmod(0o755)
        usual = (ORDEAL.parent.parent / "share/ordeal/configs/targets/raftd.yaml").read_text()
        (self.folder / "target.yaml").write_text(re.sub("(?m)^upgrade: .*", f"upgrade: {{binary: {other}}}", usual))
        ordeal = self.start(PLAN, "--set", "target=./target.yaml", "--set", "duration=10s", "--set",
                            "nemesis.interval=3s", "--set", "nemesis.faults=[{upgrade: {targets: [all]}}]")
        self.assertEqual(ordeal.wait(), 0, self.printed())
        self.assertEqual(self.kinds_with_effect(), {"upgrade"})
        down = []  # from a node's end to its next start
        for node in ("n1", "n2", "n3"):
            log = (self.folder / f"run/nodes/{node}/stderr.log").read_text()
            ends = re.findall(r"^--- ordeal: \w+ \(pid \d+\) ended at ([\d.]+) s", log, re.MULTILINE)
            starts = re.findall(r"^--- ordeal: starting \w+ at ([\d.]+) s", log, re.MULTILINE)
            self.assertGreater(len(starts), 2)
            down += [(float(end), float(start)) for end, start in zip(ends, starts[1:])]
        down.sort()
        for (_, start), (end, _) in zip(down, down[1:]):
            self.assertLess(start, end, "two were down at the same time")
        self.assertEqual([host.left() for host in HOSTS], [[], [], [], []])

    def test_answers_of_a_program_that_was_started_again_are_known_for_those_of_another_life(self) -> None:
        (self.folder / "target.yaml").write_text(SUPERVISED)
        ordeal = self.start(PLAN, "--set", "target=./target.yaml",
                            "--set", "nemesis.faults=[{kill: {programs: [server]}}]")
        self.assertEqual(ordeal.wait(), 0, self.printed())
        self.assertEqual(self.kinds_with_effect(), {"kill"})
        lives = {event["value"]["life"] for event in self.events() if event["f"] == "status"}
        self.assertGreater(max(lives), 0)

    def test_an_ordinary_user_can_do_all_but_change_the_network(self) -> None:
        self.assertEqual(self.start(OF_A_GUEST).wait(), 0, self.printed())
        self.assertEqual([host.left() for host in HOSTS], [[], [], [], []])
        shutil.rmtree(self.folder / "run")
        self.assertEqual(self.start(OF_A_GUEST, "--set", "nemesis.faults=[partition]").wait(), 255, self.printed())
        self.assertIn("host guest@a: partitions, packet faults and faults triggered by `append` require root "
                      "on the host", self.printed())

    def test_one_host_may_take_longer_to_prepare_than_the_agents_of_the_others_would_wait(self) -> None:
        config = self.folder / "ssh_config"
        config.write_text((WORLD / "ssh_config").read_text() + 'Match originalhost c exec "sleep 35"\n')
        self.assertEqual(self.start(PLAN, "--set", "nemesis.faults=[]", config=config).wait(), 0, self.printed())

    def test_a_question_that_names_the_folder_of_a_node_is_asked_on_its_host(self) -> None:
        (self.folder / "target.yaml").write_text(ASKED_BY_COMMAND)
        ordeal = self.start(OF_A_GUEST, "--set", "target=./target.yaml", "--set", "nemesis.faults=[stop]")
        self.assertEqual(ordeal.wait(), 0, self.printed())

    def test_a_write_to_a_private_home_is_named_and_does_not_reach_the_host(self) -> None:
        file = Path(f"/dev/shm/{WORLD.name}.note")
        (self.folder / "target.yaml").write_text(f"""extends: raftd
private-home: true
command: [sh, -c, 'echo x >{file}; exec "$@"', sh, "${{binary}}", "--id=${{id}}",
          "--cluster=${{nodes:{{id}}={{ip}}:7100}}",
          "--client-address=${{ip}}:8100", "--data=${{data}}"]
""")
        ordeal = self.start(OF_A_GUEST, "--set", "target=./target.yaml", "--set", "nemesis.faults=[stop]")
        self.assertEqual(ordeal.wait(), 0, self.printed())
        self.assertIn(f"no disk fault applies: {file}", " ".join(self.printed().split()))
        self.assertFalse(file.exists())

    def test_certificates_and_captured_values_reach_the_hosts_and_secrets_reach_no_file(self) -> None:
        target = Path(__file__).resolve().parents[2] / "cluster/testdata/sealed.yaml"
        self.assertEqual(self.start(SEALED, "--set", f"target={target}").wait(), 0, self.printed())
        self.assertIn("key=****", (self.folder / "run/nodes/n1/stdout.log").read_text())
        for file in filter(Path.is_file, all_below(self.folder)):
            self.assertNotIn(b"s3cr3t", file.read_bytes(), file)

    def test_a_host_that_lets_nobody_in_is_named_with_the_cure(self) -> None:
        self.assertEqual(self.start(PLAN, config=WORLD / "ssh_config_of_a_stranger").wait(), 255, self.printed())
        self.assertIn("host a: the SSH connection failed; set up key-based login: ssh-copy-id a",
                      self.printed())
        self.assertFalse((self.folder / "run").exists(), "nothing was begun")

    def test_a_host_behind_nat_is_rejected_unless_its_own_address_is_reachable_too(self) -> None:
        host = HOSTS[3]
        nat = ["nsenter", "--net", "--target", str(host.sshd.pid), "iptables", "-t", "nat"]
        rule = ["PREROUTING", "-p", "tcp", "--dport", "22", "-j", "DNAT", "--to-destination", host.private_address]
        run(*nat, "-A", *rule)
        self.addCleanup(run, *nat, "-D", *rule)
        plan = "{name: nat, nodes: 1, hosts: [d], duration: 1s, clients: 1, rate: 100}"
        self.assertEqual(self.start(plan).wait(), 255, self.printed())
        self.assertIn("host d: is behind NAT or a forwarded port: ssh connects to 10.88.0.4, but the node would listen "
                      "on 10.99.0.4", self.printed())
        self.await_nothing_left()
        run("ip", "route", "add", host.private_address, "via", host.address)
        self.addCleanup(run, "ip", "route", "delete", host.private_address)
        self.assertIn(self.start(plan).wait(), (0, 2), self.printed())
        self.await_nothing_left()

    def test_the_agent_loads_the_copied_libraries_only_if_it_comes_from_the_archive(self) -> None:
        ordeal = self.start_cut_off()
        mapped = ""
        for process in HOSTS[0].processes():
            with contextlib.suppress(OSError):
                mapped += Path(f"/proc/{process}/maps").read_text()
        ordeal.kill()
        ordeal.wait()
        copied = {"/.cache/ordeal/" in line for line in mapped.splitlines() if "libspdlog" in line}
        self.assertEqual(copied, {bool(LIBRARIES)})
        self.await_nothing_left()

    def test_a_library_that_a_host_lacks_is_named(self) -> None:
        ldd = self.folder / "ldd"
        ldd.write_text("#!/bin/sh\necho 'libre2.so.9 => not found'\n")
        ldd.chmod(0o755)
        there = ["nsenter", "--mount", "--target", str(HOSTS[1].sshd.pid)]
        run(*there, "mount", "--bind", str(ldd), "/usr/bin/ldd")
        self.addCleanup(run, *there, "umount", "/usr/bin/ldd")
        self.assertEqual(self.start(PLAN).wait(), 255, self.printed())
        self.assertIn("host b: shared libraries are missing", self.printed())
        self.assertIn("raftd: libre2.so.9 => not found", self.printed())
        self.await_nothing_left()

    def test_a_harness_that_is_killed_leaves_nothing_on_any_host(self) -> None:
        ordeal = self.start_cut_off()
        ordeal.send_signal(signal.SIGKILL)
        ordeal.wait()
        self.await_nothing_left()

    def test_what_a_host_keeps_whose_processes_all_died_at_once_is_taken_away_by_the_next_run(self) -> None:
        ordeal = self.start_cut_off()
        cut_off = next(host for host in HOSTS if "ordeal-1-drop" in host.rules())
        for how in (signal.SIGSTOP, signal.SIGKILL):  # stopped first, so that none can react to the end of another
            for process in cut_off.processes():
                with contextlib.suppress(OSError):
                    os.kill(process, how)
        self.assertEqual(ordeal.wait(), 255, self.printed())
        self.assertIn("ordeal-1-drop", cut_off.rules())
        shutil.rmtree(self.folder / "run")
        self.start(PLAN, "--set", "duration=1s", "--set", "nemesis.faults=[]").wait()
        self.await_nothing_left()

    def test_an_agent_that_is_killed_leaves_nothing_and_ends_the_run(self) -> None:
        ordeal = self.start_cut_off()
        cut_off = next(host for host in HOSTS if "ordeal-1-drop" in host.rules())
        for process in cut_off.processes():
            with contextlib.suppress(OSError):  # it ended with another one
                if Path(f"/proc/{process}/comm").read_text().startswith("ordeal"):
                    os.kill(process, signal.SIGKILL)
        self.assertEqual(ordeal.wait(), 255, self.printed())
        self.assertIn(f"host {cut_off.name}: ", self.printed())
        self.await_nothing_left()


def main() -> int:
    # An ordinary user is root of a user namespace, with more users than one, as an sshd needs them.
    user = [] if os.geteuid() == 0 else ["--user", "--map-root-user", "--map-auto"]
    missing = [program for program in PROGRAMS + (["newuidmap"] if user else []) if shutil.which(program) is None]
    if missing:
        print(f"skipped: not installed: {', '.join(missing)}; sudo apt-get install openssh-server iptables uidmap")
        return 77
    if "HOSTS_WORLD" not in os.environ:
        with tempfile.TemporaryDirectory(prefix="ordeal-hosts-") as folder:
            return subprocess.run(["unshare", *user, "--mount", "--net", "--pid", "--fork", "--kill-child",
                                   "--mount-proc", sys.executable, *sys.argv],
                                  env=dict(os.environ, HOSTS_WORLD=folder), check=False).returncode
    make_world()
    tests = unittest.main(argv=sys.argv[:1] + sys.argv[2:], exit=False, warnings="ignore")
    return 0 if tests.result.wasSuccessful() else 1


if __name__ == "__main__":
    sys.exit(main())
