#!/usr/bin/env python3
"""Tests each operation of an operator with a broken server and its correct twin: operations_test.py ORDEAL"""
import json
import re
import shutil
import sys
from pathlib import Path

from verdict_laws_test import ORDEAL, STORE, URL, Project, fault, main

VALID, FAILED, INCONCLUSIVE = 0, 1, 2
LEADER = {"await": {"leader": "L", "followers": ["F", "G"]}}


def write(key, value, at="n1"):
    return {"invoke": {"at": at, "key": key, "write": value}}


class Operations(Project):
    def steps(self, *steps, **keys):
        return self.scenario(LEADER, *steps, nodes=3, **keys)

    def simulate(self, code, test, says=""):
        super().simulate(code, test)
        run = self.root / "store/latest"
        self.assertIn(says, (run / "ordeal.log").read_text() + (run / "results.json").read_text())


class Store(Operations):
    def setUp(self):
        super().setUp()
        shutil.copy(STORE.with_name("operated_store.py"), self.root)
        self.describe()

    def describe(self, may_lag=False, **keys):
        member, expired = "${member.id}", [{"is": "fail", "status": 410, "error": "lease-expired"}]
        read = {"url": "/read/${key}", "value": "text", "responses": [{"is": "absent", "status": 404}]}
        self.save("target", {
            "binary": sys.executable, "calibration": "off", "elects-within": "2s", "election-timeout": "100ms",
            "command": ["${binary}", "-IS", "${here}/operated_store.py", "${id}", "${ip}", "${first.ip}", "${data}",
                        "${nodes:{id}={ip}}"],
            "ready": {"http": URL + "status", "within": "3s"}, "endpoint": "${ip}:8100",
            "leader": {"http": URL + "status", "field": "role", "equals": "leader", "term": "term"},
            "members": {"list": {"http": URL + "list", "id": "id", "learner": {"field": "voter", "equals": "false"},
                                 "node": {"field": "address", "equals": "${member.ip}"}},
                        "add": {"http": URL + f"add/{member}/${{member.ip}}"},
                        "promote": {"http": URL + f"promote/{member}"}, "remove": {"http": URL + f"remove/{member}"}},
            "move": {"http": URL + f"move/{member}/${{member.ip}}"},
            "backup": {"save": [{"http": URL + "backup${backup}"}], "may-lag": may_lag,
                       "restore": {"after-start": [{"http": URL + "restore${backup}"}]}},
            "recover": {"extra-args": ["--recover"]},
            "client": "http",
            "http": {"write": {"url": "/write/${key}/${value}"}, "read": read, "read-local": read,
                     "lease": {"grant": {"url": "/grant/${ttl}", "value": "text"},
                               "attach": {"url": "/attach/${key}/${value}/${lease}"},
                               "renew": {"url": "/renew/${lease}", "responses": expired},
                               "revoke": {"url": "/revoke/${lease}"}}},
            **keys})

    def try_traits(self, test, rows):
        for trait, code, says in rows:
            with self.subTest(trait=trait):
                self.build(trait)
                self.simulate(code, test, says)

    def lease_plan(self, seconds, *faults, **options):
        workload = {"name": "lease", "ttl": 1, "keys": 3, **options}
        return self.plan(seconds, *faults, workload=workload, rate=40, clients=3, nodes=1)

    def restore(self):
        return self.steps(write("a", 1), {"backup": "L"}, write("b", 2), write("c", 3), {"backup": "F"}, write("b", 4),
                          {"restore": "latest"}, {"invoke": {"at": "n2", "key": "b", "read": "linearizable"}},
                          write("b", 5))

    def test_a_restored_cluster_holds_what_was_acknowledged_before_the_backup(self):
        self.try_traits(self.restore(), [(None, VALID, "3 of 3 keys have a value"),
                                         ("backup-lags", FAILED, "lost write: key c holds nil"),
                                         ("backup-is-cached", FAILED, "lost write: key b holds nil"),
                                         ("restore-does-nothing", FAILED, "lost write: key a holds nil")])

    def test_a_backup_that_may_lag_loses_only_a_suffix(self):
        self.describe(may_lag=True)
        self.try_traits(self.restore(), [("backup-lags", VALID, "2 of 3 keys have a value"),
                                         ("backup-has-hole", FAILED, "the lost writes are not a suffix: key a"),
                                         ("restore-does-nothing", INCONCLUSIVE, "no key has a value")])

    def test_a_restore_adds_no_operation_to_the_history_and_is_shown_among_the_faults(self):
        self.try_traits(self.restore(), [(None, VALID, '"restore"')])
        history = self.root / "store/latest/history.jsonl"
        events = map(json.loads, history.read_text().splitlines())
        writes = [one["value"] for one in events if one["f"] == "write" and one["type"] == "invoke"]
        self.assertEqual(writes, [1, 2, 3, 4, 5])
        self.expect(VALID, "check", str(history))

    def test_a_restore_that_fails_is_the_only_failure(self):
        self.try_traits(self.restore(), [("restore-is-refused", FAILED, "steps/restore-fails/"),
                                         ("restore-needs-empty-store", VALID, "3 of 3 keys have a value")])
        self.build("restore-is-refused")
        self.simulate(FAILED, self.restore())
        self.assertEqual(len(json.loads((self.root / "store/latest/results.json").read_text())["failures"]), 1)

    def test_a_backup_may_hold_a_dangling_link(self):
        save = ["sh", "-c", 'mkdir "$1" && cp "$0/state" "$1" && ln -s nowhere "$1/lock"', "${data}", "${backup}"]
        restore = ["sh", "-c", 'test -L "$1/lock" && cp "$1/state" "$0"', "${data}", "${backup}"]
        self.describe(backup={"save": [{"command": save}], "restore": {"before-start": [{"command": restore}]}})
        self.try_traits(self.steps(write("a", 1), {"backup": "n1"}, {"restore": "latest"}), [(None, VALID, "")])

    def test_a_restart_changes_no_key(self):
        test = self.steps(write("a", 1), write("a", 2), {"save-state": "n1"}, {"kill": "n1"}, {"start": "n1"},
                          {"await": {"leader": "M"}}, {"same-state": "n1"}, write("a", 3))
        self.try_traits(test, [(None, VALID, "the members were compared"),
                               ("restart-reverts", FAILED, "audit/missing-write/")])

    def test_a_survivor_keeps_its_data_forgets_the_other_members_and_accepts_new_ones(self):
        test = self.steps(write("a", 1), write("b", 2), {"recover": "n1"}, {"member": {"add": "n2", "at": "n1"}},
                          {"member": {"promote": "n2", "at": "n1"}}, write("a", 3, at="n2"))
        self.try_traits(test, [(None, VALID, "the nodes are n1"), ("recovery-forgets", FAILED, "lost write: key a"),
                               ("recovery-keeps-members", FAILED, "audit/recover-leaves-other-members/"),
                               ("recovery-panics", FAILED, "panic: cannot recover")])

    def test_a_learner_that_moves_stays_a_learner(self):
        test = self.steps({"member": {"add": "spare1", "at": "L"}}, {"move": {"member": "spare1", "to": "spare2"}},
                          {"member": {"promote": "spare2", "at": "L"}}, write("a", 1, at="spare2"), spares=2)
        self.try_traits(test, [(None, VALID, ""), ("move-promotes", FAILED, "became a voter without a promotion")])

    def test_a_server_that_exits_when_it_is_removed_gets_no_probe_meanwhile(self):
        test = self.steps({"sleep": "50ms"}, {"member": {"remove": "n3", "at": "L"}}, {"sleep": "1s"}, write("a", 1))
        self.try_traits(test, [("panics-when-removed", FAILED, "failed to find the local ID")])
        self.describe(members={**json.loads((self.root / "target.yaml").read_text())["members"], "removed": "exits"})
        self.try_traits(test, [("panics-when-removed", VALID, "")])

    def test_a_key_lasts_as_long_as_its_lease(self):
        test = self.plan(18, workload={"name": "lease", "ttl": 1, "keys": 2}, rate=10, clients=3, nodes=1)
        self.try_traits(test, [(None, VALID, "no lease ended early or came back"),
                               ("expires-early", FAILED, "a lease with a TTL of 1 s expired early"),
                               ("never-expires", FAILED, "a lease with a TTL of 1 s did not expire"),
                               ("renews-ended", FAILED, "a lease was renewed after it had")])

    def test_leases_are_not_tested_with_reads_that_may_be_stale(self):
        self.describe(consistency={"local": "sequential"})
        for mode, code, says in ("local", 254, "allows stale reads in local mode"), ("linearizable", VALID, ""):
            self.expect(code, "run", self.lease_plan(4, read=mode), "--deterministic", "--seed=1", says=says)

    def test_a_revoked_lease_does_not_come_back_at_a_restart(self):
        self.try_traits(self.lease_plan(10, fault("kill", ["n1"], at=7)),
                        [(None, VALID, ""), ("forgets-revocations", FAILED, "read after its lease had been revoked")])

    def test_a_run_waits_for_the_leases_that_have_survived_a_restart(self):
        self.try_traits(self.lease_plan(5, fault("kill", ["n1"], at=4), keys=8),
                        [(None, VALID, ""), ("restart-stops-timers", FAILED, "did not expire")])

    def test_a_leader_without_a_successor_steps_down(self):
        test = self.steps(write("a", 1), {"cut": {"between": "n1", "and": ["n2", "n3"], "duration": "3s"}})
        self.describe(**{"steps-down-within": "2s"})
        self.try_traits(test, [("checks-quorum", VALID, "no leader claimed to lead for more than"),
                               ("checks-quorum keeps-leading", FAILED, "n1 still claimed to lead")])

    def test_a_replica_that_lacks_one_key_of_a_transaction_or_of_a_large_state_fails_its_audit(self):
        shutil.copy(STORE.with_name("operated_adapter.py"), self.root)
        shutil.copy(STORE.parents[2] / "configs/targets/adapters/ordeal_adapter.py", self.root)
        self.describe(client="adapter", adapter=[sys.executable, "${here}/operated_adapter.py"], http=None)
        test = self.plan(3, workload={"name": "txn"})
        self.try_traits(test, [(None, VALID, "local reads of"),
                               ("replica-lacks-key", FAILED, "audit/replicas-differ/")])
        many_keys = self.plan(3, rate=400, workload={"operations-per-key": 2, "mix": {"read": 0, "cas": 0}})
        self.try_traits(many_keys, [(None, VALID, ""), ("replica-lacks-old-key", FAILED, "audit/missing-write/")])

    def test_targets_check_tries_each_operation(self):
        self.build("recovery-keeps-members", "feigns-failover")
        self.describe()
        self.expect(255, "targets", "check", "./target.yaml",
                    says="ok +backup .* FAIL +recover .* ok +move .* ok +lease")

    def test_targets_check_tries_or_lists_each_operation_of_a_single_node(self):
        self.build("restore-does-nothing")
        self.describe(nodes=1, members=None, move=None, **{"steps-down-within": "2s"})
        self.expect(255, "targets", "check", "./target.yaml",
                    says="FAIL +backup .* ok +recover .* - +step-down needs at least 2 nodes")


class Raftd(Operations):
    def raftd(self, **keys):
        """A value of None removes the inherited key."""
        (self.root / "target.yaml").write_text(json.dumps({"extends": "raftd", "name": "target", **keys}))

    def slow_raftd(self, seconds):
        """A launcher that takes this long to shut down."""
        script = f'trap "sleep {seconds}; exit" TERM; (trap "" TERM; exec "$@") & sleep 9999 & wait; wait'
        return ["sh", "-c", script, "sh", "${binary}", "--id=${id}",
                "--cluster=${nodes:{id}={ip}:7100}", "--client-address=${ip}:8100", "--data=${data}"]

    def test_a_stop_waits_as_long_as_the_target_allows(self):
        test = self.steps(write("a", 1, at="L"), {"stop": "F"}, {"start": "F"}, write("a", 2, at="L"))
        for limit, code, says in [("9s", VALID, ""), ("6s", FAILED, "did not shut down within `stops-within`"),
                                  (None, VALID, "1 stop needed SIGKILL")]:
            with self.subTest(limit=limit):
                self.raftd(command=self.slow_raftd(7), **{"stops-within": limit})
                self.simulate(code, test, says)

    def test_a_stop_waits_for_a_server_whose_launcher_has_exited(self):
        test = self.steps(write("a", 1, at="L"), {"stop": "F"}, {"start": "F"}, write("a", 2, at="L"))
        script = 'trap "sleep 7; exit" TERM; "$@" & wait'
        for limit, code, says in ("9s", VALID, ""), ("6s", FAILED, "exits/slow-shutdown"):
            with self.subTest(limit=limit):
                command = ["sh", "-c", '"$@"; echo ended', "launcher", "sh", "-c", script,
                           *self.slow_raftd(0)[3:]]
                self.raftd(command=command, **{"stops-within": limit})
                self.simulate(code, test, says)

    def test_a_report_shows_the_end_of_the_log(self):
        test = self.steps(write("a", 1, at="L"), {"stop": "F"}, {"start": "F"})
        log = "echo transfer failed; seq 40; echo waiting for peers"
        for handler, says in [(f"({log}) >&2; sleep 99", "| waiting for peers"),
                              (f"{log}; seq 30 >&2; sleep 99", "| waiting for peers"),
                              (f"({log}) >&2; kill -SEGV $$", "its last line was: waiting for peers")]:
            with self.subTest(handler=handler):
                script = f"trap '{handler}' TERM; \"$@\" >/dev/null 2>&1 & wait"
                self.raftd(command=["sh", "-c", script, *self.slow_raftd(0)[3:]], **{"stops-within": "1s"})
                self.simulate(FAILED, test, says)

    def test_an_upgrade_to_the_same_file_does_not_pass_silently(self):
        test = self.steps(write("a", 1, at="L"), {"upgrade": {"nodes": ["F"], "as": "new"}}, {"heal": "new"})
        old = Path(ORDEAL).with_name("raftd")
        (self.root / "link").symlink_to(old)
        shutil.copy(old, self.root / "copy")
        with open(shutil.copy(old, self.root / "rebuilt"), "ab") as rebuilt:
            rebuilt.write(b"another build")
        for name, code, warns in ("link", INCONCLUSIVE, True), ("copy", VALID, True), ("rebuilt", VALID, False):
            with self.subTest(name):
                self.raftd(upgrade={"binary": "${here}/" + name, "extra-args": None})
                output = self.expect(code, "scenario", test, "--deterministic", "--seed=1")
                self.assertEqual("is identical to" in output, warns, output)

    def test_an_upgrade_waits_for_each_node_and_fails_if_one_cannot_start(self):
        test = self.steps(write("a", 1, at="L"), {"upgrade": {"nodes": ["L", "F", "G"], "as": "new", "keep": True}},
                          {"heal": "new"}, {"await": {"leader": "M"}}, write("a", 2, at="M"))
        for first, code, says, replaced in [
                ("sleep 7", VALID, "", 3), ("sleep 12", INCONCLUSIVE, "an upgrade was not completed", 1),
                ("echo unknown format; exit 1", FAILED, "unknown format", 1),
                ("sleep 9999", FAILED, "served no linearizable read", 1)]:
            with self.subTest(first=first):
                self.raftd(upgrade={"command": ["sh", "-c", first + '; exec "$@"', *self.slow_raftd(0)[3:]]})
                self.simulate(code, test, says)
                starts = self.root.glob("store/latest/nodes/*/starts.jsonl")
                self.assertEqual(sum(file.read_text().count("\n") for file in starts), 3 + replaced)

    def test_the_search_finds_a_version_that_discards_the_data_of_the_old_one(self):
        for first, code in [("true", VALID), ("test -e ../upgraded || rm -rf ${data}/*; touch ../upgraded", FAILED)]:
            with self.subTest(first=first):
                script = f'cd ${{data}}; {first}; exec "$@"'
                self.raftd(upgrade={"command": ["sh", "-c", script, *self.slow_raftd(0)[3:]]}, status=None,
                           members=None, transfer=None, **{"steps-down-within": None})
                self.expect(code, "scenario", "operations", "--deterministic", "--seed=1", "--test-count=4")

    def test_the_search_stops_nodes_without_an_upgrade(self):
        for seconds, code in [(0, VALID), (9, FAILED)]:
            with self.subTest(seconds=seconds):
                self.raftd(command=self.slow_raftd(seconds), upgrade=None, members=None, transfer=None,
                           **{"steps-down-within": None, "stops-within": "3s"})
                self.expect(code, "scenario", "operations", "--deterministic", "--seed=1")

    def test_a_leader_that_is_cut_off_steps_down(self):
        test = self.steps(write("a", 1, at="L"), {"cut": {"between": "L", "and": ["F", "G"], "duration": "3s"}})
        for arguments, code, says in [(["--no-pre-vote"], VALID, "no leader claimed to lead for more than"),
                                      (["--no-check-quorum"], FAILED, "still claimed to lead")]:
            with self.subTest(arguments=arguments):
                self.raftd(**{"extra-args": arguments, "steps-down-within": "2s"})
                self.simulate(code, test, says)

    def test_a_legal_request_succeeds_unless_its_refusal_is_declared(self):
        refuses = {"http": URL + "no-such-page"}
        requests = [({"transfer": {"from": "L", "to": "F"}}, lambda keys: {"transfer": keys}),
                    ({"member": {"add": "spare1", "at": "L", "within": "2s"}}, lambda keys: {"members": {"add": keys}})]
        for step, described in requests:
            test = self.steps(write("a", 1, at="L"), step, spares=1, exploratory=True, strict=True)
            for keys, code, says in [
                    ({}, VALID, ""), (refuses, FAILED, "the request was legal"),
                    ({**refuses, "refusals": ["unknown_path"]}, INCONCLUSIVE, "the target file declares this refusal"),
                    ({**refuses, "refusals": [{"message": "unknown_path", "when": "quorum-at-risk"}]}, FAILED,
                     "the request was legal")]:
                with self.subTest(step=step, keys=keys):
                    self.raftd(**described(keys))
                    self.simulate(code, test, says)

    def test_convergence_compares_the_keys_that_transactions_wrote(self):
        self.raftd()
        for name in "txn", "list-append", "bank", "long-fork", "causal-reverse", "monotonic":
            with self.subTest(workload=name):
                self.simulate(VALID, self.plan(4, workload={"name": name}))
                results = (self.root / "store/latest/results.json").read_text()
                self.assertGreater(int(re.search(r"local reads of (\d+) key", results)[1]), 5)

    def test_a_transfer_to_a_node_that_is_down_may_fail(self):
        self.raftd()
        self.simulate(INCONCLUSIVE, self.steps({"kill": "F"}, {"transfer": {"from": "L", "to": "F"}}), "is not healthy")


if __name__ == "__main__":
    main()
