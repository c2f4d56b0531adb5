atrest_library(harness_conformance_oracles_disk
  SOURCES canary_check.cc cipher_check.cc clear_check.cc clear_watch.cc content_stamp.cc
          disk_finding.cc disk_truth.cc history.cc inflate.cc key_ring.cc keystream_reuse.cc
          nonce_check.cc random_names.cc records_check.cc structure_check.cc text_search.cc
          unescape.cc write_search.cc jetstream/audit.cc jetstream/clear_check.cc
          jetstream/data_keys.cc jetstream/file_check.cc jetstream/file_kinds.cc
          jetstream/history.cc jetstream/key_files.cc jetstream/keystreams.cc
          jetstream/randomness.cc jetstream/secret_search.cc jetstream/stopped_check.cc
          jetstream/truth.cc jetstream/block_keystreams.cc
  TESTS canary_test.cc clear_watch_test.cc damage_sweep_test.cc disk_truth_test.cc
        golden_disk_test.cc keystream_reuse_test.cc write_search_test.cc jetstream/audit_test.cc
        jetstream/golden_test.cc jetstream/truth_test.cc
  DEPS harness_scenario_verdict harness_stores harness_stores_jetstream harness_stores_stan
       reference_base ZLIB::ZLIB
  TEST_DEPS harness_drivers_tamper nlohmann_json::nlohmann_json
  LABELS codec)
