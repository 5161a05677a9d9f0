# ordeal_library and ordeal_test, which every folder's CMakeLists.txt uses, and what makes a build from scratch quick.

# Lets a target use the precompiled headers of `from`, which is `standard_headers` or `test_headers`.
function(precompile_headers target from)
  if(ORDEAL_GROUPS)
    target_precompile_headers(${target} REUSE_FROM ${from})
  endif()
endfunction()

# Compiles the sources of a target in groups, which form_groups chooses.
function(group_sources target)
  if(NOT ORDEAL_GROUPS)
    return()
  endif()
  set_property(GLOBAL APPEND PROPERTY ORDEAL_GROUPED ${target})
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  # In a group a source may hide names of another one, and its anonymous types are no longer in a main source file.
  target_compile_options(${target} PRIVATE -Wno-shadow $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
    # GCC's garbage collector would take a tenth of the time, to save 150 of 1,000 MB.
    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=600000>)
endfunction()

# Forms the groups of all targets (unity_groups.py); call it after all targets are declared. Groups are formed anew only
# when CMake runs. So if names in two sources of a group begin to clash, run CMake, or choose other names.
function(form_groups)
  if(NOT ORDEAL_GROUPS)
    return()
  endif()
  get_property(targets GLOBAL PROPERTY ORDEAL_GROUPED)
  set(lines "")
  foreach(target ${targets})
    get_target_property(folder ${target} SOURCE_DIR)
    get_target_property(sources ${target} SOURCES)
    string(APPEND lines "${folder};${sources}\n")
  endforeach()
  file(WRITE ${PROJECT_BINARY_DIR}/grouped.txt "${lines}")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tools/unity_groups.py)
  execute_process(COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tools/unity_groups.py ${PROJECT_SOURCE_DIR}
                          ${PROJECT_BINARY_DIR}/grouped.txt
                  OUTPUT_VARIABLE groups OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" groups "${groups}")
  foreach(target numbers IN ZIP_LISTS targets groups)
    get_target_property(folder ${target} SOURCE_DIR)
    get_target_property(sources ${target} SOURCES)
    separate_arguments(numbers)
    foreach(source number IN ZIP_LISTS sources numbers)
      if(number)
        cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
        set_source_files_properties(${source} TARGET_DIRECTORY ${target} PROPERTIES UNITY_GROUP ${number})
      endif()
    endforeach()
  endforeach()
endfunction()

# ordeal_program(NAME [EXCLUDE_FROM_ALL] SOURCES a.cc... [LINK lib...])
function(ordeal_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name} ${ARG_UNPARSED_ARGUMENTS} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE ${ARG_LINK} fmt::fmt)
  group_sources(${name})
  precompile_headers(${name} standard_headers)
endfunction()

# ordeal_library(NAME [PART_OF whole] [SOURCES a.cc...] [LINK lib...]): the folder's library.
#
# Each group pays some seconds for the headers and templates that all others have, too. So where sources are compiled in
# groups, small libraries add theirs to a larger one, `whole`, and only stand for it.
function(ordeal_library name)
  cmake_parse_arguments(ARG "" "PART_OF" "SOURCES;LINK" ${ARGN})
  if(ARG_PART_OF AND ORDEAL_GROUPS)
    target_sources(${ARG_PART_OF} PRIVATE ${ARG_SOURCES})
    list(REMOVE_ITEM ARG_LINK ${ARG_PART_OF})
    target_link_libraries(${ARG_PART_OF} PUBLIC ${ARG_LINK})
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${ARG_PART_OF})
    return()
  endif()
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC fmt::fmt Boost::headers ${ARG_LINK})
  group_sources(${name})
  precompile_headers(${name} standard_headers)
endfunction()

# ordeal_embed(TARGET file...): compiles text files into the target, where embedded_file() finds them by name.
function(ordeal_embed target)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/embedded_files.cc)
  set(script ${PROJECT_SOURCE_DIR}/tools/embed.py)
  add_custom_command(OUTPUT ${source} COMMAND ${Python3_EXECUTABLE} ${script} ${source} ${ARGN} DEPENDS ${script} ${ARGN}
                     WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} VERBATIM)
  target_sources(${target} PRIVATE ${source})
endfunction()

# ordeal_test(NAME [PART_OF whole] SOURCES a_test.cc... [LINK lib...] [DEFINE MACRO=value...] [RUNS program...] [LABELS l...]
# [TIMEOUT seconds] [OPTIMIZE]): a GoogleTest program; each of its tests becomes one ctest case. The programs that it RUNS
# are built first. TIMEOUT only ends a hung test: it is no statement about speed. OPTIMIZE is for tests that
# compute for longer than they compile. Where sources are compiled in groups, PART_OF adds the tests to the program
# `whole` instead, whose labels, timeout and optimization then apply.
function(ordeal_test name)
  if(NOT ORDEAL_TESTS)
    return()
  endif()
  cmake_parse_arguments(ARG "OPTIMIZE" "TIMEOUT;PART_OF" "SOURCES;LINK;DEFINE;RUNS;LABELS" ${ARGN})
  if(ARG_PART_OF AND ORDEAL_GROUPS)
    set(name ${ARG_PART_OF})
  endif()
  if(NOT TARGET ${name})
    add_test_program(${name})
  endif()
  target_sources(${name} PRIVATE ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE ${ARG_LINK})
  target_compile_definitions(${name} PRIVATE ${ARG_DEFINE})
  if(ARG_RUNS)
    add_dependencies(${name} ${ARG_RUNS})
  endif()
endfunction()

# Declares the program of ordeal_test, and reads its options ARG_*.
function(add_test_program name)
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT ${test_timeout})
  endif()
  add_executable(${name})
  target_link_libraries(${name} PRIVATE fmt::fmt GTest::gmock GTest::gtest_main)
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_definitions(${name} PRIVATE ORDEAL_CONFIGS="${PROJECT_SOURCE_DIR}/configs"
                             ORDEAL_PROGRAM="$<TARGET_FILE_DIR:${name}>/ordeal")
  # GCC 12 takes what stands in tables of cases for uninitialised.
  target_compile_options(${name} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  group_sources(${name})
  if(ARG_OPTIMIZE OR NOT CMAKE_BUILD_TYPE STREQUAL Release)
    target_compile_options(${name} PRIVATE ${quick_to_compile})
    precompile_headers(${name} test_headers)
  else()
    target_compile_options(${name} PRIVATE -O0)
    if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_FLAGS MATCHES "-fsanitize=address")
      # A call for each memory check compiles faster than inline code.
      target_compile_options(${name} PRIVATE --param=asan-instrumentation-with-call-threshold=0)
    endif()
    precompile_headers(${name} unoptimized_test_headers)
  endif()
  gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST
                       PROPERTIES TIMEOUT ${ARG_TIMEOUT} LABELS "${ARG_LABELS}")
endfunction()

# script_test(NAME SCRIPT [argument...] [PROPERTIES name value...]): a test that is a script of this directory. To skip,
# the script prints "skipped: REASON" and exits with 77.
function(script_test name script)
  cmake_parse_arguments(ARG "" "" "PROPERTIES" ${ARGN})
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARG_UNPARSED_ARGUMENTS})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1200 ${ARG_PROPERTIES})
endfunction()

# Says that no test of this folder starts a thread, so that `./test.sh tsan` leaves them out: ThreadSanitizer
# can find nothing in them, and they would take longest. It still watches this code wherever others run it.
function(tests_start_no_thread)
  set_property(DIRECTORY APPEND PROPERTY LABELS one-thread)
  get_directory_property(targets BUILDSYSTEM_TARGETS)
  if(targets AND CMAKE_CXX_FLAGS MATCHES "-fsanitize=thread")  # build only what other directories need
    set_target_properties(${targets} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endfunction()
