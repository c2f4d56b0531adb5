atrest_library(harness_conformance_testing_prove
  SOURCES crash_trial.cc digest.cc evidence.cc matrix.cc matrix_json.cc matrix_text.cc prove.cc
          seen.cc sim_trial.cc trial.cc sql/selection.cc
  TESTS matrix_test.cc prove_test.cc seen_test.cc sim_trial_test.cc
  DEPS harness_base harness_conformance_cases_crash harness_conformance_cases_suite
       harness_conformance_execute_simulator harness_conformance_oracles_cluster
       harness_conformance_oracles_run harness_conformance_tasks_crash
       harness_conformance_tasks_fuzz harness_conformance_tasks_run harness_drivers_process
       harness_drivers_server harness_scenario harness_scenario_verdict reference_base
       reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets)
