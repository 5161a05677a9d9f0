# Injectors: each knows one mechanism, injects, watches the effect, heals.
# sources are listed one by one, never globbed
ordeal_library(nemesis_inject
  SOURCES clock/clock_control.cc clock/clock_injector.cc clock/clock_patch.cc clock/clock_probe.cc clock/clock_routine.cc control.cc process/crash_loop_injector.cc network/impairment.cc network/ipv4_packet.cc injectors.cc network/iptables.cc network/iptables_rules.cc network/link_injector.cc network/link_rules.cc membership/membership_injector.cc network/namespace_visit.cc
          network/packet_delays.cc network/packet_injector.cc network/packet_queue.cc network/packet_watch.cc process/process_injector.cc clock/process_memory.cc process/process_state.cc network/nftables.cc process/starver.cc process/program_seen.cc process/upgrade_injector.cc process/pauses.cc process/signal_processes.cc
          membership/action_injector.cc membership/leadership_transfer.cc membership/reconfiguration.cc membership/transfer_injector.cc disk/corrupt_files.cc disk/disk_filter.cc disk/disk_injector.cc disk/call_memory.cc disk/call_paths.cc disk/mapped_parts.cc disk/node_call.cc disk/node_disk.cc
          disk/disk_decisions.cc disk/disk_syncs.cc network/dns_injector.cc disk/undo_log.cc disk/unsynced_writes.cc clock/vdso.cc
          clock/deadlines.cc clock/exec_tracer.cc clock/node_clock.cc disk/call_listener.cc disk/mapped_copy.cc disk/outside_watch.cc network/packet_tap.cc network/simulated_network.cc
          disk/disk_points.cc process/thread_points.cc network/node_sockets.cc network/relay.cc network/relay_stages.cc disk/unsynced_names.cc
  LINK nemesis_plan os)
target_compile_options(nemesis_inject PRIVATE ${quick_to_compile})  # its time goes to system calls
# Its machine code is copied into other processes, where nothing is that it could call, and no vector register is free.
# (clang refuses the standard library's headers without those registers, so it is only told to leave them alone.)
set_source_files_properties(clock/clock_routine.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS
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
ordeal_test(nemesis_inject_test SOURCES clock/clock_patch_test.cc clock/node_clock_test.cc process/crash_loop_injector_test.cc network/impairment_test.cc network/ipv4_packet_test.cc membership/membership_injector_test.cc process/process_injector_test.cc process/starvation_test.cc process/program_seen_test.cc process/upgrade_injector_test.cc network/iptables_rules_test.cc network/relay_test.cc
  disk/corrupt_files_test.cc disk/held_syncs_test.cc disk/node_disk_test.cc disk/outside_watch_test.cc disk/page_cache_test.cc disk/undo_log_test.cc disk/unsynced_writes_test.cc disk/watched_calls_test.cc disk/unsynced_names_test.cc LINK nemesis_inject
  DEFINE CLOCK_TELLER="$<TARGET_FILE:clock_teller>"
    CLOCK_TELLER_STATIC="$<TARGET_FILE:clock_teller_static>"
    CLOCK_TELLER_GO="${PROJECT_BINARY_DIR}/bin/clock_teller_go"
  RUNS clock_teller clock_teller_static)
if(TARGET clock_teller_go AND ORDEAL_TESTS)
  add_dependencies(nemesis_inject_test clock_teller_go)
endif()
