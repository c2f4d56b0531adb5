if(ATREST_FAULTS)
  set(raftlog_faults raft_log_faults.cc)
  set(raftlog_fault_tests raft_log_faults_test.cc)
endif()
atrest_library(reference_raftlog
  SOURCES
    bolt_check.cc
    bolt_db.cc
    bolt_page.cc
    bolt_pager.cc
    bolt_tree.cc
    crc64.cc
    free_pages.cc
    msgpack.cc
    raft_entry.cc
    raft_log.cc
    ${raftlog_faults}
    raft_operation.cc
    raft_snapshot.cc
    snapshot_meta.cc
    snapshot_store.cc
  DEPS reference_base reference_env reference_crypto reference_wire reference_store
  TESTS
    bolt_check_test.cc
    bolt_db_test.cc
    bolt_page_test.cc
    bolt_vectors_test.cc
    free_pages_test.cc
    golden_raft_log_test.cc
    golden_snapshot_test.cc
    raft_entry_test.cc
    raft_log_test.cc
    ${raftlog_fault_tests}
    raft_operation_test.cc
    raftlog_ladder_test.cc
    snapshot_store_test.cc
  TEST_DEPS reference_raft nlohmann_json::nlohmann_json
  LABELS codec)
atrest_fuzzer(reference_raftlog_fuzz
  SOURCES raftlog_fuzz.cc
  DEPS reference_raft reference_raftlog
  LABELS codec)
atrest_fuzzer(reference_raftlog_bolt_fuzz
  SOURCES bolt_fuzz.cc
  DEPS reference_raftlog
  LABELS codec)
