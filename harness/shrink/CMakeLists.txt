# Shrinks and explains failed runs. exact_shrink and the *_run files execute candidates; the other files are pure.
ordeal_library(harness_shrink PART_OF harness_waiting
  SOURCES ablation.cc candidate.cc causality_run.cc exact_shrink.cc explain_run.cc fault_script.cc fault_steps.cc minimize.cc shrink_run.cc
  LINK harness_campaign harness_generate harness_script harness_config nemesis_plan)
ordeal_test(harness_shrink_test
  SOURCES ablation_test.cc fault_script_test.cc minimize_test.cc shrink_run_test.cc
  LINK harness_shrink)
