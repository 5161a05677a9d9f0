# PURE. What clients do.
ordeal_library(workloads
  SOURCES append.cc bank.cc causal_reverse.cc compare_and_set.cc counter.cc lease.cc list_append.cc lock.cc long_fork.cc mixed.cc
          log.cc monotonic.cc number_list.cc queue.cc register.cc set.cc transactions.cc txn.cc watch.cc workload.cc
  LINK checker)
ordeal_test(workloads_test
  SOURCES append_test.cc bank_test.cc causal_reverse_test.cc counter_test.cc list_append_test.cc lock_test.cc long_fork_test.cc
    mixed_test.cc monotonic_test.cc queue_test.cc register_test.cc set_test.cc txn_test.cc watch_test.cc workload_test.cc testing/played.cc testing/played_transactions.cc
  LINK workloads)

tests_start_no_thread()
