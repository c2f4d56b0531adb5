atrest_library(harness_drivers_server
  SOURCES cluster_driver.cc command_line.cc driver.cc fill_in.cc node.cc raft_progress.cc
          server_log.cc server_nodes.cc server_nodes_replicas.cc server_process.cc target_file.cc
          config_words.cc older_server.cc secrets.cc secured_server.cc target_security.cc
          hooks.cc log_formats.cc opaque_format.cc port_probe.cc server_control.cc
          troubled_target.cc overlap_run.cc start_limit.cc
  TESTS cluster_driver_test.cc log_formats_test.cc secrets_test.cc start_limit_test.cc
  DEPS harness_base harness_drivers_client harness_drivers_process harness_scenario
       harness_scenario_verdict harness_stores_raftlog reference_base reference_env
       nlohmann_json::nlohmann_json Threads::Threads)
