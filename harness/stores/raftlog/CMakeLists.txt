atrest_library(harness_stores_raftlog
  SOURCES bolt_file.cc cluster_history.cc inspect.cc log_file.cc node_log.cc node_snapshot.cc
          node_store.cc node_subscriptions.cc operation_details.cc raft_records.cc
          msgpack_cursor.cc
  TESTS bolt_file_test.cc golden_node_test.cc node_subscriptions_test.cc raft_records_test.cc
  DEPS harness_base harness_stores harness_stores_stan reference_base reference_env
       nlohmann_json::nlohmann_json
  LABELS codec)
