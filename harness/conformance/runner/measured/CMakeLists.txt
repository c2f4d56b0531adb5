atrest_library(harness_conformance_runner_measured
  SOURCES measured.cc measured_damage.cc measured_judge.cc measured_stores.cc
          measured_transcripts.cc
  TESTS measured_test.cc
  DEPS harness_base harness_conformance_runner harness_scenario harness_scenario_verdict
       harness_stores reference_base reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_targets)
