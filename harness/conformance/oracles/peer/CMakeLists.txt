atrest_library(harness_conformance_oracles_peer
  SOURCES allowed_differences.cc disk_facts.cc facts.cc normaliser.cc observation_facts.cc
          result_facts.cc side.cc state_facts.cc whole_answers.cc
  TESTS disk_facts_test.cc normaliser_test.cc result_facts_test.cc state_facts_test.cc
        whole_answers_test.cc
  DEPS harness_base harness_conformance_cases_rounds harness_conformance_execute
       harness_conformance_oracles_model harness_drivers_server harness_scenario
       harness_scenario_verdict harness_stores harness_stores_stan reference_base reference_env
       nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets reference_crypto)
