atrest_library(harness_conformance_fuzz_compare
  SOURCES case.cc disk_facts.cc facts.cc normaliser.cc observation_facts.cc pair_run.cc
          result_facts.cc settling.cc side.cc allowed_differences.cc state_facts.cc blame.cc
          comparison.cc comparison_report.cc evidence.cc examination.cc fault.cc findings.cc
          isolation.cc saved_case.cc whole_answers.cc dense/arguments.cc dense/round.cc
          dense/damage.cc dense/feature_steps.cc dense/starts.cc
          dense/step_kinds.cc dense/stream_script.cc
  TESTS case_test.cc compare_test.cc disk_facts_test.cc normaliser_test.cc settling_test.cc
        result_facts_test.cc state_facts_test.cc whole_answers_test.cc
        dense/vocabulary_test.cc
  DEPS harness_base harness_conformance_fuzz_generate harness_conformance_fuzz_shrink
       harness_conformance_judge harness_conformance_runner harness_conformance_suite
       harness_drivers_server harness_scenario harness_scenario_verdict harness_stores
       harness_stores_stan reference_base reference_env nlohmann_json::nlohmann_json
       harness_conformance_judge_model harness_conformance_fuzz_campaign harness_conformance_policy
       harness_conformance_report harness_drivers_process harness_nats
  TEST_DEPS harness_conformance_targets reference_crypto)
