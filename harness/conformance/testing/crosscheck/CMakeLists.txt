atrest_library(harness_conformance_testing_crosscheck
  SOURCES copy_behaviour.cc jetstream/accidents.cc jetstream/merges.cc
          damage.cc deployment.cc examine.cc plans.cc properties.cc run.cc saved_trial.cc served.cc
          tally.cc tool.cc trial.cc jetstream/deployment.cc jetstream/ending.cc stan/deployment.cc
          stan/history.cc jetstream/backups.cc audit_check.cc audit_property.cc payload_search.cc
          jetstream/s2_contents.cc jetstream/stream_use.cc jetstream/application.cc
          jetstream/recovery.cc
  TESTS audit_property_test.cc properties_test.cc
  DEPS harness_base harness_conformance_fuzz_generate harness_conformance_fuzz_shrink
       harness_conformance_judge harness_conformance_judge_disk harness_drivers_client
       harness_drivers_jetstream harness_drivers_process harness_drivers_server
       harness_drivers_stan harness_drivers_tamper harness_nats harness_scenario
       harness_scenario_verdict harness_stores reference_base reference_env
       nlohmann_json::nlohmann_json
  TEST_DEPS harness_stores_jetstream)
