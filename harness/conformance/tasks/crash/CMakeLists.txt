atrest_library(harness_conformance_tasks_crash
  SOURCES crash_text.cc examine.cc exploration.cc
  TESTS progress_log_test.cc
  DEPS harness_base harness_conformance_cases_crash harness_conformance_cases_suite
       harness_conformance_decide_policy harness_conformance_oracles_crash
       harness_conformance_oracles_model harness_conformance_report_reproduction
       harness_drivers_process harness_scenario harness_scenario_verdict reference_base
       reference_env)
