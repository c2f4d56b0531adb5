atrest_library(harness_conformance_testing_measured
  SOURCES measured.cc measured_damage.cc measured_judge.cc measured_stores.cc
          measured_transcripts.cc
  TESTS measured_test.cc
  DEPS harness_base harness_conformance_execute harness_conformance_tasks_run harness_scenario
       reference_base nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets reference_env)
