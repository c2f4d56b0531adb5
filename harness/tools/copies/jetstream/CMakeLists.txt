atrest_library(harness_tools_copies_jetstream
  SOURCES accounting.cc apply_selection.cc bucket_keys.cc copy_view.cc deliveries.cc
          doubtful_messages.cc earlier_streams.cc index_writer.cc merge.cc merge_consumers.cc
          merge_logs.cc merged_cursor.cc older_copies.cc output_check.cc passed_messages.cc
          purges.cc removal_choice.cc removal_traces.cc removals.cc sealer.cc settlement.cc
          since_older_copy.cc stream_copy.cc stream_limits.cc stream_output.cc stream_writer.cc
  TESTS merge_test.cc
  DEPS harness_base harness_nats harness_stores harness_stores_jetstream harness_tools_analysis
       harness_tools_analysis_jetstream harness_tools_analysis_jetstream_config harness_tools_common
       reference_base reference_env nlohmann_json::nlohmann_json)
