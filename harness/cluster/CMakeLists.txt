# The system under test: its sandbox or hosts, nodes, probes and clients.
harness_library(cluster
  SOURCES
    builds/build_files.cc builds/container.cc builds/find_binary.cc builds/image.cc builds/relative_paths.cc
    builds/version.cc
    commands/command_process.cc commands/command_schedule.cc commands/command_site.cc commands/failed_tests.cc
    commands/test_template.cc
    hosts/agent_script.cc hosts/evidence_text.cc hosts/frames.cc hosts/host_address.cc hosts/host_connection.cc
    hosts/host_injector.cc hosts/host_packet_watch.cc hosts/host_traffic.cc hosts/hosted_nodes.cc hosts/hosts.cc
    hosts/node_setup.cc
    leader/leader_inference.cc leader/leader_tracker.cc leader/packet_classifier.cc leader/peer_capture.cc
    groups/group_list.cc groups/group_watch.cc groups/supervisor.cc
    nodes/bring_up.cc nodes/cluster_access.cc nodes/expected_exits.cc nodes/launch.cc nodes/node_changes.cc
    nodes/node_operations.cc
    nodes/node_clocks.cc nodes/node_description.cc nodes/node_ends.cc nodes/node_log.cc nodes/node_probes.cc nodes/node_processes.cc
    nodes/node_starts.cc nodes/opened_files.cc nodes/output_pipes.cc nodes/process_table.cc nodes/setup_steps.cc nodes/start_log.cc
    probes/cluster_observer.cc probes/node_probe.cc probes/packet_recorder.cc probes/probe_cache.cc
    probes/probe_result.cc probes/reported_status.cc probes/resource_usage.cc probes/run_sampler.cc
    probes/target_actions.cc probes/target_control.cc probes/target_operations.cc probes/traffic_capture.cc
    protocols/command_connection.cc protocols/grpc_connection.cc protocols/resp.cc protocols/stream_connection.cc
    sandbox/init.cc sandbox/isolation.cc sandbox/network.cc sandbox/private_home.cc sandbox/probe.cc sandbox/refusal.cc
    sandbox/root_filesystem.cc sandbox/sandbox.cc sandbox/shared_loopback.cc
  BUSY
    adapter/adapter.cc adapter/adapter_check.cc adapter/adapter_client.cc adapter/adapter_dialogue.cc
    adapter/adapter_program.cc adapter/adapter_protocol.cc
    clients/classify.cc clients/client.cc clients/etcd_client.cc clients/etcd_response.cc clients/key_mapping.cc
    clients/key_value_client.cc clients/odd_node.cc clients/raftd_client.cc clients/redirected_client.cc
    clients/retrying_client.cc clients/template_response.cc clients/templated_client.cc clients/traced_http.cc
    clients/watch_response.cc clients/wire_value.cc
  LINK harness_record Threads::Threads)

ordeal_test(harness_cluster_test
  SOURCES
    adapter/adapter_check_test.cc adapter/adapter_protocol_test.cc adapter/adapter_test.cc
    builds/container_test.cc builds/find_binary_test.cc builds/version_test.cc
    commands/failed_tests_test.cc
    clients/classify_test.cc clients/client_behaviors_test.cc clients/etcd_client_test.cc clients/protocols_test.cc
    clients/raftd_client_test.cc clients/redirected_client_test.cc clients/set_and_counter_test.cc
    clients/templated_client_test.cc clients/watch_response_test.cc
    hosts/frames_test.cc
    leader/leader_inference_test.cc leader/leader_tracker_test.cc
    nodes/bring_up_test.cc nodes/cluster_access_test.cc nodes/launch_test.cc nodes/node_clocks_test.cc
    nodes/node_ends_test.cc nodes/node_log_test.cc nodes/node_processes_sandbox_test.cc nodes/node_processes_test.cc
    nodes/node_programs_test.cc nodes/process_table_test.cc
    probes/cluster_observer_test.cc probes/leader_claims_test.cc probes/node_probe_test.cc
    probes/packet_recorder_test.cc probes/reported_status_test.cc probes/resource_usage_test.cc
    groups/group_list_test.cc probes/run_sampler_test.cc probes/target_control_test.cc
    sandbox/names_test.cc sandbox/network_test.cc sandbox/packet_watch_test.cc sandbox/packets_test.cc
    sandbox/partition_test.cc sandbox/probe_test.cc sandbox/refusal_test.cc sandbox/sandbox_test.cc
    sandbox/shared_loopback_test.cc sandbox/simulator_test.cc
  LINK harness_cluster harness_cluster_testing
  DEFINE FAKE_NODE="$<TARGET_FILE:fake_node>" TEST_ADAPTER="${CMAKE_CURRENT_SOURCE_DIR}/testdata/adapter.py"
    TESTDATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata"
    SHIPPED_ADAPTERS="${PROJECT_SOURCE_DIR}/configs/targets/adapters"
    SIMULATED_PROGRAMS="${PROJECT_SOURCE_DIR}/simulator/supervisor/testdata/programs.py"
  RUNS fake_node)

if(ORDEAL_TESTS)
  ordeal_library(harness_cluster_testing PART_OF harness_testing
    SOURCES clients/testing/key_value_server.cc sandbox/testing/world.cc testing/scripted_server.cc
    LINK harness_cluster GTest::gmock)
  add_executable(fake_node testing/fake_node.cc)
  foreach(system Redis ZooKeeper Ovsdb PostgreSql MongoDb Maelstrom Nats)
    add_test(NAME ShippedAdapters.UnderstandRareRepliesOf${system}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/adapter/shipped_adapters_test.py ${system})
    set_tests_properties(ShippedAdapters.UnderstandRareRepliesOf${system} PROPERTIES SKIP_RETURN_CODE 77)
  endforeach()
  add_test(NAME ShippedAdapters.UnderstandTheResponsesOfTikv COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/adapter/tikv_adapter_test.py)
  set_tests_properties(ShippedAdapters.UnderstandTheResponsesOfTikv PROPERTIES SKIP_RETURN_CODE 77)
endif()
