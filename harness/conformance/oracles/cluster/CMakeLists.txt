atrest_library(harness_conformance_oracles_cluster
  SOURCES acked_check.cc applied_checker.cc cluster_checks.cc cluster_view.cc delivery_checker.cc
          documented_outcomes.cc finding_watch.cc forgotten_book.cc forgotten_check.cc
          leader_checker.cc leak_check.cc log_check.cc node_view.cc outcome_check.cc
          own_key_check.cc read_back_checker.cc reuse_check.cc run_keys.cc seal_book.cc
          sent_payloads.cc shared_check.cc snapshot_check.cc stored_check.cc
  TESTS content_checks_test.cc forgotten_check_test.cc golden_cluster_test.cc leeway_test.cc
        looks_test.cc node_checks_test.cc run_checkers_test.cc
  DEPS harness_conformance_execute harness_conformance_oracles_disk harness_stores
       harness_stores_raftlog harness_stores_stan reference_base
  TEST_DEPS reference_env nlohmann_json::nlohmann_json)
