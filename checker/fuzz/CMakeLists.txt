# Every engine against every order there is, on random small histories.
ordeal_library(checker_fuzz SOURCES
  small_history.cc
  small_history_events.cc
  small_twin.cc
  middling_history.cc
  fuzzed_engines.cc
  fuzzed_witnesses.cc
  fuzz_run.cc
  LINK checker_formats checker_generator)

add_executable(ordeal-checker-fuzz ${only_in_full_tier} fuzz_main.cc)
target_link_libraries(ordeal-checker-fuzz PRIVATE checker_fuzz CLI11::CLI11)

ordeal_test(checker_fuzz_test PART_OF checker_test
  SOURCES small_histories_test.cc metamorphic_test.cc
  LINK checker_fuzz checker_testing
  TIMEOUT 1800)  # more than a million histories; under sanitizers on a busy machine that takes its time
add_subdirectory(readers)

tests_start_no_thread()
