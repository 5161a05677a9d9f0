# `ordeal agent`, which runs on each host of a run.
ordeal_library(harness_agent PART_OF harness_waiting
  SOURCES agent.cc agent_files.cc agent_work.cc host_lock.cc undo_host.cc
  LINK harness_hosts harness_run harness_sandbox Boost::json)

# The test makes four hosts itself, each with an sshd.
if(ORDEAL_TESTS)
  add_test(NAME Hosts.RunNodesAndAreLeftAsTheyWere COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/hosts_test.py $<TARGET_FILE:ordeal>)
  set_tests_properties(Hosts.RunNodesAndAreLeftAsTheyWere PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600 LABELS cluster)
endif()
