# Spends a budget on many tests, and indexes, summarizes and serves their outcomes.
find_package(SQLite3 REQUIRED)
harness_library(campaign
  SOURCES
    campaign_request.cc execute_campaign.cc
    build_identity.cc ledger.cc
    campaign.cc feature_filter.cc fitted_campaign.cc numbered_run.cc run_campaign.cc run_profile.cc run_scheduler.cc
    seed_chooser.cc study_failures.cc
    coverage/assertion_coverage.cc coverage/behavior_curve.cc coverage/code_coverage.cc coverage/coverage_collector.cc
    coverage/coverage_report.cc coverage/toolchain.cc
    index/campaign_index.cc index/database.cc index/index_schema.cc index/index_sums.cc index/indexed_run.cc
    index/retention.cc
    cpu_shares.cc
    mutants/mutant.cc mutants/mutant_directory.cc mutants/score.cc mutants/scores_json.cc mutants/scores_table.cc
    mutants/score_builds.cc mutants/scoring.cc
    serve/active_runs.cc serve/admission.cc serve/listen_address.cc serve/pages.cc serve/remembered_runs.cc
    serve/served_file.cc serve/server.cc serve/single_runs.cc serve/site.cc
    shards/death_watch.cc shards/merge.cc shards/move_directory.cc shards/run_on_slurm.cc shards/shards.cc
    shards/slurm.cc
    summary/campaign_report.cc summary/campaign_summary.cc summary/dead_links.cc summary/failure_groups.cc
    summary/bug_files.cc summary/bug_identity.cc summary/bug_words.cc summary/shared_traits.cc
    summary/known_failures.cc summary/outcome.cc summary/regressions.cc summary/summary_html.cc
    summary/search_depth.cc summary/summary_texts.cc summary/trend_plot.cc
    sweep/attempts.cc sweep/campaign_sweeps.cc sweep/confirmations.cc sweep/journal.cc sweep/run_sweep.cc
    sweep/sweep.cc sweep/sweep_report.cc
  LINK harness_study SQLite::SQLite3)

ordeal_test(harness_campaign_test PART_OF harness_test
  SOURCES
    campaign_test.cc feature_filter_test.cc numbered_run_test.cc run_profile_test.cc run_scheduler_test.cc
    coverage/behavior_curve_test.cc coverage/coverage_collector_test.cc
    index/campaign_index_test.cc index/retention_test.cc
    mutants/mutant_test.cc mutants/score_test.cc mutants/scores_json_test.cc mutants/scoring_test.cc
    serve/admission_test.cc serve/pages_test.cc serve/remembered_runs_test.cc serve/served_file_test.cc
    serve/site_test.cc
    shards/merge_test.cc shards/move_directory_test.cc shards/shards_test.cc
    summary/dead_links_test.cc summary/failure_groups_test.cc summary/known_failures_test.cc summary/outcome_test.cc
    summary/regressions_test.cc summary/search_depth_test.cc summary/trend_plot_test.cc
    sweep/attempts_test.cc
  LINK harness_campaign
  DEFINE MUTANTS="${PROJECT_SOURCE_DIR}/target-raftd/mutants")
