# The namespaces of a run, its network, and what `ordeal doctor` tries.
# sources are listed one by one, never globbed
ordeal_library(harness_sandbox PART_OF harness_waiting SOURCES sandbox.cc init.cc refusal.cc network.cc private_home.cc probe.cc root_filesystem.cc shared_loopback.cc LINK nemesis_inject)
ordeal_test(harness_sandbox_test
            SOURCES sandbox_test.cc refusal_test.cc names_test.cc network_test.cc packet_watch_test.cc packets_test.cc partition_test.cc probe_test.cc shared_loopback_test.cc simulator_test.cc testing/world.cc
            DEFINE SIMULATED_PROGRAMS="${PROJECT_SOURCE_DIR}/simulator/supervisor/testdata/programs.py"
            LINK harness_sandbox simulator)
