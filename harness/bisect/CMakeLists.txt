# Finds the commit that introduced a failure: confidence (pure), git_bisect (drives Git) <- bisect_run (builds, replays).
ordeal_library(harness_bisect PART_OF harness_waiting
  SOURCES bisect_run.cc confidence.cc git_bisect.cc
  LINK harness_campaign)
ordeal_test(harness_bisect_test SOURCES git_bisect_test.cc LINK harness_bisect)
