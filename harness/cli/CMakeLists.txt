# The command line. One file a subcommand; main.cc holds the table of them.
ordeal_program(ordeal
  SOURCES
    main.cc adapter_command.cc agent_command.cc campaign_command.cc campaign_flags.cc campaign_report.cc given_path.cc test_command.cc check_command.cc
    check_history.cc client_names.cc check_flags.cc compare_command.cc convert_command.cc report_command.cc replay_command.cc
    explain_command.cc shrink_command.cc study_failures.cc doctor_command.cc complete_command.cc help_command.cc init_command.cc one_of.cc plan_command.cc
    run_flags.cc serve_command.cc unknown_word.cc fault_list.cc list_command.cc mutants_command.cc schema_command.cc playable_scenarios.cc
    debug_replay.cc fitted_campaign.cc
    bisect_command.cc targets_command.cc
  LINK harness_agent harness_run harness_history harness_check harness_campaign harness_serve harness_shrink harness_mutants harness_execute harness_generate harness_targets CLI11::CLI11
    harness_bisect harness_bundle Boost::json)

# The version has its own library, so that a new commit recompiles one tiny source.
set(version_source ${CMAKE_CURRENT_BINARY_DIR}/version_text.cc)
set(write_version ${CMAKE_COMMAND} -D SOURCE=${PROJECT_SOURCE_DIR} -D VERSION=${PROJECT_VERSION}
                  -D OUTPUT=${version_source} -P ${PROJECT_SOURCE_DIR}/cmake/version.cmake)
execute_process(COMMAND ${write_version} COMMAND_ERROR_IS_FATAL ANY)  # clang-tidy reads the file without a build
add_custom_target(refresh-version COMMAND ${write_version} BYPRODUCTS ${version_source}
                  COMMENT "Checking the commit for ordeal --version" VERBATIM)
add_library(ordeal_version STATIC ${version_source})
target_include_directories(ordeal_version PRIVATE ${PROJECT_SOURCE_DIR})
add_dependencies(ordeal_version refresh-version)
target_link_libraries(ordeal PRIVATE ordeal_version)

# The program as a user runs it, on real clusters.
ordeal_test(ordeal_test SOURCES ordeal_test.cc availability_test.cc campaign_command_test.cc interruption_test.cc leader_only_test.cc maelstrom_test.cc LABELS cluster RUNS ordeal raftd)

ordeal_test(adapter_targets_test SOURCES adapter_targets_test.cc LINK harness_mutants harness_cluster harness_report LABELS cluster
  DEFINE TEST_ADAPTER="${PROJECT_SOURCE_DIR}/harness/clients/testdata/adapter.py"
  RUNS ordeal raftd)

ordeal_test(broken_servers_test SOURCES broken_servers_test.cc LABELS cluster RUNS ordeal raftd)
ordeal_test(upstream_test SOURCES upstream_test.cc LABELS cluster RUNS ordeal raftd)
ordeal_test(deterministic_test SOURCES deterministic_test.cc LINK simulator LABELS cluster RUNS ordeal raftd)
ordeal_test(evidence_test SOURCES evidence_test.cc global_flags_test.cc LABELS cluster RUNS ordeal raftd)

# What earlier versions wrote.
ordeal_test(released_test SOURCES released_test.cc LABELS cluster
  DEFINE RELEASED="${CMAKE_CURRENT_SOURCE_DIR}/testdata/released"
  RUNS ordeal raftd)

# What was published about transactions.
if(ORDEAL_TESTS)
  add_test(NAME CollectedTransactions.AreJudgedAsPublished
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/collected_transactions.py $<TARGET_FILE:ordeal>
                   ${PROJECT_SOURCE_DIR}/../shared/transactions)
  set_tests_properties(CollectedTransactions.AreJudgedAsPublished PROPERTIES SKIP_RETURN_CODE 77)
endif()

# On other systems, where they are installed.
ordeal_test(etcd_test SOURCES etcd_test.cc LINK harness_mutants harness_cluster LABELS cluster RUNS ordeal)

# On a cluster of machines, where Slurm is installed.
ordeal_test(slurm_test SOURCES slurm_test.cc LINK harness_children harness_cluster LABELS cluster RUNS ordeal raftd)

# What people type.
ordeal_test(command_line_test SOURCES command_line_test.cc serve_command_test.cc LINK boost_io harness_config RUNS ordeal raftd)

# The program on small histories.
ordeal_test(check_history_test SOURCES check_history_test.cc LINK fmt::fmt RUNS ordeal)
# These cover the readers of all kinds of files.
ordeal_test(harness_config_names_test
  DEFINE CONFIG_TESTDATA="${PROJECT_SOURCE_DIR}/harness/config/testdata"
  SOURCES aliases_test.cc
  LINK harness_config harness_script harness_campaign)
if(ORDEAL_TESTS)
  add_test(NAME Schemas.AcceptShippedFilesAndRejectMistakes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/schema_test.py $<TARGET_FILE:ordeal>)
  set_tests_properties(Schemas.AcceptShippedFilesAndRejectMistakes PROPERTIES SKIP_RETURN_CODE 77)
endif()
