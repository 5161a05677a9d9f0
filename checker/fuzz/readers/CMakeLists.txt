# Whatever reads a history gets arbitrary bytes. Each entry point (NAME_reader_fuzz.cc) is linked in two ways, as those
# of target-raftd/fuzz are, whose replay.cc serves here too (README.md there says how to run both):
#
#   NAME_reader_replay   in every build: the seeds of corpus/NAME and a fixed number of mutations, a ctest each
#   NAME_reader_fuzz     with libFuzzer and the sanitizers, by clang only, in no default build: the target `fuzzers`
if(NOT TARGET fuzzers)
  add_custom_target(fuzzers)
endif()

set(what_must_hold outcome.cc counted_memory.cc)

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # The readers and writers once more, instrumented, with the plain values that they need.
  get_target_property(sources checker_formats SOURCES)
  list(APPEND sources value.cc vocabulary.cc compact_event.cc event_source.cc statistics/history_statistics.cc
       statistics/quantiles.cc whole_number.cc)
  list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/checker/)
  set(sanitizers -fsanitize=address,undefined -fno-sanitize-recover=all -g1)
  add_library(checker_readers_fuzzed STATIC EXCLUDE_FROM_ALL ${sources} ${what_must_hold})
  target_include_directories(checker_readers_fuzzed PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(checker_readers_fuzzed PUBLIC fmt::fmt-header-only Boost::headers)
  target_compile_options(checker_readers_fuzzed PUBLIC ${sanitizers} PRIVATE -fsanitize=fuzzer-no-link)
endif()

if(ORDEAL_TESTS)
  add_library(reader_replay OBJECT ${what_must_hold} ${PROJECT_SOURCE_DIR}/target-raftd/fuzz/replay.cc)
  target_link_libraries(reader_replay PUBLIC checker_formats)
endif()

# reader_fuzz(SUITE NAME_reader_fuzz.cc)
function(reader_fuzz suite entry_point)
  string(REPLACE "_reader_fuzz.cc" "" name ${entry_point})
  if(ORDEAL_TESTS)
    ordeal_program(${name}_reader_replay SOURCES ${entry_point} LINK reader_replay)
    add_test(NAME Fuzz.TheReaderOf${suite}SurvivesItsSeedsAndTheirMutations
             COMMAND ${name}_reader_replay ${fuzz_mutations} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
    set_tests_properties(Fuzz.TheReaderOf${suite}SurvivesItsSeedsAndTheirMutations PROPERTIES TIMEOUT ${test_timeout})
  endif()
  if(TARGET checker_readers_fuzzed)
    add_executable(${name}_reader_fuzz EXCLUDE_FROM_ALL ${entry_point})
    target_link_libraries(${name}_reader_fuzz PRIVATE checker_readers_fuzzed)
    target_compile_options(${name}_reader_fuzz PRIVATE -fsanitize=fuzzer)
    target_link_options(${name}_reader_fuzz PRIVATE -fsanitize=fuzzer ${sanitizers})
    add_dependencies(fuzzers ${name}_reader_fuzz)
  endif()
endfunction()

reader_fuzz(JsonLines json_lines_reader_fuzz.cc)
reader_fuzz(JsonDocuments json_document_reader_fuzz.cc)
reader_fuzz(Edn edn_reader_fuzz.cc)
reader_fuzz(JepsensLog jepsen_log_reader_fuzz.cc)
reader_fuzz(Binary binary_reader_fuzz.cc)

tests_start_no_thread()
