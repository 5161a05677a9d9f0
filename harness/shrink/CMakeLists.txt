# Makes failures small. Pure: last_faults (where to begin), smaller_plan, fewer_steps (what to ask next), plan_as_steps
# <- shrink_run (asks, by playing runs).
ordeal_library(harness_shrink PART_OF harness_waiting
  SOURCES fewer_steps.cc last_faults.cc plan_as_steps.cc shrink_run.cc smaller_plan.cc
  LINK harness_campaign harness_scenario harness_config nemesis_plan)
ordeal_test(harness_shrink_test
  SOURCES fewer_steps_test.cc last_faults_test.cc plan_as_steps_test.cc smaller_plan_test.cc
  LINK harness_shrink)
