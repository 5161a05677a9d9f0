# The program: flags, api (with json_body, transaction, answers), metrics: pure text <- requests, proposals, reads,
# transfers, membership, watchers: who waits for what, pure <- lanes (the order of duties), log_writer and
# snapshot_maker (the two threads) <- node (the shell around the protocol core), http_server (clients) <- main.
ordeal_library(raftd_daemon SOURCES
  answers.cc
  api.cc
  flags.cc
  http_messages.cc
  http_server.cc
  json_body.cc
  lanes.cc
  log_writer.cc
  membership.cc
  metrics.cc
  node.cc
  node_clients.cc
  node_identity.cc
  node_reports.cc
  proposals.cc
  reads.cc
  requests.cc
  snapshot_maker.cc
  transaction.cc
  transfers.cc
  watchers.cc
  LINK raftd_raft raftd_kv raftd_storage raftd_net boost_io Boost::json CLI11::CLI11 spdlog::spdlog)
target_compile_definitions(raftd_daemon PUBLIC RAFTD_VERSION="${PROJECT_VERSION}")

ordeal_program(raftd SOURCES main.cc LINK raftd_daemon)

ordeal_test(raftd_daemon_test
  SOURCES api_test.cc cluster_test.cc flags_test.cc http_connections_test.cc http_messages_test.cc
          http_server_test.cc lanes_test.cc testing/http_peers.cc
          metrics_test.cc operator_slips_test.cc raftd_test.cc released_data_test.cc
          testing/raftd_process.cc waiting_test.cc watch_test.cc
  LINK raftd_daemon
  DEFINE RAFTD_BINARY="$<TARGET_FILE:raftd>" RELEASED_DATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata/released"
  RUNS raftd)
