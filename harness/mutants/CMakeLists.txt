# The mutation score: mutant (a patch's header), score (what runs add up to) and their texts are pure <- scoring.
ordeal_library(harness_mutants PART_OF harness_waiting
  SOURCES mutant.cc mutant_folder.cc score.cc scores_json.cc scores_table.cc scoring.cc
  LINK harness_campaign harness_run harness_config harness_report harness_cluster checker Boost::json)
ordeal_test(harness_mutants_test
  SOURCES mutant_test.cc score_test.cc scores_json_test.cc scoring_test.cc
  LINK harness_mutants
  DEFINE MUTANTS="${PROJECT_SOURCE_DIR}/target-raftd/mutants")
