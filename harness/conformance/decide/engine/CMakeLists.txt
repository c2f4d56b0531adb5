atrest_library(harness_conformance_decide_engine
  SOURCES parts.cc settle.cc
  TESTS parts_test.cc
  DEPS harness_base harness_conformance_decide_policy harness_drivers_process
       harness_scenario_verdict reference_base)
