atrest_library(harness_conformance_tasks_exhaustive
  SOURCES enumerate.cc saved_store.cc tally.cc
  DEPS harness_base harness_conformance_cases_exhaustive harness_conformance_decide_engine
       harness_conformance_decide_generated harness_conformance_decide_policy
       harness_conformance_decide_shrink harness_conformance_oracles_exhaustive
       harness_conformance_oracles_peer harness_conformance_tasks_run harness_scenario
       harness_scenario_verdict reference_base reference_env nlohmann_json::nlohmann_json)
