# ordeal: one program `ordeal`, one bundled system under test `raftd`.
#
# Configure through a preset (CMakePresets.json): release, debug, asan, tsan, clang. Assertions stay on in all of them.
# Each folder is one library and one test program; the libraries a folder links are the arrows that it is allowed, so
# that a wrong arrow does not link, and the house rules (tools/house_rules.cc, at every build) refuse a wrong include.

cmake_minimum_required(VERSION 3.25)
project(ordeal VERSION 0.5.0 LANGUAGES CXX)

option(ORDEAL_TESTS "Build the tests" ON)
option(ORDEAL_FULL_TESTS "Add the tests and programs of `./test.sh full`" OFF)
option(ORDEAL_LINT "Add the linters to the tests" OFF)
option(ORDEAL_GROUPS "Compile several sources at once: half the time from nothing, more for one that was edited" OFF)

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 12)
  message(FATAL_ERROR "ordeal needs GCC 12 or later, but ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. "
                      "Put a newer g++ first on PATH, and delete ${PROJECT_BINARY_DIR}.")
endif()

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(CMAKE_CXX_FLAGS_RELEASE "-O2")   # CMake's default would add -DNDEBUG; assertions stay on.
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g")
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wnon-virtual-dtor)
# Later compilers warn of more; that must not keep anybody from building with them.
if((CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13) OR
   (CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 15))
  add_compile_options(-Werror)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL GNU)  # it reports temporaries in conditional expressions and calls as dangling
  add_compile_options(-Wno-dangling-pointer -Wno-dangling-reference)
endif()
# GCC 12 takes coroutines' frames and copies of short texts for mistakes where it optimises; clang warns of real ones.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete> $<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overflow>
                    $<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overread> $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds>)
# Assertions name checker/value.cc wherever the repository lies, so that ccache serves every checkout.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

# Huge pages for the compiler's heap save it some CPU time.
set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1)
find_program(CCACHE ccache)
if(CCACHE)  # which serves sources with precompiled headers only when it is told that this is meant
  # Told what the compiler reads by the compiler, it need not preprocess everything first.
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1 ${CCACHE})
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
endif()

find_program(LLD ld.lld)
if(LLD)  # with debug information GNU's linker takes seven times as long
  add_link_options($<$<CONFIG:Debug>:-fuse-ld=lld>)
endif()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
include(cmake/library_search.cmake)
find_package(Threads REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)  # CMake 3.30 has no module of its own for it
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(CLI11 REQUIRED)
find_package(OpenSSL 3 REQUIRED)

include(cmake/folders.cmake)

if(ORDEAL_TESTS)
  find_package(GTest QUIET)
  if(TARGET GTest::gmock)  # Debian packages GoogleMock separately
    include(GoogleTest)
    enable_testing()
  else()
    message(STATUS "GoogleTest or GoogleMock is not installed, so no tests are built; ./test.sh installs them")
    set(ORDEAL_TESTS OFF)  # for this configuration only: the option stays on
  endif()
endif()

if(NOT ORDEAL_TESTS OR NOT ORDEAL_FULL_TESTS)
  set(ORDEAL_FULL_TESTS OFF)
  set(only_in_full_tier EXCLUDE_FROM_ALL)  # such a target can still be built by name
endif()

# For what is never busy; templates take long to optimise.
set(quick_to_compile $<$<CONFIG:Release>:-O1>)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13 AND
   CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  # -O2 implies these options, and GCC rejects the precompiled headers without them.
  list(APPEND quick_to_compile $<$<CONFIG:Release>:-munroll-only-small-loops> $<$<CONFIG:Release>:-mvzeroupper>)
endif()
set(quick_to_run -O3)
set(fuzz_mutations 4000)  # that a test tries of each reader's seeds
if(ORDEAL_FULL_TESTS)
  set(fuzz_mutations 40000)
endif()
set(test_timeout 1800)  # in seconds; it only ends a hung test, and tests at low priority may wait for all others
# Sanitizers treble the time that optimising takes, so their builds optimise one step less, and draw fewer inputs.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=")
  set(CMAKE_CXX_FLAGS_RELEASE "-O1")
  set(quick_to_compile -Og)
  set(quick_to_run -O1)  # GCC 12 crashes at -O3 on headers that were precompiled at -O1
  set(fuzz_mutations 4000)
  add_link_options(-no-pie)  # otherwise, each start of ordeal relocates 150 MB of the sanitizers' tables
  if(LLD)
    add_link_options(-fuse-ld=lld)
  endif()
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)  # which GCC then says of every empty optional
endif()

add_subdirectory(cmake)
add_subdirectory(tools)
add_subdirectory(checker)
add_subdirectory(workloads)
add_subdirectory(nemesis/plan)
add_subdirectory(os)
add_subdirectory(nemesis/inject)
add_subdirectory(simulator)
add_subdirectory(target-raftd)
add_subdirectory(harness)  # last, since its last groups take equally long, so that no processor waits for the other
add_subdirectory(tests)
form_groups()

include(cmake/install.cmake)
