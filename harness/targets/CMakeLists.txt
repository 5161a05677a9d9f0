# `ordeal targets check`: what a target's file says, in words (explain), and whether it is true (check_target).
ordeal_library(harness_targets PART_OF harness_waiting
  SOURCES check_target.cc explain.cc faults_by_hand.cc operations_by_hand.cc
  LINK harness_execute harness_config harness_cluster harness_clients harness_sandbox workloads)
ordeal_test(harness_targets_test
  SOURCES explain_test.cc operations_by_hand_test.cc
  LINK harness_targets harness_clients_testing harness_load_testing)
ordeal_test(harness_targets_command_test
  SOURCES targets_command_test.cc
  LINK harness_mutants
  LABELS cluster RUNS ordeal raftd)
