atrest_library(harness_drivers_stan
  SOURCES attach_server.cc process_cluster_driver.cc process_driver.cc wire_clients.cc
          process_cluster_replicas.cc
          hub.cc server_group.cc wire_partitions.cc wire_overlap.cc
  TESTS attach_server_test.cc timer_lag_test.cc
  DEPS harness_base harness_drivers_client harness_drivers_database harness_drivers_process
       harness_drivers_server reference_database
       harness_drivers_stdio harness_scenario harness_scenario_verdict Threads::Threads)
