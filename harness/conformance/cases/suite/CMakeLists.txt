atrest_library(harness_conformance_cases_suite
  SOURCES choose.cc cluster_variants.cc evidence.cc fact_pattern.cc gate.cc glob.cc
          recovery_variants.cc release.cc category_selection.cc scorecard_rules.cc server_runs.cc
          shards.cc shared_cluster.cc signature.cc suite.cc variants.cc ways_to_run.cc
  TESTS choose_test.cc fact_pattern_test.cc release_test.cc scorecard_rules_test.cc shards_test.cc
        variants_test.cc ways_to_run_test.cc
  DEPS harness_base harness_nats harness_scenario harness_scenario_verdict harness_stores
       reference_base reference_env)
