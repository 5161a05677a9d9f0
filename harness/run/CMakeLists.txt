# sources are listed one by one, never globbed

# The recorder, the load, and the reads after healing.
ordeal_library(harness_load PART_OF harness_busy
  SOURCES history_tail.cc load.cc recorded_client.cc recorder.cc recovery.cc reply_check.cc
  LINK harness_clients harness_history checker checker_formats workloads boost_io)

# A correct raftd of one node; only tests and the benchmark link it.
ordeal_library(harness_load_testing
  SOURCES testing/register_stub.cc
  LINK boost_io)

ordeal_test(harness_load_test
  SOURCES history_tail_test.cc load_test.cc recorder_test.cc recovery_test.cc
  LINK harness_load harness_load_testing harness_clients_testing)

ordeal_program(load-bench SOURCES load_bench.cc LINK harness_load harness_load_testing)

# The run itself: folder, nemesis, online check, judgement.
ordeal_library(harness_run PART_OF harness_waiting
  SOURCES cluster_recovery.cc disk_probe.cc event_watch.cc failing_keys.cc find_suspects.cc failure.cc fault_event.cc frozen_copies.cc guarded_sandbox.cc history_source.cc interruption.cc judge.cc log_finding.cc machine_strain.cc machine_watch.cc nemesis_player.cc online_check.cc outlive_readers.cc run.cc run_adapter.cc run_checks.cc run_coverage.cc run_events.cc run_folder.cc
          stage_findings.cc small_folder.cc sparse_file.cc status_poller.cc struck_schedule.cc
          waiting_faults.cc
          before_start.cc cluster_session.cc freeze_cluster.cc run_display.cc run_life.cc
  LINK harness_load harness_check harness_cluster harness_config harness_hosts harness_report harness_sandbox nemesis_inject nemesis_plan workloads
       checker checker_formats spdlog::spdlog ${CMAKE_DL_LIBS})
ordeal_test(harness_run_test
  SOURCES frozen_copies_test.cc history_source_test.cc judge_test.cc machine_watch_test.cc nemesis_player_test.cc run_adapter_test.cc run_events_test.cc run_folder_test.cc
          online_check_test.cc small_folder_test.cc stage_findings_test.cc status_poller_test.cc struck_schedule_test.cc
  LINK harness_run harness_clients_testing)
ordeal_test(harness_guarded_sandbox_test
  SOURCES guarded_sandbox_test.cc ../sandbox/testing/world.cc
  LINK harness_run)
