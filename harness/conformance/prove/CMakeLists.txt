atrest_library(harness_conformance_prove
  SOURCES crash_trial.cc digest.cc evidence.cc matrix.cc matrix_json.cc matrix_text.cc prove.cc
          seen.cc sim_trial.cc sql/selection.cc trial.cc
  TESTS matrix_test.cc prove_test.cc seen_test.cc sim_trial_test.cc
  DEPS harness_base harness_conformance_crash harness_conformance_fuzz_campaign
       harness_conformance_judge_cluster harness_conformance_runner harness_conformance_sim
       harness_conformance_suite harness_drivers_process harness_drivers_server harness_scenario
       harness_scenario_verdict reference_base reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_targets)
