# sources are listed one by one, never globbed

# The recorder, the load, and the reads after healing.
ordeal_library(harness_load PART_OF harness_busy
  SOURCES load/client_progress.cc load/load.cc load/recorded_client.cc record/recorder.cc load/recovery.cc load/reply_check.cc
          record/exchange_log.cc load/acknowledged_writes.cc load/read_back.cc
  LINK harness_clients harness_history checker checker_formats workloads boost_io)

# A correct raftd of one node; only tests and the benchmark link it.
ordeal_library(harness_load_testing
  SOURCES testing/register_stub.cc
  LINK boost_io)

ordeal_test(harness_load_test
  SOURCES load/load_test.cc record/recorder_test.cc load/recovery_test.cc load/acknowledged_writes_test.cc
  LINK harness_load harness_load_testing harness_clients_testing)

ordeal_program(load-bench SOURCES load/load_bench.cc LINK harness_load harness_load_testing)

# The run itself: folder, nemesis, online check, judgement.
ordeal_library(harness_run PART_OF harness_waiting
  SOURCES load/cluster_recovery.cc machine/disk_probe.cc verdict/find_suspects.cc process/failure.cc record/fault_event.cc directory/frozen_copies.cc process/guarded_sandbox.cc process/interruption.cc verdict/judge.cc verdict/log_finding.cc machine/machine_strain.cc machine/machine_watch.cc verdict/online_check.cc process/outlive_readers.cc load/run_adapter.cc verdict/run_checks.cc verdict/run_coverage.cc record/run_events.cc directory/run_folder.cc
          verdict/exercise_check.cc verdict/obligations.cc
          verdict/growth_check.cc verdict/stage_findings.cc directory/behaviors.cc directory/small_folder.cc directory/sparse_file.cc directory/struck_schedule.cc
          directory/test.cc directory/test_files.cc process/program.cc write_reports.cc before_start.cc cluster_session.cc run_display.cc run_life.cc verdict/failure_evidence.cc
          directory/exchanges_file.cc verdict/sdk_finding.cc directory/simulation_file.cc verdict/outside_files.cc
  LINK harness_generate harness_load harness_check harness_cluster harness_config harness_hosts harness_report harness_sandbox nemesis_inject nemesis_plan workloads
       simulator checker_pipeline spdlog::spdlog ${CMAKE_DL_LIBS})
ordeal_test(harness_run_test
  SOURCES directory/frozen_copies_test.cc verdict/history_source_test.cc verdict/judge_test.cc machine/machine_watch_test.cc load/run_adapter_test.cc record/run_events_test.cc directory/run_folder_test.cc
          verdict/obligations_test.cc
          verdict/growth_check_test.cc verdict/online_check_test.cc directory/small_folder_test.cc verdict/stage_findings_test.cc directory/struck_schedule_test.cc
          directory/exchanges_file_test.cc verdict/sdk_finding_test.cc verdict/outside_files_test.cc
  LINK harness_run harness_clients_testing)
ordeal_test(harness_guarded_sandbox_test
  SOURCES process/guarded_sandbox_test.cc ../sandbox/testing/world.cc
  LINK harness_run)
