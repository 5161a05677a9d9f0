# A child process that outlives ordeal to clean up after it, and child processes for tests.
ordeal_library(harness_children PART_OF harness_waiting SOURCES death_watch.cc LINK os)
ordeal_test(harness_children_test SOURCES testing/child_test.cc LINK harness_children)
