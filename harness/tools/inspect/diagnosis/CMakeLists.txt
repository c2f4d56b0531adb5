atrest_library(harness_tools_inspect_diagnosis
  SOURCES damage_text.cc diagnosis_text.cc next_steps.cc
  TESTS diagnosis_measured_test.cc diagnosis_test.cc
  DEPS harness_base harness_stores_keys harness_stores_stan harness_tools_common_dry_run
       harness_tools_analysis harness_tools_analysis_stan reference_base
  TEST_DEPS harness_drivers_tamper reference_env)
