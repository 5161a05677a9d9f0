# sources are listed one by one, never globbed
ordeal_library(harness_clients PART_OF harness_busy
  SOURCES adapter.cc adapter_check.cc adapter_client.cc adapter_dialogue.cc adapter_program.cc adapter_protocol.cc
          classify.cc client.cc etcd_answer.cc etcd_client.cc template_response.cc key_mapping.cc key_value_client.cc
          odd_node.cc raftd_client.cc redirected_client.cc retrying_client.cc
          templated_client.cc traced_http.cc watch_answer.cc wire_value.cc
  LINK harness_http harness_cluster checker workloads boost_io Boost::json)

# A key-value server; only tests link it.
ordeal_library(harness_clients_testing
  SOURCES testing/key_value_server.cc
  LINK harness_clients harness_cluster_testing boost_io Boost::json Threads::Threads)

ordeal_test(harness_clients_test
  SOURCES classify_test.cc etcd_client_test.cc templated_client_test.cc raftd_client_test.cc redirected_client_test.cc set_and_counter_test.cc
    client_behaviors_test.cc protocols_test.cc watch_answer_test.cc
  LINK harness_clients harness_clients_testing harness_config)
ordeal_test(harness_adapter_test
  SOURCES adapter_test.cc adapter_check_test.cc adapter_protocol_test.cc
  LINK harness_clients
  DEFINE TEST_ADAPTER="${CMAKE_CURRENT_SOURCE_DIR}/testdata/adapter.py"
    SHIPPED_ADAPTERS="${PROJECT_SOURCE_DIR}/configs/targets/adapters")
if(ORDEAL_TESTS)
  foreach(system Redis ZooKeeper Ovsdb PostgreSql MongoDb Maelstrom)
    add_test(NAME ShippedAdapters.UnderstandRareRepliesOf${system}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shipped_adapters_test.py ${system})
    set_tests_properties(ShippedAdapters.UnderstandRareRepliesOf${system} PROPERTIES SKIP_RETURN_CODE 77)
  endforeach()
endif()
