# sources are listed one by one, never globbed
ordeal_library(harness_report PART_OF harness_waiting
  SOURCES
    chart_frame.cc
    clues.cc
    comparison.cc
    coverage_words.cc
    escape.cc
    explorer_script.cc
    fault_lanes.cc
    fault_spans.cc
    fingerprint.cc
    history_digest.cc
    junit.cc
    kept_entries.cc
    known_bugs.cc
    leader_spans.cc
    moment_table.cc
    operation_explorer.cc
    operation_window.cc
    operations.cc
    promise_words.cc
    quantiles.cc
    quantities.cc
    reason_for_end.cc
    recorded_losses.cc
    report_html.cc
    report_style.cc
    report_tables.cc
    results.cc
    results_json_read.cc
    results_json_write.cc
    run_chart.cc
    snapshots_seen.cc
    stale_read.cc
    status_block.cc
    summary.cc
    suspects.cc
    svg.cc
    terminal_text.cc
    time_slices.cc
    verdict_words.cc
    witness_json.cc
    witness_list.cc
    witness_text.cc
    witness_timeline.cc
    witness_cycle.cc
    accesses.cc
  LINK checker checker_formats nemesis_plan Boost::json)

if(ORDEAL_TESTS)
  add_library(harness_report_testing STATIC testing/sample_runs.cc testing/well_formed.cc)
  target_link_libraries(harness_report_testing PUBLIC harness_report)
  add_executable(report_samples testing/report_samples.cc)  # for looking at the reports
  target_link_libraries(report_samples PRIVATE harness_report_testing)
endif()

ordeal_test(harness_report_test
  SOURCES
    clues_test.cc
    comparison_test.cc
    escape_test.cc
    fingerprint_test.cc
    promise_words_test.cc
    reason_for_end_test.cc
    recorded_losses_test.cc
    junit_test.cc
    kept_entries_test.cc
    leader_spans_test.cc
    moment_table_test.cc
    operation_explorer_test.cc
    operation_window_test.cc
    operations_test.cc
    quantiles_test.cc
    quantities_test.cc
    report_html_test.cc
    results_json_test.cc
    results_test.cc
    snapshots_seen_test.cc
    stale_read_test.cc
    status_block_test.cc
    summary_test.cc
    suspects_test.cc
    terminal_text_test.cc
    time_slices_test.cc
    witness_json_test.cc
    witness_timeline_test.cc
    witness_cycle_test.cc
  LINK harness_report_testing
  DEFINE FAILURES="${CMAKE_CURRENT_SOURCE_DIR}/testdata/failures.jsonl")
