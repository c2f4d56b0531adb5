atrest_library(harness_tools_tasks
  SOURCES audit.cc audit_advice.cc backup.cc export.cc export_buckets.cc inspect.cc
          export_lost_and_found.cc
          move_report.cc move_source.cc new_store.cc
          raft_inspection.cc recovered_source.cc rehearse.cc removal_list.cc rescue.cc reseal.cc
          store_in_use.cc sql/copy.cc sql/inspection.cc
  TESTS conservation_test.cc
  DEPS harness_base harness_nats harness_stores harness_stores_archive harness_stores_jetstream
       harness_stores_keys harness_stores_raftlog harness_stores_sql harness_tools_analysis
       harness_tools_analysis_jetstream harness_tools_analysis_jetstream_config
       harness_tools_analysis_sql harness_tools_audit harness_tools_backup harness_tools_common
       harness_tools_common_dry_run harness_tools_copies_jetstream
       harness_tools_export harness_tools_inspect
       harness_tools_inspect_diagnosis harness_tools_move harness_tools_rehearse
       harness_tools_rescue harness_tools_reseal harness_tools_source reference_base reference_env
       nlohmann_json::nlohmann_json)
