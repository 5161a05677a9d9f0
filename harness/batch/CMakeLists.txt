# Executes many runs in parallel: run_spec (what to run), run_outcome (how it ended), throttle (how many) <- run_batch.
ordeal_library(harness_batch PART_OF harness_waiting
  SOURCES machine_use.cc run_batch.cc run_spec.cc trial.cc child_run.cc suite.cc import/import_scenario.cc import/test_importer.cc
          import/calibrator.cc import/import_plan.cc import/recorded_run.cc import/target_binary.cc
  LINK os harness_execute harness_generate harness_run harness_script harness_config harness_report harness_cluster)
ordeal_test(harness_batch_test
  SOURCES run_batch_test.cc throttle_test.cc import/test_importer_test.cc
  LINK harness_batch)
