# Runs a script on a cluster.
ordeal_library(harness_execute PART_OF harness_waiting
  SOURCES progress.cc wire.cc
  LINK harness_script nemesis_inject)
ordeal_test(harness_execute_test
  SOURCES progress_test.cc
  LINK harness_execute)
