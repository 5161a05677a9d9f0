# From a test to a record: executes the script on a cluster.
harness_library(run
  SOURCES
    before_start.cc cluster_session.cc execute.cc freeze_cluster.cc measure_target.cc run_display.cc run_life.cc
    run_outcome.cc sandboxed_run.cc simulated_run.cc
    agent/agent.cc agent/agent_files.cc agent/agent_work.cc agent/host_lock.cc agent/undo_host.cc
    evidence/behaviors.cc evidence/frozen_copies.cc
    executor/bulk_clients.cc executor/client_oracle.cc executor/cluster_clients.cc executor/convergence.cc
    executor/executor.cc executor/fault_driver.cc executor/fault_driver_membership.cc executor/fault_steps.cc
    executor/outcome.cc executor/progress.cc executor/request_steps.cc executor/resource_watch.cc executor/scheduler.cc
    executor/audit_reads.cc executor/audit_steps.cc executor/auditor.cc executor/operations.cc executor/request_oracle.cc
    executor/final_write.cc executor/service_probe.cc executor/step_words.cc
    executor/membership.cc executor/run_context.cc executor/service.cc executor/point_source.cc executor/trigger_watch.cc
    images/crash_images.cc images/image_store.cc images/lone_starts.cc
    load/client_load.cc load/cluster_recovery.cc load/command_load.cc load/run_adapter.cc
    machine/disk_probe.cc machine/machine_watch.cc
    process/failure.cc process/guarded_sandbox.cc process/interruption.cc process/outlive_readers.cc process/program.cc
  BUSY
    load/acknowledged_writes.cc load/client_progress.cc load/load.cc load/read_back.cc load/recorded_client.cc
    load/recovery.cc
  LINK harness_report ${CMAKE_DL_LIBS})

ordeal_test(harness_run_test PART_OF harness_cluster_test
  SOURCES
    run_outcome_test.cc
    evidence/frozen_copies_test.cc
    executor/executor_test.cc executor/fault_driver_test.cc executor/outcome_test.cc executor/progress_test.cc
    executor/resource_watch_test.cc
    images/images_test.cc
    load/acknowledged_writes_test.cc load/load_test.cc load/recovery_test.cc load/run_adapter_test.cc
    machine/machine_watch_test.cc
    process/guarded_sandbox_test.cc
  LINK harness_run harness_cluster_testing harness_load_testing)

# A correct raftd of one node, for tests and the benchmark.
ordeal_library(harness_load_testing PART_OF harness_testing SOURCES testing/register_stub.cc LINK harness_transport)
ordeal_program(load-bench ${only_in_full_tier} SOURCES load/load_bench.cc LINK harness_run harness_load_testing)

# The test makes four hosts itself, each with an sshd.
if(ORDEAL_FULL_TESTS)
  add_test(NAME Hosts.RunNodesAndAreLeftAsTheyWere COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/agent/hosts_test.py $<TARGET_FILE:ordeal>)
  set_tests_properties(Hosts.RunNodesAndAreLeftAsTheyWere PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1200 LABELS cluster COST 200)
endif()
