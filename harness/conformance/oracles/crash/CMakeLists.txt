atrest_library(harness_conformance_oracles_crash
  SOURCES ledger.cc owed.cc recorded_run.cc recovery.cc saved_state.cc state_judge.cc symptoms.cc
          tool_checks.cc tool_worker.cc witnesses.cc
  TESTS recovery_test.cc state_judge_test.cc symptoms_test.cc witnesses_test.cc
  DEPS harness_base harness_conformance_cases_crash harness_conformance_cases_suite
       harness_conformance_execute harness_conformance_oracles harness_conformance_oracles_disk
       harness_conformance_oracles_model harness_conformance_oracles_run harness_drivers_process
       harness_drivers_server harness_scenario harness_scenario_verdict harness_stores
       harness_stores_formats reference_base reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets)
