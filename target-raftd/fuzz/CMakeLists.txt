# Whatever reads bytes from outside gets arbitrary ones. Each entry point (NAME_fuzz.cc) is linked in two ways:
#
#   NAME_replay   with replay.cc, in every build: the seeds of corpus/NAME and a fixed number of mutations, a ctest each
#   NAME_fuzz     with libFuzzer and the sanitizers, by clang only, in no default build: the target `fuzzers`
#
# README.md says how to run them for long.
if(NOT TARGET fuzzers)  # those of the readers of histories are in checker/fuzz/readers
  add_custom_target(fuzzers)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # The readers once more, instrumented. Of net and daemon only what parses: the rest needs Asio and reads nothing itself.
  set(readers ../net/address.cc ../net/frame.cc ../net/raft_frames.cc ../daemon/answers.cc ../daemon/api.cc
      ../daemon/http_messages.cc ../daemon/json_body.cc ../daemon/transaction.cc)
  foreach(library raftd_raft raftd_kv raftd_checksum raftd_storage)
    get_target_property(sources ${library} SOURCES)
    get_target_property(folder ${library} SOURCE_DIR)
    list(TRANSFORM sources PREPEND ${folder}/)
    list(APPEND readers ${sources})
  endforeach()
  set(sanitizers -fsanitize=address,undefined -fno-sanitize-recover=all -g1)
  add_library(raftd_fuzzed STATIC EXCLUDE_FROM_ALL ${readers})
  target_include_directories(raftd_fuzzed PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(raftd_fuzzed PUBLIC fmt::fmt-header-only Boost::headers Boost::json)
  target_compile_definitions(raftd_fuzzed PRIVATE RAFTD_VERSION="${PROJECT_VERSION}")  # an answer names it
  target_compile_options(raftd_fuzzed PUBLIC ${sanitizers} PRIVATE -fsanitize=fuzzer-no-link)
endif()

if(ORDEAL_TESTS)
  add_library(raftd_replay OBJECT replay.cc)
endif()

# raftd_fuzz(SUITE NAME_fuzz.cc LINK library...)
function(raftd_fuzz suite entry_point)
  cmake_parse_arguments(ARG "" "" "LINK" ${ARGN})
  string(REPLACE "_fuzz.cc" "" name ${entry_point})
  if(ORDEAL_TESTS)
    ordeal_program(${name}_replay SOURCES ${entry_point} LINK raftd_replay ${ARG_LINK})
    add_test(NAME Fuzz.${suite}SurvivesItsSeedsAndTheirMutations
             COMMAND ${name}_replay ${fuzz_mutations} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
    set_tests_properties(Fuzz.${suite}SurvivesItsSeedsAndTheirMutations PROPERTIES TIMEOUT ${test_timeout})
  endif()
  if(TARGET raftd_fuzzed)
    add_executable(${name}_fuzz EXCLUDE_FROM_ALL ${entry_point})
    target_link_libraries(${name}_fuzz PRIVATE raftd_fuzzed)
    target_compile_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
    target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer ${sanitizers})
    add_dependencies(fuzzers ${name}_fuzz)
  endif()
endfunction()

# A new reader: one line here, its source in `readers` above, and seeds in corpus/NAME.
raftd_fuzz(Wal wal_fuzz.cc LINK raftd_storage)
raftd_fuzz(Snapshot snapshot_fuzz.cc LINK raftd_storage raftd_kv)
raftd_fuzz(Kv kv_fuzz.cc LINK raftd_kv)
raftd_fuzz(Wire wire_fuzz.cc LINK raftd_net)
raftd_fuzz(Http http_fuzz.cc LINK raftd_daemon)

if(ORDEAL_TESTS)
  add_executable(make_corpus make_corpus.cc)
  target_link_libraries(make_corpus PRIVATE raftd_storage raftd_kv raftd_net)
  add_test(NAME Fuzz.TheSeedsAreOfTodaysFormats COMMAND make_corpus --check ${CMAKE_CURRENT_SOURCE_DIR}/corpus)
endif()
