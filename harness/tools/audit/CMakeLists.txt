atrest_library(harness_tools_audit
  SOURCES changing_store.cc coverage.cc directories.cc key_causes.cc keys.cc ledger.cc
          server_log.cc stray_files.cc
          jetstream/audit.cc jetstream/backups.cc jetstream/blocks.cc jetstream/metadata_files.cc
          jetstream/nonce_uses.cc jetstream/owners.cc jetstream/plaintext_search.cc
          jetstream/cluster.cc jetstream/seeds.cc
          raftlog/fragments.cc raftlog/pages.cc raftlog/remnants.cc raftlog/snapshots.cc
          sql/audit.cc stan/audit.cc stan/file_roles.cc stan/nonces.cc stan/plaintext.cc
          stan/message_lookup.cc stan/records.cc stan/store_files.cc
          report/html.cc report/json.cc report/report.cc report/text.cc report/wording.cc
          report/gaps.cc report/metrics.cc
  TESTS ledger_test.cc jetstream/audit_test.cc
  DEPS harness_base harness_stores harness_stores_archive harness_stores_jetstream
       harness_stores_keys harness_stores_raftlog harness_stores_sql harness_stores_stan
       harness_tools_analysis_jetstream_config
       reference_base reference_env nlohmann_json::nlohmann_json)
atrest_fuzzer(harness_tools_audit_fuzz
  SOURCES directories_fuzz.cc
  DEPS harness_tools_audit
  SEEDS fixtures/jetstream/2.15.1/features-plain/store fixtures/stores/aes/store
        fixtures/cluster/three-nodes-aes/a/raft)
