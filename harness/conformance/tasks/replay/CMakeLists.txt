atrest_library(harness_conformance_tasks_replay
  SOURCES controls.cc file_question.cc reduction.cc saved_regression.cc step_log.cc
  TESTS controls_test.cc file_question_test.cc
  DEPS harness_base harness_conformance_cases_crash harness_conformance_decide_policy
       harness_conformance_decide_shrink harness_conformance_execute harness_conformance_oracles
       harness_conformance_oracles_model harness_conformance_tasks_run harness_scenario
       harness_scenario_verdict reference_base reference_env nlohmann_json::nlohmann_json)
