atrest_library(harness_tools_export
  SOURCES export.cc file_names.cc output.cc sinks.cc summary_text.cc jetstream/bucket_output.cc
          jetstream/buckets.cc jetstream/merged_replicas.cc
  TESTS export_test.cc file_names_test.cc jetstream/export_test.cc
  DEPS harness_base harness_nats harness_stores harness_stores_jetstream harness_tools_common
       reference_base reference_env nlohmann_json::nlohmann_json harness_tools_analysis
       harness_tools_analysis_jetstream harness_tools_copies_jetstream
  TEST_DEPS harness_stores_formats harness_stores_keys harness_tools_inspect)
