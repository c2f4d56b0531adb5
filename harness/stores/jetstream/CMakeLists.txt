atrest_library(harness_stores_jetstream
  SOURCES backup.cc message_archive.cc s2_file.cc store_tree.cc
          block.cc block_file.cc miswritten.cc config_check.cc
          consumer_state.cc doubts.cc evictions.cc gaps.cc index.cc index_check.cc
          leftovers.cc message_fates.cc overwrites.cc recovery.cc sequences.cc stream_rules.cc
          stream_scan.cc
          keyring.cc meta_group.cc named_hash.cc
          raft_group.cc s2.cc sealed_file.cc sequence_set.cc side_files.cc store.cc stream_files.cc
          stream_folders.cc streams.cc surveyed.cc writer.cc
          cluster_nodes.cc consumer_log.cc proposal_rules.cc raft_log.cc stream_log.cc
          stream_operations.cc log_scan.cc
          origins.cc
  TESTS block_test.cc recovery_test.cc stream_scan_test.cc config_check_test.cc s2_test.cc
        stream_log_test.cc miswritten_test.cc
        backup_test.cc
  DEPS harness_base harness_nats harness_stores harness_stores_archive reference_base reference_env
       atrest::highwayhash nlohmann_json::nlohmann_json OpenSSL::Crypto
  LABELS codec)
atrest_fuzzer(harness_stores_s2_fuzz
  SOURCES s2_fuzz.cc
  DEPS harness_stores_jetstream
  SEEDS fixtures/jetstream/backups
  LABELS codec)
atrest_fuzzer(harness_stores_backup_fuzz
  SOURCES testing/backup_fuzz.cc
  DEPS harness_stores_jetstream
  SEEDS fixtures/jetstream/backups
  LABELS codec)
