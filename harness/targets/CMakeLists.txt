# Creates (`ordeal init`), explains and tests (`ordeal targets check`) target files.
ordeal_library(harness_targets PART_OF harness_waiting
  SOURCES check_determinism.cc check_faults.cc check_operations.cc check_probes.cc check_target.cc check_workloads.cc cluster_client.cc
    explain.cc starter_file.cc test_result.cc
  LINK harness_batch harness_execute harness_config harness_cluster harness_clients harness_sandbox workloads)
ordeal_test(harness_targets_test
  SOURCES check_workloads_test.cc explain_test.cc starter_file_test.cc test_result_test.cc
  LINK harness_targets harness_clients_testing harness_load_testing)
ordeal_test(harness_targets_command_test
  SOURCES targets_command_test.cc
  LINK harness_mutants
  LABELS cluster RUNS ordeal raftd)
