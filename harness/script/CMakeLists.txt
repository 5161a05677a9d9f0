# The script model, and scenario files. Pure.
ordeal_library(harness_script PART_OF harness_waiting
  SOURCES compile.cc inference.cc names.cc parse.cc fault_syntax.cc step_syntax.cc
  LINK harness_config checker_formats)
ordeal_test(harness_script_test
  SOURCES compile_test.cc parse_test.cc shipped_test.cc
  LINK harness_script
  DEFINE MUTANTS="${PROJECT_SOURCE_DIR}/target-raftd/mutants")
