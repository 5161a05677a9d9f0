# Node processes of a target: start, ready, leader, exits, logs.
# sources are listed one by one, never globbed
ordeal_library(harness_cluster PART_OF harness_waiting
  SOURCES bring_up.cc build_files.cc cluster_access.cc secrets.cc setup_steps.cc container.cc find_binary.cc image.cc json_field.cc launch.cc log_alarms.cc log_excerpt.cc
          protocols/command_connection.cc protocols/grpc_connection.cc protocols/resp.cc protocols/stream_connection.cc
          crash_lines.cc log_limit.cc log_tail.cc log_template.cc log_time.cc packet_recorder.cc run_sampler.cc timed_log.cc
          node_changes.cc node_clocks.cc node_description.cc node_ends.cc node_log.cc output_pipes.cc node_processes.cc node_question.cc node_starts.cc printable.cc
          credentials.cc sdk_assertions.cc start_log.cc
          cluster_observer.cc node_probes.cc probe_cache.cc probe_result.cc process_table.cc
          leader/leader_inference.cc leader/leader_tracker.cc leader/packet_classifier.cc leader/peer_capture.cc
          target_control.cc reported_status.cc resource_usage.cc sha256.cc traffic_capture.cc version.cc
  LINK checker harness_http harness_report harness_config harness_sandbox nemesis_inject boost_io Boost::json ${RE2_LIBRARY} OpenSSL::Crypto)

# A server that misbehaves as written; only tests link it.
ordeal_library(harness_cluster_testing
  SOURCES testing/scripted_server.cc
  LINK Threads::Threads)

if(ORDEAL_TESTS)
  add_executable(fake_node testing/fake_node.cc)
endif()
ordeal_test(harness_cluster_test
  SOURCES bring_up_test.cc cluster_access_test.cc container_test.cc find_binary_test.cc launch_test.cc cluster_observer_test.cc leader_claims_test.cc log_alarms_test.cc log_excerpt_test.cc log_limit_test.cc log_tail_test.cc log_template_test.cc log_time_test.cc node_log_test.cc
          node_ends_test.cc node_processes_sandbox_test.cc node_processes_test.cc node_question_test.cc printable_test.cc process_table_test.cc reported_status_test.cc resource_usage_test.cc target_control_test.cc version_test.cc node_programs_test.cc node_clocks_test.cc
          secrets_test.cc
          crash_lines_test.cc packet_recorder_test.cc run_sampler_test.cc leader/leader_inference_test.cc leader/leader_tracker_test.cc
          ../sandbox/testing/world.cc
  LINK harness_cluster harness_cluster_testing
  DEFINE FAKE_NODE="$<TARGET_FILE:fake_node>"
  RUNS fake_node)
