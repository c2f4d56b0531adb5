atrest_library(harness_tools_restore
  SOURCES comparison.cc consumer_check.cc replica_storage.cc restore.cc restore_report.cc
          snapshot_reader.cc target_image.cc transfer.cc upload_journal.cc followers.cc
          server_messages.cc
  TESTS restore_test.cc
  DEPS harness_base harness_drivers_client harness_nats harness_stores harness_stores_jetstream
       harness_tools_backup harness_tools_common harness_tools_copies_jetstream harness_tools_move
       harness_tools_analysis harness_tools_analysis_jetstream harness_tools_rescue
       reference_base reference_env nlohmann_json::nlohmann_json)
