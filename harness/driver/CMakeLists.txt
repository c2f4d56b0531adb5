atrest_library(harness_driver
  SOURCES attach_server.cc child_process.cc cluster_driver.cc control_channel.cc delivery_tap.cc
          driver.cc fill_in.cc inproc_canary.cc inproc_cluster_driver.cc inproc_driver.cc
          inproc_node_files.cc inproc_settings.cc jetstream_clients.cc jetstream_cluster_driver.cc
          jetstream_connection.cc jetstream_driver.cc jetstream_start.cc node.cc platform.cc
          process_cluster_driver.cc process_driver.cc process_guardian.cc process_usage.cc
          raft_progress.cc raw_nats.cc registry.cc server_log.cc server_nodes.cc server_process.cc
          stan_bytes.cc stan_client.cc stdio_adapter.cc stdio_base64.cc stdio_driver.cc
          stdio_idle.cc stdio_messages.cc syscall_refusal.cc syscall_tracer.cc target_file.cc
          temporary_folder.cc timeout_now.cc wire_clients.cc
  TESTS attach_server_test.cc child_process_test.cc inproc_driver_test.cc
        jetstream_cluster_driver_test.cc jetstream_driver_test.cc platform_test.cc
        raw_nats_test.cc server_program_test.cc stan_bytes_test.cc stan_client_test.cc
        stdio_adapter_test.cc stdio_base64_test.cc stdio_idle_test.cc syscall_tracer_test.cc
        temporary_folder_test.cc
  TEST_DEPS stan_messages_proto
  DEPS harness_json harness_verdict harness_scenario reference_base reference_env
       reference_crypto reference_store harness_sim harness_stores_raftlog atrest::nats
       nlohmann_json::nlohmann_json Threads::Threads)
