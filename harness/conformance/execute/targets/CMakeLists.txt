atrest_library(harness_conformance_execute_targets
  SOURCES preflight.cc registry.cc inproc/canary.cc inproc/cluster_driver.cc inproc/driver.cc
          inproc/node_files.cc inproc/overlap.cc inproc/settings.cc inproc/targets.cc
  TESTS server_program_test.cc inproc/driver_test.cc
  DEPS harness_base harness_conformance_execute_simulator harness_drivers_client
       harness_drivers_database harness_drivers_jetstream harness_drivers_process
       harness_drivers_server harness_drivers_stan harness_drivers_stdio harness_scenario
       reference_base reference_env reference_options reference_store)
