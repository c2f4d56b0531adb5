atrest_library(harness_conformance_cases_crash
  SOURCES disk_replay.cc image.cc states.cc workloads.cc
  TESTS states_test.cc
  DEPS harness_base harness_conformance_cases_random harness_conformance_cases_suite
       harness_drivers_server harness_scenario harness_scenario_verdict harness_stores
       reference_base reference_env)
