atrest_library(harness_conformance_fuzz_campaign
  SOURCES campaign_jobs.cc campaign_text.cc campaign_report.cc case_attempts.cc cases.cc
          recognition.cc reduce_failure.cc sought_failure.cc tally.cc variant_cases.cc
  TESTS campaign_test.cc named_bugs_test.cc node_faults_test.cc rapidcheck_properties_test.cc
        recognition_test.cc variant_cases_test.cc
  DEPS harness_conformance_judge harness_base harness_conformance_report
       harness_conformance_fuzz_generate harness_conformance_fuzz_shrink harness_conformance_engine
       harness_conformance_policy
       harness_conformance_runner harness_conformance_suite harness_drivers_process
       harness_drivers_server harness_scenario harness_scenario_verdict reference_base
       harness_conformance_reproduction reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_targets)
