atrest_library(harness_conformance_testing_crosscheck
  SOURCES audit_check.cc audit_property.cc copy_behaviour.cc damage.cc deployment.cc examine.cc
          payload_search.cc plans.cc properties.cc run.cc saved_trial.cc served.cc tally.cc tool.cc
          trial.cc jetstream/accidents.cc jetstream/application.cc jetstream/backups.cc
          jetstream/deployment.cc jetstream/ending.cc jetstream/merges.cc jetstream/recovery.cc
          jetstream/s2_contents.cc jetstream/stream_use.cc stan/deployment.cc stan/history.cc
  TESTS audit_property_test.cc properties_test.cc
  DEPS harness_base harness_conformance_cases_random harness_conformance_decide_shrink
       harness_conformance_oracles harness_conformance_oracles_disk harness_drivers_client
       harness_drivers_jetstream harness_drivers_process harness_drivers_server
       harness_drivers_stan harness_drivers_tamper harness_nats harness_scenario harness_stores
       reference_base reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_stores_jetstream)
