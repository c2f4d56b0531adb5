atrest_library(harness_conformance_crash
  SOURCES disk_replay.cc examine.cc exploration.cc image.cc ledger.cc owed.cc recorded_run.cc
          recovery.cc saved_state.cc state_judge.cc states.cc symptoms.cc tool_checks.cc
          tool_worker.cc witnesses.cc workloads.cc crash_text.cc
  TESTS recovery_test.cc state_judge_test.cc states_test.cc symptoms_test.cc witnesses_test.cc
        progress_log_test.cc
  DEPS harness_base harness_conformance_fuzz_generate harness_conformance_judge_disk
       harness_conformance_judge_model harness_conformance_runner harness_conformance_suite
       harness_drivers_process harness_drivers_server harness_scenario harness_scenario_verdict
       harness_stores harness_stores_formats reference_base reference_env
       harness_conformance_policy harness_conformance_reproduction nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_targets)
