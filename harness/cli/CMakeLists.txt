# The command line. One file a subcommand; main.cc holds the table of them.
ordeal_program(ordeal
  SOURCES
    adapter_command.cc agent_command.cc bisect_command.cc campaign_command.cc check_command.cc
    check_flags.cc check_history.cc client_names.cc compare_command.cc complete_command.cc convert_command.cc
    doctor_command.cc explain_command.cc fault_list.cc given_path.cc help_command.cc init_command.cc list_command.cc
    main.cc mutants_command.cc one_of.cc plan_command.cc replay_command.cc report_command.cc run_flags.cc
    schema_command.cc serve_command.cc shrink_command.cc supported_scenarios.cc supervise_command.cc targets_command.cc test_command.cc
    unknown_word.cc
  LINK harness_campaign CLI11::CLI11)
target_compile_options(ordeal PRIVATE ${quick_to_compile})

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
ordeal_test(ordeal_test
  SOURCES
    tests/adapter_targets_test.cc tests/availability_test.cc tests/campaign_command_test.cc tests/deterministic_test.cc
    tests/etcd_test.cc tests/evidence_test.cc tests/global_flags_test.cc tests/interruption_test.cc
    tests/leader_only_test.cc tests/maelstrom_test.cc tests/ordeal_test.cc tests/released_test.cc
    tests/broken_servers_test.cc tests/next_command_test.cc tests/topology_test.cc
    tests/scenario_command_test.cc tests/targets_command_test.cc tests/upstream_test.cc tests/versions_test.cc
  DEFINE TEST_ADAPTER="${PROJECT_SOURCE_DIR}/harness/cluster/testdata/adapter.py"
    TESTDATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata" RELEASED="${CMAKE_CURRENT_SOURCE_DIR}/testdata/released"
  LINK harness_campaign LABELS cluster RUNS ordeal raftd)
if(ORDEAL_FULL_TESTS)
  ordeal_test(other_systems_test SOURCES tests/shipped_targets_test.cc tests/slurm_test.cc
    LINK harness_campaign LABELS cluster RUNS ordeal raftd)
endif()

# What was published about transactions.
if(ORDEAL_TESTS)
  add_test(NAME CollectedTransactions.AreJudgedAsPublished
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tests/collected_transactions.py $<TARGET_FILE:ordeal>
                   ${PROJECT_SOURCE_DIR}/../shared/transactions)
  set_tests_properties(CollectedTransactions.AreJudgedAsPublished PROPERTIES SKIP_RETURN_CODE 77)
endif()

# What people type.
ordeal_test(command_line_test PART_OF ordeal_test
  SOURCES tests/command_line_test.cc tests/serve_command_test.cc LINK boost_io harness_campaign RUNS ordeal raftd)

# The program on small histories.
ordeal_test(check_history_test PART_OF ordeal_test SOURCES tests/check_history_test.cc tests/check_logs_test.cc
  LINK fmt::fmt RUNS ordeal)
if(ORDEAL_TESTS)
  add_test(NAME Schemas.AcceptShippedFilesAndRejectMistakes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tests/schema_test.py $<TARGET_FILE:ordeal>)
  set_tests_properties(Schemas.AcceptShippedFilesAndRejectMistakes PROPERTIES SKIP_RETURN_CODE 77)
endif()
