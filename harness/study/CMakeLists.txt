# Examines one failure, or one target file, by further runs.
harness_library(study
  SOURCES
    next_step.cc
    bisect/bisect_run.cc bisect/confidence.cc bisect/git_bisect.cc
    bundle/bundle_commands.cc bundle/issue_text.cc bundle/local_paths.cc bundle/open_bundle.cc bundle/plain_steps.cc
    bundle/brief_text.cc bundle/read_issue.cc bundle/repeat_rates.cc bundle/target_files.cc bundle/write_bundle.cc
    explain/ablation.cc explain/causality_run.cc explain/explain_run.cc
    replay/debug_replay.cc replay/exact_replay.cc replay/replay_run.cc
    shrink/candidate.cc shrink/exact_shrink.cc shrink/fault_script.cc shrink/fault_steps.cc shrink/leads.cc
    shrink/minimize.cc shrink/rate_search.cc shrink/same_bug.cc shrink/shrink_run.cc shrink/shrink_rules.cc
    target/check_runs.cc target/check_faults.cc target/check_operations.cc target/check_probes.cc
    target/check_target.cc target/check_workloads.cc target/cluster_client.cc target/explain.cc target/library_example.cc target/starter_file.cc
    target/ci_files.cc target/test_result.cc
  LINK harness_batch)

ordeal_test(harness_study_test PART_OF harness_test
  SOURCES
    bisect/git_bisect_test.cc
    bundle/issue_text_test.cc bundle/open_bundle_test.cc bundle/target_files_test.cc
    explain/ablation_test.cc
    shrink/fault_script_test.cc shrink/minimize_test.cc shrink/rate_search_test.cc shrink/shrink_run_test.cc
    target/check_workloads_test.cc target/explain_test.cc target/starter_file_test.cc target/test_result_test.cc
  LINK harness_study harness_cluster_testing harness_load_testing)
