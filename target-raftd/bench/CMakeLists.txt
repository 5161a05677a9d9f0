# raftd-bench measures raftd against etcd, both as programs (`raftd-bench --help`); it shares no code with raftd.
# The program: dialect, http_reader (pure) <- connection, child <- load, cluster <- comparison, failover <- report, main.
ordeal_library(raftd_bench SOURCES
  ceiling.cc
  child.cc
  cluster.cc
  comparison.cc
  connection.cc
  dialect.cc
  failover.cc
  flags.cc
  http_reader.cc
  load.cc
  report.cc
  LINK Boost::json CLI11::CLI11)

ordeal_program(raftd-bench SOURCES main.cc LINK raftd_bench)

if(ORDEAL_FULL_TESTS)
  ordeal_test(raftd_bench_test SOURCES bench_test.cc LINK raftd_bench)
endif()
