# The Raft protocol, pure: no clock, no thread, no socket, no file.
ordeal_library(raftd_raft SOURCES
  acquaintances.cc
  configuration.cc
  describe.cc
  election.cc
  event_reporter.cc
  log.cc
  membership.cc
  progress.cc
  quorum.cc
  raft.cc
  read_queue.cc
  reads.cc
  replication.cc
  snapshots.cc)

add_subdirectory(simulation)

ordeal_library(raftd_raft_testing SOURCES testing/script.cc LINK raftd_raft)

ordeal_test(raftd_raft_test SOURCES
  acquaintances_test.cc
  configuration_test.cc
  election_test.cc
  lease_test.cc
  log_test.cc
  membership_test.cc
  pre_vote_test.cc
  progress_test.cc
  quorum_test.cc
  reads_test.cc
  replication_test.cc
  snapshots_test.cc
  transcript_test.cc
  LINK raftd_raft_testing
  DEFINE RAFTD_TRANSCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}/testdata")

tests_start_no_thread()
