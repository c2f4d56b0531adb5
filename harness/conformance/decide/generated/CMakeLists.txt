atrest_library(harness_conformance_decide_generated
  SOURCES assessment.cc fault.cc recognition.cc
  TESTS assessment_test.cc recognition_test.cc
  DEPS harness_base harness_conformance_decide_policy harness_conformance_decide_shrink
       harness_conformance_oracles harness_conformance_oracles_exhaustive
       harness_conformance_oracles_peer harness_drivers_process harness_drivers_server
       harness_scenario harness_scenario_verdict reference_env
  TEST_DEPS harness_conformance_cases_suite harness_conformance_tasks_fuzz)
