# Where the pure checker meets the machine: its threads, and how much of it a check may take.

ordeal_library(harness_check PART_OF harness_busy SOURCES parallel.cc machine.cc memory_guard.cc LINK checker os Threads::Threads)

ordeal_test(harness_check_test
  SOURCES parallel_test.cc machine_test.cc check_on_threads_test.cc
  LINK harness_check checker_generator)
