# What is done with many runs. Pure: rate <- recorded_run (how to play one again) <- replay.
# Pure: campaign (its file), drawn_run (which run comes
# next), known_failures, kept_folders <- campaign_index (SQLite) <- run_campaign <- night (what it found),
# outcome <- night_* (its reports), merge. Pure: shards (on a cluster) <- slurm <- run_on_slurm.
# Pure: feature_filter <- run_profile <- run_scheduler (which runs are executed) <- run_campaign.
find_package(SQLite3 REQUIRED)
ordeal_library(harness_campaign PART_OF harness_waiting
  SOURCES campaign.cc campaign_index.cc database.cc drawn_run.cc kept_folders.cc known_failures.cc
          make_build.cc merge.cc moved_folder.cc night.cc night_html.cc night_texts.cc outcome.cc run_campaign.cc run_on_slurm.cc
          feature_filter.cc run_profile.cc run_scheduler.cc shards.cc slurm.cc
          dead_links.cc exact_replay.cc failure_groups.cc indexed_run.cc regressions.cc trend_plot.cc
          coverage/assertion_coverage.cc coverage/behavior_curve.cc coverage/code_coverage.cc coverage/coverage_collector.cc coverage/coverage_report.cc
          coverage/toolchain.cc
  LINK harness_batch harness_children harness_run harness_config harness_report harness_cluster nemesis_plan checker SQLite::SQLite3 Boost::json)
ordeal_test(harness_campaign_test
  SOURCES campaign_index_test.cc campaign_test.cc drawn_run_test.cc kept_folders_test.cc known_failures_test.cc
          dead_links_test.cc make_build_test.cc
          merge_test.cc moved_folder_test.cc outcome_test.cc feature_filter_test.cc shards_test.cc
          run_profile_test.cc run_scheduler_test.cc failure_groups_test.cc regressions_test.cc trend_plot_test.cc
          coverage/behavior_curve_test.cc coverage/coverage_collector_test.cc
  LINK harness_campaign)
