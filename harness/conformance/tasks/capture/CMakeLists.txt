atrest_library(harness_conformance_tasks_capture
  SOURCES capture.cc disguise.cc expectation_recorder.cc leaks.cc rewrite.cc
  TESTS capture_test.cc expectation_recorder_test.cc
  DEPS harness_conformance_cases_suite harness_conformance_oracles_run harness_drivers_server
       harness_scenario harness_stores harness_stores_stan reference_base reference_env
  TEST_DEPS harness_conformance_execute_targets reference_store nlohmann_json::nlohmann_json)
