# Deterministic mode. guest/ consists of headers only.
find_package(zydis 4 CONFIG QUIET)
# ThreadSanitizer starts a thread of its own in the forked harness, before the supervisor can trace it.
if(NOT zydis_FOUND OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 OR CMAKE_CXX_FLAGS MATCHES "-fsanitize=thread")
  message(STATUS "Deterministic mode is not built, because it needs x86-64, Zydis 4 and no ThreadSanitizer")
  ordeal_library(simulator SOURCES supervisor/unavailable.cc)
  return()
endif()
set(has_simulator ON PARENT_SCOPE)

# The names of system calls, for messages.
find_file(system_calls_header asm/unistd_64.h REQUIRED)
file(STRINGS ${system_calls_header} calls REGEX "^#define __NR_")
list(TRANSFORM calls REPLACE "#define __NR_([a-z0-9_]+) ([0-9]+)" "{\\2, \"\\1\"},\n")
list(JOIN calls "" calls)
file(CONFIGURE OUTPUT generated/call_names.inc CONTENT "${calls}")

ordeal_library(simulator
  SOURCES model/network.cc model/tcp.cc
    supervisor/aio_calls.cc supervisor/file_times.cc
    supervisor/blocked_transfer.cc supervisor/call_table.cc supervisor/datagram_calls.cc supervisor/file_calls.cc
    supervisor/futex_calls.cc supervisor/gdb_server.cc supervisor/guest_calls.cc supervisor/instructions.cc
    supervisor/machine.cc supervisor/packets.cc supervisor/poll_calls.cc supervisor/poller.cc
    supervisor/process_calls.cc supervisor/scheduler.cc supervisor/shared_page.cc supervisor/signal_calls.cc
    supervisor/simulate.cc supervisor/socket.cc supervisor/socket_calls.cc supervisor/system_files.cc
    supervisor/time_calls.cc supervisor/tracee.cc supervisor/watchdog.cc
  LINK nemesis_inject ${CMAKE_DL_LIBS})
target_include_directories(simulator SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated
  $<TARGET_PROPERTY:Zydis::Zydis,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_definitions(simulator PRIVATE ZYDIS_LIBRARY="$<TARGET_SONAME_FILE_NAME:Zydis::Zydis>")

# The tests with real programs need a sandbox: harness/cluster/sandbox/simulator_test.cc.
ordeal_test(simulator_test SOURCES model/tcp_test.cc supervisor/instructions_test.cc LINK simulator)
