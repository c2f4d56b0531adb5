atrest_library(harness_conformance_cases_rounds
  SOURCES arguments.cc case.cc damage.cc round.cc settling.cc starts.cc
  TESTS case_test.cc settling_test.cc vocabulary_test.cc
  DEPS harness_base harness_conformance_cases_random harness_conformance_cases_suite
       harness_drivers_server harness_nats harness_scenario reference_base
       nlohmann_json::nlohmann_json
  TEST_DEPS reference_env)
