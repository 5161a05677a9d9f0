# Makes scripts from plans and seeds. Pure.
ordeal_library(harness_generate PART_OF harness_waiting
  SOURCES from_plan.cc
  LINK harness_config nemesis_plan)
