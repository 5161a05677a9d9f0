# Imports tests, and runs many of them as child processes.
harness_library(batch
  SOURCES
    child_run.cc machine_use.cc make_build.cc run_batch.cc run_spec.cc suite.cc trial.cc
    import/calibrator.cc import/import_plan.cc import/import_scenario.cc import/target_binary.cc
    import/test_importer.cc
  LINK harness_run)

ordeal_test(harness_batch_test PART_OF harness_test
  SOURCES
    make_build_test.cc run_batch_test.cc throttle_test.cc
    import/test_importer_test.cc
  LINK harness_batch)
