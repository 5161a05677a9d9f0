# What to test: YAML files become typed targets, plans and scripts, and seeds become scripts.
harness_library(spec
  SOURCES
    generate/best_addition.cc generate/builder.cc generate/from_plan.cc generate/growth_script.cc
    generate/profile.cc generate/random_script.cc generate/run_source.cc
    generate/episodes/alternating_majorities.cc generate/episodes/grammar.cc generate/episodes/short_scripts.cc
    generate/episodes/operations.cc generate/episodes/storage.cc generate/episodes/storm.cc generate/episodes/themes.cc
    generate/model/cluster_model.cc generate/model/faults.cc generate/model/membership.cc generate/model/oracles.cc
    generate/model/requests.cc
    generate/disturbance.cc generate/point_classes.cc generate/swept_script.cc
    plan/behaviors_section.cc plan/concrete_fault.cc plan/consistency_section.cc plan/event_section.cc
    plan/fault_section.cc plan/fault_values.cc plan/nemesis_section.cc plan/open_choices.cc plan/plan.cc
    plan/schedule_file.cc plan/timeouts.cc plan/workload_section.cc
    schema/document.cc schema/document_yaml.cc schema/input_file.cc schema/keys.cc schema/override.cc
    schema/path_setting.cc schema/plain_text.cc schema/reader.cc schema/shape.cc schema/stored_names.cc
    schema/suggestion.cc schema/units.cc
    script/compile.cc script/condition.cc script/fault_syntax.cc script/fit.cc script/inference.cc script/names.cc script/parse.cc
    script/step_syntax.cc
    target/capabilities.cc target/access_section.cc target/capture_section.cc target/client_abilities.cc
    target/image_section.cc target/limits_section.cc target/loopback_section.cc target/members_section.cc
    target/operations_section.cc
    target/pace.cc target/probe_section.cc target/protocol.cc target/raft_events_section.cc
    target/actions_section.cc target/roles.cc target/roles_section.cc
    target/responses_section.cc target/status_section.cc target/test_section.cc
    target/target.cc target/target_file.cc target/target_variables.cc target/templates_section.cc
  LINK harness_transport checker_formats nemesis_plan workloads yaml-cpp)

ordeal_test(harness_spec_test PART_OF harness_test
  SOURCES
    testdata_test.cc schema/stored_names_test.cc
    generate/growth_script_test.cc generate/random_script_test.cc generate/rare_faults_test.cc
    plan/consistency_section_test.cc plan/hosts_test.cc plan/open_choices_test.cc plan/plan_test.cc
    plan/plan_yaml_test.cc plan/schedule_file_test.cc plan/timeouts_test.cc
    schema/units_test.cc
    script/compile_test.cc script/condition_test.cc script/parse_test.cc script/shipped_test.cc
    target/access_section_test.cc target/client_abilities_test.cc target/loopback_section_test.cc target/pace_test.cc
    target/roles_test.cc target/target_test.cc
  LINK harness_spec
  DEFINE MUTANTS="${PROJECT_SOURCE_DIR}/target-raftd/mutants" TESTDATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata")
