# What a run leaves behind: its test, history, logs and results.
find_library(ZSTD_LIBRARY zstd REQUIRED)

# The shared libarchive loads eight more libraries, such as libxml2 and ICU. They would slow down every start of ordeal,
# and remote hosts would need them. The static tar writer needs none, provided that the linker can drop the other formats.
find_package(LibArchive REQUIRED)
include(CheckCXXSymbolExists)
block(PROPAGATE LibArchive_LIBRARIES)
  set(CMAKE_REQUIRED_LIBRARIES -l:libarchive.a -Wl,--gc-sections)
  check_cxx_symbol_exists(archive_write_set_format_gnutar archive.h HAVE_STATIC_TAR_WRITER)
  if(HAVE_STATIC_TAR_WRITER)
    set(LibArchive_LIBRARIES ${CMAKE_REQUIRED_LIBRARIES})
  endif()
endblock()

harness_library(record
  SOURCES
    directory/archive.cc directory/compact_directory.cc directory/exchanges_file.cc directory/injected_schedule.cc
    directory/recorded_run.cc directory/run_directory.cc directory/points_file.cc directory/simulation_file.cc directory/sparse_file.cc
    directory/store_files.cc directory/test.cc directory/test_files.cc
    events/crash_report.cc events/failure_window.cc events/fault_event.cc events/fault_spans.cc
    events/history_digest.cc events/inferred_leader.cc events/machine_strain.cc events/operation_window.cc
    events/operations.cc events/reason_for_end.cc events/recorded_losses.cc events/run_events.cc
    events/snapshots_seen.cc events/time_slices.cc
    logs/crash_lines.cc logs/crash_signature.cc logs/log_alarms.cc logs/log_excerpt.cc logs/log_limit.cc logs/log_tail.cc logs/log_template.cc
    logs/log_time.cc logs/repeated_line.cc logs/sanitizer_reports.cc logs/sdk_assertions.cc logs/timed_log.cc
    redaction/credentials.cc redaction/printable.cc redaction/secrets.cc
    results/accesses.cc results/rate.cc results/results.cc results/results_json.cc results/run_failure.cc
    results/stored_json.cc
    results/progress_history.cc results/role_history.cc results/run_samples.cc results/witness_json.cc results/witness_text.cc
  BUSY
    events/exchange_log.cc events/recorder.cc
    history/compressed_bytes.cc history/history_directory.cc history/jepsen_metadata.cc history/key_files.cc
    history/open_bytes.cc history/open_sink.cc history/raw_bytes.cc
    logs/raft_line.cc
  LINK harness_spec checker_pipeline nemesis_inject simulator ${ZSTD_LIBRARY} ${LibArchive_LIBRARIES})

ordeal_test(harness_record_test PART_OF harness_test
  SOURCES
    directory/archive_test.cc directory/compact_directory_test.cc directory/exchanges_file_test.cc
    directory/sparse_file_test.cc
    directory/injected_schedule_test.cc directory/run_directory_test.cc directory/store_files_test.cc
    events/operation_window_test.cc events/operations_test.cc events/reason_for_end_test.cc
    events/recorded_losses_test.cc events/recorder_test.cc events/run_events_test.cc events/snapshots_seen_test.cc
    events/time_slices_test.cc
    history/history_directory_test.cc history/history_source_test.cc history/open_bytes_test.cc
    logs/crash_lines_test.cc logs/crash_signature_test.cc logs/log_alarms_test.cc logs/log_excerpt_test.cc logs/log_limit_test.cc
    logs/log_tail_test.cc logs/log_template_test.cc logs/log_time_test.cc
    redaction/printable_test.cc redaction/secrets_test.cc
    results/rate_test.cc results/results_json_test.cc results/results_test.cc results/run_samples_test.cc
    results/witness_json_test.cc
    testing/child_test.cc
  LINK harness_record harness_report_testing checker_testing)
