# The seeded simulation of a whole cluster in memory, and its program raftd-sim. It alone sees both raft and kv.

ordeal_library(raftd_simulation SOURCES
  client.cc
  cluster.cc
  disk.cc
  faults.cc
  faults_by_operator.cc
  invariants.cc
  invariants_of_elections.cc
  invariants_of_logs.cc
  invariants_of_membership.cc
  machine.cc
  machine_state.cc
  network.cc
  operator.cc
  options.cc
  testing/present_seed.cc
  simulation.cc
  statistics.cc
  LINK raftd_raft raftd_kv)

ordeal_program(raftd-sim SOURCES raftd_sim_main.cc LINK raftd_simulation)

ordeal_test(raftd_simulation_test OPTIMIZE SOURCES simulation_test.cc LINK raftd_simulation)

tests_start_no_thread()
