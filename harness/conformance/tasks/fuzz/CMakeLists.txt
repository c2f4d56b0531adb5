atrest_library(harness_conformance_tasks_fuzz
  SOURCES campaign_jobs.cc campaign_report.cc campaign_text.cc case_attempts.cc cases.cc
          compared.cc difference_report.cc reduce_failure.cc sought_failure.cc tally.cc
          variant_cases.cc
  TESTS campaign_test.cc named_bugs_test.cc node_faults_test.cc rapidcheck_properties_test.cc
        variant_cases_test.cc
  DEPS harness_base harness_conformance_cases_random harness_conformance_cases_suite
       harness_conformance_decide_attempt harness_conformance_decide_engine
       harness_conformance_decide_generated harness_conformance_decide_policy
       harness_conformance_decide_shrink harness_conformance_execute
       harness_conformance_oracles_run harness_conformance_report
       harness_conformance_report_reproduction harness_conformance_tasks_run
       harness_drivers_process harness_drivers_server harness_scenario harness_scenario_verdict
       reference_base reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets)
