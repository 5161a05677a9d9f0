# The judge: pure. checker knows histories, models and algorithms; checker_formats reads and writes them as text.

ordeal_library(checker
  SOURCES
    value.cc
    whole_number.cc
    alike_values.cc
    verdict.cc
    vocabulary.cc
    compact_event.cc
    event_source.cc
    pipeline/exercised.cc
    history.cc
    models/model.cc
    pipeline/guess.cc
    models/initial_value.cc
    models/reported_initial.cc
    models/register.cc
    models/mutex.cc
    models/kv.cc
    models/kv_append.cc
    models/kv_revisions.cc
    models/list_append.cc
    models/prefix_machine.cc
    models/multi_register.cc
    models/multi_register_machine.cc
    linearizability/response_order.cc
    linearizability/revisions/revision_facts.cc
    linearizability/revisions/gap_fillers.cc
    linearizability/revisions/open_changes.cc
    linearizability/revisions/gap_plan.cc
    linearizability/revisions/revision_play.cc
    linearizability/revisions/revision_order.cc
    linearizability/revisions/partial_store.cc
    streaming/open_calls.cc
    streaming/register_stream.cc
    streaming/register_keys_checks.cc
    streaming/retired_processes.cc
    streaming/stage_table.cc
    streaming/written_values.cc
    pipeline/catalogue.cc
    statistics/history_statistics.cc
    statistics/quantiles.cc
    etcd/report.cc
    etcd/key_space.cc
    etcd/real_time.cc
    etcd/watch_stream.cc
    etcd/check_report.cc
    linearizability/problem/problem.cc
    linearizability/problem/compact_problem.cc
    linearizability/problem/useless_optional.cc
    linearizability/search/timeline.cc
    linearizability/search/prospects.cc
    linearizability/search/memo.cc
    linearizability/search/quick_open.cc
    linearizability/frontier/open_operations.cc
    linearizability/frontier/frontier_shelf.cc
    linearizability/frontier/frontier_narrowing.cc
    linearizability/frontier/frontier_way_back.cc
    linearizability/search/depth_first.cc
    linearizability/search/search.cc
    linearizability/search/failing_prefix.cc
    linearizability/witness/brute_force.cc
    linearizability/witness/linearization.cc
    linearizability/witness/order_by_blocks.cc
    linearizability/orders.cc
    linearizability/witness/replay.cc
    linearizability/witness/second_opinion.cc
    linearizability/witness/blocks.cc
    linearizability/witness/crop.cc
    linearizability/witness/unseen_appends.cc
    linearizability/witness/shrink.cc
    linearizability/witness/last_states.cc
    linearizability/witness/explain.cc
    linearizability/witness/witness.cc
    linearizability/problem/budget.cc
    linearizability/collection.cc
    linearizability/early_collection.cc
    linearizability/witness/violation_events.cc
    linearizability/witness/violation_finding.cc
    linearizability/judge_object.cc
    linearizability/linearizable.cc
    linearizability/zones/zones.cc
    linearizability/zones/failed_cas.cc
    transactions/consistency.cc
    transactions/transaction_events.cc
    transactions/register_order.cc
    transactions/oddities.cc
    transactions/serial_walk.cc
    transactions/weaker_walk.cc
    transactions/visibility.cc
    transactions/cycles.cc
    transactions/possible_orders.cc
    transactions/judge_transactions.cc
    transactions/reasons.cc
    transactions/story.cc
    transactions/cycle_proof.cc
    transactions/transaction_check.cc
    sessions/promises.cc
    sessions/register_log.cc
    sessions/value_graph.cc
    sessions/value_order.cc
    sessions/repeated_values.cc
    sessions/fault_words.cc
    sessions/session_check.cc
    lock/reentrant_lock.cc
    evidence.cc
    set/set_check.cc
    set/set_evidence.cc
    counter/counter_check.cc
    counter/adds_and_reads.cc
    counter/counter_judge.cc
    bank/bank_check.cc
    causal_reverse/causal_reverse_check.cc
    monotonic/monotonic_check.cc
    lease/lease_check.cc
    audit/audit_check.cc audit/events.cc audit/rebuilt_state.cc audit/write_log.cc
    unique/unique_check.cc
    groups/group_status.cc
    groups/topology.cc
    log/log_check.cc
    log/log_operation.cc
    queue/queue_order.cc
    queue/queue_evidence.cc
    queue/queue_check.cc
    lock/lock_check.cc
    watch/reported_changes.cc
    watch/change_order.cc
    watch/watch_check.cc
    status/leader_claim.cc
    status/optional_invariants.cc
    status/status_check.cc
    status/affected.cc
    availability/availability_check.cc
    availability/cluster_health.cc
    availability/key_outages.cc
    availability/lasting_majority.cc
    availability/steady_leader_check.cc
    availability/write_waits.cc
    coverage/coverage.cc
    coverage/occurrences.cc
    coverage/situations.cc
    raft/raft_check.cc raft/raft_rules.cc)

# What is called a hundred million times.
add_library(checker_inner_loops OBJECT
  linearizability/frontier/outline.cc linearizability/frontier/frontier.cc linearizability/search/quick_walk.cc
  linearizability/appends/append_first_look.cc linearizability/appends/append_order.cc linearizability/appends/append_eras.cc
  linearizability/appends/append_values.cc models/machine.cc
  streaming/register_keys.cc
  transactions/transaction_log.cc transactions/versions.cc transactions/value_numbers.cc
  transactions/dependencies.cc transactions/serial_order.cc)
target_compile_options(checker_inner_loops PRIVATE ${quick_to_run})
target_include_directories(checker_inner_loops PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(checker_inner_loops PRIVATE fmt::fmt Boost::headers)
group_sources(checker_inner_loops)
precompile_headers(checker_inner_loops standard_headers)
target_link_libraries(checker PRIVATE checker_inner_loops)

ordeal_library(checker_formats
  SOURCES
    formats/text/cursor.cc
    formats/event_fields.cc
    formats/json/json_value.cc
    formats/json/json_lines.cc
    formats/foreign/etcd_report.cc
    formats/foreign/etcd_history.cc
    formats/json/foreign_time.cc
    formats/json/json_document.cc
    formats/text/text_format.cc
    formats/piece_reader.cc
    formats/json/json_scanner.cc
    formats/json/json_transactions.cc
    formats/json/json_lines_stream.cc
    formats/history_stream.cc
    formats/derived/event_order.cc
    formats/history_writer.cc
    formats/jepsen/edn_writer.cc
    formats/binary/crc32c.cc
    formats/binary/binary_writer.cc
    formats/binary/binary_stream.cc
    formats/binary/binary_definitions.cc
    formats/jepsen/edn_number.cc
    formats/jepsen/edn_forms.cc
    formats/jepsen/edn.cc
    formats/derived/keyed_values.cc
    formats/jepsen/jepsen_log.cc
    formats/foreign/records.cc
    formats/foreign/record_words.cc
    formats/foreign/field_mapping.cc
    formats/foreign/log_fields.cc
    formats/foreign/log_outcomes.cc
    formats/foreign/log_question.cc
    formats/foreign/foreign_history.cc
    formats/foreign/dbcop.cc
    formats/derived/implied_calls.cc
    formats/jepsen/maelstrom_errors.cc
    formats/derived/derived_stream.cc
    formats/input_limits.cc
    formats/text/cut_text.cc
    formats/history_reader.cc
    formats/foreign/versioned_puts.cc
  LINK checker)

# From a history to its verdict.
ordeal_library(checker_pipeline PART_OF checker_formats
  SOURCES pipeline/assumptions.cc pipeline/check.cc pipeline/check_file.cc pipeline/eras.cc pipeline/online_checks.cc pipeline/other_keys.cc
  LINK checker_formats)

# Histories drawn from a seed, for benchmarks and tests.
ordeal_library(checker_generator SOURCES testing/generator.cc testing/generator_class.cc LINK checker)

if(ORDEAL_TESTS)
  ordeal_library(checker_testing
    SOURCES testing/awkward_events.cc testing/histories.cc testing/compact_histories.cc testing/model_histories.cc
      testing/wing_gong.cc
    LINK checker_formats)
endif()

ordeal_test(checker_test OPTIMIZE
  SOURCES
    history_test.cc
    linearizability/collection_test.cc
    linearizability/search/quick_walk_test.cc
    linearizability/search/search_test.cc
    linearizability/frontier/frontier_test.cc
    linearizability/middling_histories_test.cc
    linearizability/linearizable_test.cc
    linearizability/early_collection_test.cc
  LINK checker_testing checker_generator
  TIMEOUT 1800)  # a million histories; under sanitizers on a busy machine that takes its time

ordeal_test(witness_test PART_OF checker_test
  SOURCES
    linearizability/witness/linearization_test.cc
    linearizability/witness/shrink_test.cc
    linearizability/witness/witness_test.cc
  LINK checker_testing checker_generator
  TIMEOUT 1800)

ordeal_test(checker_models_test PART_OF checker_test
  SOURCES alike_values_test.cc pipeline/catalogue_test.cc pipeline/exercised_test.cc models/model_test.cc pipeline/guess_test.cc
    models/initial_value_test.cc linearizability/problem/compact_problem_test.cc linearizability/appends/append_order_test.cc linearizability/revisions/revision_order_test.cc
  LINK checker_testing
  TIMEOUT ${test_timeout})

ordeal_test(checker_streaming_test PART_OF checker_test
  SOURCES
    streaming/open_calls_test.cc
    streaming/register_stream_test.cc
    linearizability/zones/zones_test.cc
  LINK checker_testing
  TIMEOUT 1800)

ordeal_test(checker_properties_test
  SOURCES set/set_check_test.cc counter/counter_check_test.cc counter/counter_judge_test.cc lock/lock_check_test.cc
    groups/groups_test.cc
    log/log_check_test.cc
    queue/queue_check_test.cc
    causal_reverse/causal_reverse_check_test.cc
    monotonic/monotonic_check_test.cc
    lease/lease_check_test.cc
    audit/audit_check_test.cc audit/write_log_test.cc
    watch/watch_check_test.cc
    watch/every_history_test.cc
    status/optional_invariants_test.cc status/status_check_test.cc
    availability/availability_check_test.cc availability/cluster_health_test.cc availability/elections_test.cc
    availability/lasting_majority_test.cc availability/steady_leader_check_test.cc
    coverage/coverage_test.cc
  LINK checker_testing checker_pipeline)

ordeal_test(checker_transactions_test PART_OF checker_test
  SOURCES transactions/consistency_test.cc transactions/judge_transactions_test.cc transactions/every_order_test.cc
    transactions/transaction_check_test.cc transactions/visibility_test.cc transactions/testing/random_transactions.cc
    transactions/testing/short_transactions.cc bank/bank_check_test.cc
  LINK checker
  TIMEOUT 1800)  # a million histories

ordeal_test(checker_sessions_test PART_OF checker_test
  SOURCES sessions/value_order_test.cc sessions/repeated_values_test.cc sessions/session_check_test.cc
  LINK checker_testing)

ordeal_test(checker_formats_test PART_OF checker_test
  SOURCES
    statistics/history_statistics_test.cc
    statistics/quantiles_test.cc
    formats/history_reader_test.cc
    formats/understood_texts_test.cc
    formats/foreign/foreign_history_test.cc
    formats/input_limits_test.cc
    formats/foreign/etcd_report_test.cc
    formats/json/json_lines_stream_test.cc
    formats/binary/binary_test.cc
    formats/recorded_histories_test.cc
  LINK checker_testing
  DEFINE ORDEAL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

ordeal_test(checker_generator_test PART_OF checker_properties_test SOURCES testing/generator_test.cc LINK checker_generator)

add_subdirectory(bench ${only_in_full_tier})
add_subdirectory(fuzz)

tests_start_no_thread()
