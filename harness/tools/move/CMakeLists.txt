atrest_library(harness_tools_move
  SOURCES channel_move.cc consumer_move.cc durables.cc message_window.cc move.cc sequence_ranges.cc
          server_link.cc target_stream.cc stan/store.cc
  TESTS durables_test.cc sequence_ranges_test.cc
  DEPS harness_base harness_drivers_client harness_stores harness_stores_keys
       harness_stores_raftlog harness_stores_stan harness_tools_common reference_base reference_env)
