atrest_library(harness_tools_rescue
  SOURCES report.cc jetstream/bit_repair.cc jetstream/configuration.cc
          jetstream/configuration_guess.cc jetstream/consumer_rescue.cc jetstream/join.cc
          jetstream/backup_copies.cc jetstream/losses.cc jetstream/borrowed_keys.cc
          jetstream/rescue_advice.cc jetstream/rescue_inputs.cc
          lost_and_found.cc lost_files.cc jetstream/unplaced_bytes.cc stan/unplaced_bytes.cc
          jetstream/raft_rescue.cc jetstream/rescue.cc jetstream/rescue_limits.cc
          jetstream/rewind.cc jetstream/stream_rescue.cc stan/conflicts.cc stan/journals.cc
          stan/message_runs.cc stan/one_key.cc stan/record_reader.cc stan/rescue.cc
          stan/right_versions.cc raftlog/raft_directory.cc stan/durables.cc
          stan/logged_messages.cc stan/rescue_cluster.cc stan/rescue_losses.cc
          sql/dump_writer.cc sql/file_store_writer.cc sql/store_copy.cc
  TESTS jetstream/configuration_guess_test.cc jetstream/join_test.cc
        jetstream/configuration_test.cc jetstream/raft_rescue_test.cc jetstream/rescue_test.cc
        stan/message_runs_test.cc stan/rescue_test.cc
  DEPS harness_base harness_nats harness_stores harness_stores_jetstream harness_stores_stan
       harness_tools_analysis harness_stores_raftlog harness_tools_analysis_stan reference_raftlog
       harness_stores_sql harness_tools_export
       harness_tools_common reference_base reference_env nlohmann_json::nlohmann_json
       harness_tools_copies_jetstream
  TEST_DEPS harness_drivers_tamper harness_tools_analysis_jetstream)
