atrest_library(harness_conformance_suite
  SOURCES choose.cc fact_pattern.cc glob.cc release.cc scorecard_rules.cc signature.cc suite.cc
          gate.cc shards.cc
          evidence.cc row_selection.cc variants.cc cluster_variants.cc recovery_variants.cc
          server_runs.cc shared_cluster.cc ways_to_run.cc
  TESTS choose_test.cc fact_pattern_test.cc release_test.cc scorecard_rules_test.cc
        shards_test.cc variants_test.cc ways_to_run_test.cc
  DEPS harness_base harness_nats harness_scenario harness_scenario_verdict harness_stores
       reference_base reference_env nlohmann_json::nlohmann_json)
