# Injectors: each knows one mechanism, injects, watches the effect, heals.
# sources are listed one by one, never globbed
find_library(netfilter_queue_library netfilter_queue REQUIRED)
find_library(mnl_library mnl REQUIRED)
ordeal_library(nemesis_inject
  SOURCES clock_control.cc clock_injector.cc clock_patch.cc clock_probe.cc clock_routine.cc control.cc crash_loop_injector.cc impairment.cc ipv4_packet.cc injectors.cc iptables.cc iptables_rules.cc link_injector.cc link_rules.cc membership_injector.cc namespace_visit.cc
          packet_delays.cc packet_injector.cc packet_queue.cc packet_watch.cc process_injector.cc process_memory.cc process_state.cc queue_rules.cc starver.cc program_seen.cc upgrade_injector.cc pauses.cc signal_processes.cc
          transfer_injector.cc corrupt_files.cc disk_filter.cc disk_injector.cc call_memory.cc call_paths.cc mapped_parts.cc node_call.cc node_disk.cc
          disk_decisions.cc disk_syncs.cc dns_injector.cc file_bytes.cc undo_log.cc unsynced_writes.cc vdso.cc
  LINK nemesis_plan ${netfilter_queue_library} ${mnl_library})
target_compile_options(nemesis_inject PRIVATE ${quick_to_compile})  # its time goes to system calls
# Its machine code is copied into other processes, where nothing is that it could call, and no vector register is free.
# (clang refuses the standard library's headers without those registers, so it is only told to leave them alone.)
set_source_files_properties(clock_routine.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS
  "-O2;-fno-sanitize=all;-fno-stack-protector;-fno-jump-tables;-fno-asynchronous-unwind-tables;\
$<IF:$<CXX_COMPILER_ID:Clang>,-mno-implicit-float,-mgeneral-regs-only>")

# Programs whose clocks the tests change: linked dynamically, statically, and one of Go where that is installed. They are
# what users run, so they go without sanitizers.
if(ORDEAL_TESTS)
  add_executable(clock_teller testing/clock_teller.cc)
  add_executable(clock_teller_static testing/clock_teller.cc)
  target_compile_options(clock_teller_static PRIVATE -fno-sanitize=all)
  target_link_options(clock_teller_static PRIVATE -static -fno-sanitize=all)
  find_program(ORDEAL_GO go)
  if(ORDEAL_GO)
    add_custom_command(OUTPUT ${PROJECT_BINARY_DIR}/bin/clock_teller_go DEPENDS testing/clock_teller.go
      COMMAND ${CMAKE_COMMAND} -E env CGO_ENABLED=0 GOFLAGS=-mod=mod GOCACHE=${CMAKE_CURRENT_BINARY_DIR}/go-cache
              ${ORDEAL_GO} build -o ${PROJECT_BINARY_DIR}/bin/clock_teller_go ${CMAKE_CURRENT_SOURCE_DIR}/testing/clock_teller.go
      COMMENT "Building clock_teller_go" VERBATIM)
    add_custom_target(clock_teller_go DEPENDS ${PROJECT_BINARY_DIR}/bin/clock_teller_go)
  endif()
endif()
ordeal_test(nemesis_inject_test SOURCES clock_patch_test.cc crash_loop_injector_test.cc impairment_test.cc ipv4_packet_test.cc membership_injector_test.cc process_injector_test.cc starvation_test.cc program_seen_test.cc upgrade_injector_test.cc iptables_rules_test.cc
  corrupt_files_test.cc held_syncs_test.cc node_disk_test.cc undo_log_test.cc unsynced_writes_test.cc watched_calls_test.cc LINK nemesis_inject
  DEFINE CLOCK_TELLER="$<TARGET_FILE:clock_teller>"
    CLOCK_TELLER_STATIC="$<TARGET_FILE:clock_teller_static>"
    CLOCK_TELLER_GO="${PROJECT_BINARY_DIR}/bin/clock_teller_go"
  RUNS clock_teller clock_teller_static)
if(TARGET clock_teller_go AND ORDEAL_TESTS)
  add_dependencies(nemesis_inject_test clock_teller_go)
endif()
