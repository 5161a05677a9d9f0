# Shows a verdict: on the terminal, as HTML and as JUnit XML.

# The only source that includes the template library.
find_path(MUSTACHE_INCLUDE_DIR mustache.hpp PATH_SUFFIXES kainjow REQUIRED)
add_library(harness_markup STATIC html/markup.cc)
target_include_directories(harness_markup PRIVATE ${PROJECT_SOURCE_DIR})
target_include_directories(harness_markup SYSTEM PRIVATE ${MUSTACHE_INCLUDE_DIR})
target_compile_options(harness_markup PRIVATE ${quick_to_compile})
target_link_libraries(harness_markup PRIVATE harness_text fmt::fmt)
precompile_headers(harness_markup standard_headers)

harness_library(report
  SOURCES
    comparison.cc junit.cc table.cc write_reports.cc
    html/broken_rule_html.cc
    html/causality_plot.cc html/chart_frame.cc html/evidence_html.cc html/fault_lanes.cc html/group_table.cc
    html/leader_spans.cc html/outage_section.cc
    html/log_tables.cc html/operation_explorer.cc html/report_html.cc html/run_chart.cc html/sequence.cc
    html/sequence_diagram.cc html/svg.cc html/witness_cycle.cc html/witness_timeline.cc
    terminal/status_block.cc terminal/summary.cc
    text/consistency_words.cc text/coverage_words.cc text/evidence_text.cc text/headlines.cc text/trait_words.cc text/verdict_words.cc
  LINK harness_verdict harness_markup)

ordeal_test(harness_report_test PART_OF harness_test
  SOURCES
    comparison_test.cc escape_test.cc junit_test.cc table_test.cc
    html/leader_spans_test.cc html/markup_test.cc html/operation_explorer_test.cc html/report_html_test.cc
    html/sequence_test.cc html/witness_cycle_test.cc html/witness_timeline_test.cc
    terminal/status_block_test.cc terminal/summary_test.cc
    text/consistency_words_test.cc text/headlines_test.cc
  LINK harness_report harness_report_testing)

if(ORDEAL_TESTS)
  ordeal_library(harness_report_testing PART_OF harness_testing
    SOURCES testing/sample_runs.cc testing/well_formed.cc LINK harness_report)
  add_executable(report_samples ${only_in_full_tier} testing/report_samples.cc)  # for looking at the reports
  target_link_libraries(report_samples PRIVATE harness_report_testing)
endif()
