# From a record to obligations, findings and a diagnosis.
harness_library(verdict
  SOURCES
    check_run.cc exercise_check.cc failure_evidence.cc growth_check.cc log_finding.cc obligations.cc online_check.cc
    step_down_check.cc
    outside_files.cc register_anomalies.cc run_checks.cc run_coverage.cc sanitizer_finding.cc sdk_finding.cc stage_findings.cc
    command_check.cc decide.cc describe_decision.cc driver_history.cc excuses.cc
    diagnosis/broken_guarantee.cc diagnosis/causality.cc diagnosis/clues.cc diagnosis/contrast.cc
    diagnosis/experiments.cc diagnosis/passed_runs.cc diagnosis/traits.cc diagnosis/own_lines.cc
    diagnosis/failing_group.cc diagnosis/failure_title.cc
    diagnosis/find_suspects.cc diagnosis/fingerprint.cc diagnosis/guesses.cc diagnosis/isolations.cc
    diagnosis/replica_facts.cc diagnosis/stale_read.cc diagnosis/suspects.cc
  BUSY
    raft_finding.cc reply_check.cc
    resources/machine.cc resources/memory_guard.cc resources/parallel.cc
  LINK harness_cluster)

ordeal_test(harness_verdict_test PART_OF harness_test
  SOURCES
    check_run_test.cc growth_check_test.cc obligations_test.cc online_check_test.cc outside_files_test.cc
    step_down_check_test.cc
    decide_test.cc register_anomalies_test.cc
    raft_finding_test.cc sanitizer_finding_test.cc sdk_finding_test.cc stage_findings_test.cc
    diagnosis/broken_guarantee_test.cc
    diagnosis/causality_test.cc diagnosis/clues_test.cc diagnosis/contrast_test.cc diagnosis/fingerprint_test.cc
    diagnosis/failure_title_test.cc diagnosis/guesses_test.cc diagnosis/replica_facts_test.cc
    diagnosis/stale_read_test.cc diagnosis/suspects_test.cc
    resources/check_on_threads_test.cc resources/machine_test.cc resources/parallel_test.cc
  LINK harness_verdict harness_report_testing checker_generator
  DEFINE FAILURES="${CMAKE_CURRENT_SOURCE_DIR}/testdata/failures.jsonl" RAFTD_SIM="$<TARGET_FILE:raftd-sim>"
  RUNS raftd-sim)
