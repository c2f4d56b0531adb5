atrest_library(harness_conformance_tasks_compare
  SOURCES attempts.cc blame.cc evidence.cc pair_case.cc pair_cases.cc pair_run.cc saved_case.cc
          suspects.cc tasks.cc
  TESTS compare_test.cc
  DEPS harness_base harness_conformance_cases_rounds harness_conformance_cases_suite
       harness_conformance_decide_engine harness_conformance_decide_generated
       harness_conformance_decide_policy harness_conformance_decide_shrink
       harness_conformance_execute harness_conformance_oracles harness_conformance_oracles_peer
       harness_conformance_oracles_run harness_conformance_report harness_conformance_tasks_fuzz
       harness_conformance_report_reproduction harness_conformance_tasks_run
       harness_drivers_process harness_drivers_server harness_scenario harness_scenario_verdict
       reference_base reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets)
