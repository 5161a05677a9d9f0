// The fields of results.json (results_json.h) and of the events that the harness records
// (harness/record/events/run_events.h), in the order of the file. Any thread.

#pragma once

#include "harness/record/results/results.h"
#include "harness/record/results/stored_json.h"

namespace ordeal::checker {

BOOST_DESCRIBE_STRUCT(LastState, (), (state, pending, why_not))
BOOST_DESCRIBE_STRUCT(Contradiction, (), (one, other, operations, sentence))
BOOST_DESCRIBE_STRUCT(Witness, (),
                      (key, explanation, call, completion, last_states, operations, states, prefix_operations,
                       operations_in_all, begins, order, blocks, transactions, cycle, confirmed))
BOOST_DESCRIBE_STRUCT(Finding, (), (check, verdict, summary, details, witness, skipped, not_checked))

}  // namespace ordeal::checker

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(OutcomeCounts, (), (ok, fail, info))
BOOST_DESCRIBE_STRUCT(FaultCounts, (), (injected, with_effect))
BOOST_DESCRIBE_STRUCT(Latencies, (), (p50, p99, max))
BOOST_DESCRIBE_STRUCT(NodeExit, (),
                      (node, time, expected, status, last_lines, declared_message, may_be_removed, was_overdue))
BOOST_DESCRIBE_STRUCT(SeenViolation, (), (time, check, summary, ended_load))
BOOST_DESCRIBE_STRUCT(FrozenNode, (), (node, folder, files, bytes, status, skipped))
BOOST_DESCRIBE_STRUCT(Build, (), (version, sha256, program))
BOOST_DESCRIBE_STRUCT(CoveragePoint, (), (name, meaning, times, under, why_never, visible))
BOOST_DESCRIBE_STRUCT(RunCoverage, (), (a_minute, situations))
BOOST_DESCRIBE_STRUCT(RaftLogRow, (), (node, note, time, last_index, committed, terms))
BOOST_DESCRIBE_STRUCT(BrokenRule, (), (rule, statement, time, index, first_index, logs))
BOOST_DESCRIBE_STRUCT(RepeatedLogLine, (), (node, text, times))
BOOST_DESCRIBE_STRUCT(Outage, (), (lagging, from, to, logged))
BOOST_DESCRIBE_ENUM(Circumstance, isolated_write, follower, deposed_leader, early_read, incomplete_leader,
                    unsynced_loss, disk_error, lagging_node, no_leader, stuck_leader)
BOOST_DESCRIBE_STRUCT(Trait, (), (text, times, time, node, file, line, example, passed_runs, passed_times))
BOOST_DESCRIBE_STRUCT(RunFailure, (),
                      (fingerprint, symptom, verdict, summary, explains, is_known, circumstance, compared_with, unusual,
                       uncommon, logged, nearby))
BOOST_DESCRIBE_STRUCT(Results, (),
                      (verdict, plan, target, seed, started, zero_unix, repeat_command, folder, load_began, load_ended,
                       ended, findings, other_keys, operations, errors, latencies, longest_stall, faults, exits,
                       suspects, seen_online, frozen, build, coverage, fingerprint, overloaded, leader_inferred_from,
                       last_step_line, firewall, broken_rule, other_fingerprints, missing, title, outage, failures,
                       unverified, tested_nothing, undecided_commands))

}  // namespace ordeal::harness
