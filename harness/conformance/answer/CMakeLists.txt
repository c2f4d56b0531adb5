atrest_library(harness_conformance_answer
  SOURCES controls.cc file_question.cc reduction.cc step_log.cc
  TESTS controls_test.cc file_question_test.cc
  DEPS harness_conformance_crash harness_conformance_fuzz_shrink
       harness_conformance_judge_model harness_conformance_policy
       harness_conformance_reproduction harness_conformance_runner harness_conformance_suite
       harness_drivers_server harness_scenario harness_scenario_verdict
       reference_base reference_env)
