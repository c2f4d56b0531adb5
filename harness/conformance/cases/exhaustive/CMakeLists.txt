atrest_library(harness_conformance_cases_exhaustive
  SOURCES channel_vocabulary.cc histories.cc store_plan.cc stream_steps.cc
          stream_vocabulary.cc exhaustive_tests.cc pairs.cc server_ways.cc stream_forms.cc
          stream_values.cc
  TESTS histories_test.cc pairs_test.cc
  DEPS harness_base harness_conformance_cases_rounds harness_conformance_cases_suite
       harness_drivers_server harness_nats harness_scenario harness_scenario_verdict
  TEST_DEPS nlohmann_json::nlohmann_json)
