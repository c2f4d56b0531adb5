atrest_library(harness_conformance_decide_attempt
  SOURCES attempt.cc control.cc
  DEPS harness_conformance_decide_policy harness_conformance_execute
       harness_conformance_oracles_run harness_scenario harness_scenario_verdict)
