# YAML -> typed values, once. After this folder nobody sees YAML.
find_library(RE2_LIBRARY re2 REQUIRED)
ordeal_library(harness_config PART_OF harness_waiting
  SOURCES abilities.cc access_section.cc aliases.cc capture_section.cc client_abilities.cc concrete_fault.cc condition.cc document.cc document_yaml.cc event_section.cc fault_section.cc fault_values.cc templates_section.cc image_section.cc input_file.cc loopback_section.cc members_section.cc nemesis_section.cc open_choices.cc override.cc
          path_setting.cc plain_text.cc plan.cc promise_section.cc probe_section.cc reader.cc schedule_file.cc suggestion.cc behaviors_section.cc keys.cc shape.cc
          target.cc target_file.cc target_variables.cc timeouts.cc limits_section.cc pace.cc units.cc workload_section.cc
          protocol.cc responses_section.cc status_section.cc
  LINK harness_url nemesis_plan os workloads yaml-cpp Boost::json ${RE2_LIBRARY})
ordeal_test(harness_config_test
  SOURCES access_section_test.cc client_abilities_test.cc condition_test.cc hosts_test.cc loopback_section_test.cc open_choices_test.cc plan_test.cc plan_yaml_test.cc
          promise_section_test.cc schedule_file_test.cc target_test.cc testdata_test.cc timeouts_test.cc units_test.cc pace_test.cc
  LINK harness_config)
