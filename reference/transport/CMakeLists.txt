atrest_library(reference_transport
  SOURCES
    accepted_stream.cc
    bootstrap_watch.cc
    byte_stream.cc
    dialed_stream.cc
    go_time.cc
    inboxes.cc
    raft_transport.cc
    rpc.cc
  DEPS reference_base reference_env reference_wire reference_raft reference_raftlog reference_stan
  TESTS raft_transport_test.cc rpc_test.cc
  TEST_DEPS nlohmann_json::nlohmann_json
  TESTS_APART  # or the stores' tests get inline functions from reference_serving, not optimised
  LABELS codec)
