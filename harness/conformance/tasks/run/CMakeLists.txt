atrest_library(harness_conformance_tasks_run
  SOURCES failure_recorder.cc failure_text.cc join_shards.cc kept_run.cc older_run.cc run.cc
          paired_attempts.cc run_results.cc scenario_attempts.cc sharing.cc summary.cc
          verdict_json.cc
  TESTS cluster_scenarios_test.cc kept_run_test.cc kill_ladder_test.cc misbehaving_test.cc
        other_platform_test.cc own_format_test.cc retry_test.cc run_results_test.cc runner_test.cc
        sharing_test.cc
  DEPS harness_base harness_conformance_cases_suite harness_conformance_decide_attempt
       harness_conformance_decide_engine harness_conformance_decide_generated
       harness_conformance_decide_policy
       harness_conformance_execute harness_conformance_oracles_model
       harness_conformance_oracles_run harness_conformance_report
       harness_conformance_report_reproduction harness_drivers_process harness_drivers_server
       harness_scenario harness_scenario_verdict reference_base reference_env
       nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets)
