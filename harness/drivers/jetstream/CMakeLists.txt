atrest_library(harness_drivers_jetstream
  SOURCES clients.cc clients_consumers.cc clients_messages.cc clients_mqtt.cc clients_streams.cc
          clients_overlap.cc leaf_hub.cc quota.cc side_clients.cc cluster_side_by_side.cc
          cluster_driver.cc cluster_state.cc configuration.cc driver.cc monitoring.cc requests.cc
          cluster_replicas.cc cluster_topology.cc launch.cc leader_probe.cc start.cc version.cc
          clients_lookups.cc clients_state.cc replica_numbers.cc state_reader.cc write_prober.cc
  TESTS clients_test.cc cluster_driver_test.cc cluster_state_test.cc configuration_test.cc
        driver_test.cc launch_test.cc slow_server_test.cc start_test.cc
  DEPS harness_base harness_drivers_client harness_drivers_process harness_drivers_server
       harness_drivers_stan harness_nats harness_scenario harness_scenario_verdict
       nlohmann_json::nlohmann_json Threads::Threads
  TEST_DEPS harness_conformance_execute_targets)
