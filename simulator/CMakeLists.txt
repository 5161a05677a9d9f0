# Deterministic mode. guest/ consists of headers only.
find_package(zydis 4 CONFIG QUIET)
if(NOT zydis_FOUND OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  message(STATUS "Deterministic mode is not built, because it needs x86-64 and Zydis 4")
  ordeal_library(simulator SOURCES supervisor/unavailable.cc)
  return()
endif()

# The names of system calls, for messages.
find_file(system_calls_header asm/unistd_64.h REQUIRED)
file(STRINGS ${system_calls_header} calls REGEX "^#define __NR_")
list(TRANSFORM calls REPLACE "#define __NR_([a-z0-9_]+) ([0-9]+)" "{\\2, \"\\1\"},\n")
list(JOIN calls "" calls)
file(CONFIGURE OUTPUT generated/call_names.inc CONTENT "${calls}")

set(supervisor blocked_transfer.cc call_table.cc datagram_calls.cc file_calls.cc futex_calls.cc gdb_server.cc guest_calls.cc
  instructions.cc machine.cc packets.cc poll_calls.cc poller.cc process_calls.cc scheduler.cc shared_page.cc signal_calls.cc
  simulate.cc socket.cc socket_calls.cc system_files.cc time_calls.cc tracee.cc watchdog.cc)
list(TRANSFORM supervisor PREPEND supervisor/)
ordeal_library(simulator SOURCES model/network.cc model/tcp.cc ${supervisor} LINK nemesis_inject ${CMAKE_DL_LIBS})
target_include_directories(simulator SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated
  $<TARGET_PROPERTY:Zydis::Zydis,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_definitions(simulator PRIVATE ZYDIS_LIBRARY="$<TARGET_SONAME_FILE_NAME:Zydis::Zydis>")

# The tests with real programs need a sandbox: harness/sandbox/simulator_test.cc.
ordeal_test(simulator_test SOURCES model/tcp_test.cc supervisor/instructions_test.cc LINK simulator)
