atrest_library(harness_conformance_cases_exhaustive
  SOURCES channel_vocabulary.cc histories.cc store_plan.cc stream_steps.cc
          stream_vocabulary.cc exhaustive_tests.cc
  TESTS histories_test.cc
  DEPS harness_base harness_conformance_cases_rounds harness_drivers_server harness_nats
       harness_scenario harness_scenario_verdict)
