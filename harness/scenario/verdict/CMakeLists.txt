atrest_library(harness_scenario_verdict
  SOURCES causes.cc difference.cc message_pattern.cc observation.cc verdict.cc weight.cc
  TESTS causes_test.cc difference_test.cc message_pattern_test.cc verdict_test.cc weight_test.cc)
