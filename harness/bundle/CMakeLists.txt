# A failure as one archive for a bug report. Pure: plain_steps <- issue_text. What reads and writes files:
# local_paths <- target_files, repeat_rates <- read_issue <- write_bundle; open_bundle, bundle_commands.
ordeal_library(harness_bundle PART_OF harness_waiting
  SOURCES bundle_commands.cc issue_text.cc local_paths.cc open_bundle.cc plain_steps.cc read_issue.cc repeat_rates.cc target_files.cc
          write_bundle.cc
  LINK harness_serve harness_campaign harness_generate harness_script)
ordeal_test(harness_bundle_test
  SOURCES issue_text_test.cc open_bundle_test.cc target_files_test.cc
  LINK harness_bundle)
