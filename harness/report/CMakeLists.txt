# The templates, and the only source that includes the template library.
find_path(MUSTACHE_INCLUDE_DIR mustache.hpp PATH_SUFFIXES kainjow REQUIRED)
add_library(harness_markup STATIC html/markup.cc)
target_include_directories(harness_markup PRIVATE ${PROJECT_SOURCE_DIR})
target_include_directories(harness_markup SYSTEM PRIVATE ${MUSTACHE_INCLUDE_DIR})
target_compile_options(harness_markup PRIVATE ${quick_to_compile})
target_link_libraries(harness_markup PRIVATE fmt::fmt)
precompile_headers(harness_markup standard_headers)
set(templates campaign.html drawing.svg evidence.html explorer.js junit.xml page.html report.html serve.html style.css)
list(TRANSFORM templates PREPEND html/templates/)
ordeal_embed(harness_markup ${templates} ../cluster/protocols/grpc_gateway.py)

# sources are listed one by one, never globbed
ordeal_library(harness_report PART_OF harness_waiting
  SOURCES
    html/chart_frame.cc
    diagnosis/clues.cc
    model/rate.cc
    comparison.cc
    diagnosis/crash_report.cc
    diagnosis/crash_signature.cc
    text/coverage_words.cc
    text/escape.cc
    html/evidence_html.cc
    text/evidence_text.cc
    html/fault_lanes.cc
    model/fault_spans.cc
    model/inferred_leader.cc
    diagnosis/fingerprint.cc
    model/history_digest.cc
    junit.cc
    diagnosis/kept_entries.cc
    diagnosis/causality.cc
    html/causality_plot.cc
    diagnosis/cause.cc
    diagnosis/experiments.cc
    diagnosis/guesses.cc
    diagnosis/isolations.cc
    diagnosis/replica_facts.cc
    diagnosis/symptom.cc
    model/leader_spans.cc
    html/log_tables.cc
    html/sequence_diagram.cc
    model/failure_window.cc
    model/role_history.cc
    model/run_samples.cc
    model/sequence.cc
    text/headlines.cc
    html/operation_explorer.cc
    model/operation_window.cc
    model/operations.cc
    text/promise_words.cc
    text/quantities.cc
    diagnosis/reason_for_end.cc
    model/recorded_losses.cc
    html/report_html.cc
    table.cc
    model/results.cc
    model/results_json_read.cc
    model/results_json_write.cc
    html/run_chart.cc
    diagnosis/snapshots_seen.cc
    diagnosis/stale_read.cc
    terminal/status_block.cc
    terminal/summary.cc
    diagnosis/suspects.cc
    html/svg.cc
    terminal/terminal_text.cc
    model/time_slices.cc
    text/verdict_words.cc
    model/witness_json.cc
    text/witness_text.cc
    html/witness_timeline.cc
    html/witness_cycle.cc
    text/accesses.cc
  LINK harness_markup harness_url checker checker_formats nemesis_plan os Boost::json ${RE2_LIBRARY})

if(ORDEAL_TESTS)
  add_library(harness_report_testing STATIC testing/sample_runs.cc testing/well_formed.cc)
  target_link_libraries(harness_report_testing PUBLIC harness_report)
  add_executable(report_samples testing/report_samples.cc)  # for looking at the reports
  target_link_libraries(report_samples PRIVATE harness_report_testing)
endif()

ordeal_test(harness_report_test
  SOURCES
    diagnosis/causality_test.cc
    diagnosis/clues_test.cc
    model/rate_test.cc
    comparison_test.cc
    diagnosis/crash_signature_test.cc
    text/escape_test.cc
    diagnosis/fingerprint_test.cc
    text/promise_words_test.cc
    diagnosis/reason_for_end_test.cc
    model/recorded_losses_test.cc
    junit_test.cc
    html/markup_test.cc
    table_test.cc
    diagnosis/guesses_test.cc
    diagnosis/kept_entries_test.cc
    diagnosis/replica_facts_test.cc
    model/leader_spans_test.cc
    model/run_samples_test.cc
    model/sequence_test.cc
    text/headlines_test.cc
    html/operation_explorer_test.cc
    model/operation_window_test.cc
    model/operations_test.cc
    text/quantities_test.cc
    html/report_html_test.cc
    model/results_json_test.cc
    model/results_test.cc
    diagnosis/snapshots_seen_test.cc
    diagnosis/stale_read_test.cc
    terminal/status_block_test.cc
    terminal/summary_test.cc
    diagnosis/suspects_test.cc
    terminal/terminal_text_test.cc
    model/time_slices_test.cc
    model/witness_json_test.cc
    html/witness_timeline_test.cc
    html/witness_cycle_test.cc
  LINK harness_report_testing
  DEFINE FAILURES="${CMAKE_CURRENT_SOURCE_DIR}/testdata/failures.jsonl")
