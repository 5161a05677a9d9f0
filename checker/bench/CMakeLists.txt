# ordeal-checker-bench measures the engines of the checker (`ordeal-checker-bench --help`).
ordeal_program(ordeal-checker-bench
  SOURCES bench_main.cc engines.cc inputs.cc model_histories.cc measure.cc
  LINK checker_formats checker_generator CLI11::CLI11)

if(ORDEAL_FULL_TESTS)
  # Wrong verdicts fail it; slow ones do not.
  add_test(NAME CheckerBench.EveryEngineJudgesGeneratedHistoriesRight
           COMMAND ordeal-checker-bench --class u2k5_1e3 u2k5_1e3_lost c2k5_1e3_i5 c2k5_1e3_bad d2k5_1e3 --repeats 1)
  set_tests_properties(CheckerBench.EveryEngineJudgesGeneratedHistoriesRight PROPERTIES TIMEOUT ${test_timeout})
endif()

# ordeal-transactions-bench measures the judge of transactions (`ordeal-transactions-bench --help`).
ordeal_program(ordeal-transactions-bench
  SOURCES transactions_main.cc generated_transactions.cc measure.cc
  LINK checker CLI11::CLI11)

if(ORDEAL_FULL_TESTS)
  add_test(NAME TransactionsBench.JudgesGeneratedTransactionsRight COMMAND ordeal-transactions-bench --transactions 20000 --repeats 1)
  add_test(NAME TransactionsBench.FindsAReadOfThePast COMMAND ordeal-transactions-bench --transactions 20000 --repeats 1 --stale)
  add_test(NAME TransactionsBench.JudgesGeneratedRegistersRight COMMAND ordeal-transactions-bench --transactions 20000 --repeats 1 --registers)
  set(long ordeal-transactions-bench --transactions 20000 --repeats 1)
  add_test(NAME TransactionsBench.ProvesSnapshotsOfLists COMMAND ${long} --snapshots)
  add_test(NAME TransactionsBench.ProvesSnapshotsOfRegisters COMMAND ${long} --snapshots --registers --info 2)
  add_test(NAME TransactionsBench.ProvesRegistersSerializableThatAreReadLate COMMAND ${long} --registers --lag 50)
  add_test(NAME TransactionsBench.FindsAReadOfThePastAmongSnapshots COMMAND ${long} --snapshots --registers --stale)
endif()

ordeal_program(ordeal-groups-bench SOURCES groups_main.cc LINK checker)

tests_start_no_thread()
