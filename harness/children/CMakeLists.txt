# Other programs, most of them runs of `ordeal` itself, as child processes.
ordeal_library(harness_children PART_OF harness_waiting
  SOURCES child.cc crew.cc death_watch.cc last_words.cc
  LINK os)
ordeal_test(harness_children_test
  SOURCES child_test.cc crew_test.cc
  LINK harness_children)
