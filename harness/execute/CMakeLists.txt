# Runs a script on a cluster.
ordeal_library(harness_execute PART_OF harness_waiting
  SOURCES bulk_clients.cc client_oracle.cc convergence.cc state_oracle.cc step_keys.cc step_words.cc
          cluster_clients.cc executor.cc fault_driver.cc fault_driver_membership.cc fault_steps.cc
          freeze_cluster.cc measure_target.cc outcome.cc progress.cc
          request_steps.cc resource_watch.cc run_outcome.cc execute.cc scheduler.cc service_probe.cc simulated_run.cc trigger_watch.cc
  LINK harness_run harness_script nemesis_inject)
ordeal_test(harness_execute_test
  SOURCES executor_test.cc fault_driver_test.cc outcome_test.cc progress_test.cc resource_watch_test.cc run_outcome_test.cc
  LINK harness_execute harness_generate)
ordeal_test(harness_scenario_command_test
  SOURCES scenario_command_test.cc
  LINK harness_mutants
  LABELS cluster RUNS ordeal raftd)
