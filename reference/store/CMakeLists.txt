if(ATREST_FAULTS)
  set(faults crypto_store_faults.cc recovered_faults.cc sealing_faults.cc)
  set(fault_tests crypto_store_faults_test.cc)
endif()
atrest_library(reference_store
  SOURCES
    bad_record.cc
    buffered_writer.cc
    client_log.cc
    crypto_store.cc
    file_context.cc
    file_store.cc
    fresh_messages.cc
    journal.cc
    layered_store.cc
    limit_warning.cc
    limits.cc
    memory_store.cc
    message_cache.cc
    message_log.cc
    message_log_limits.cc
    message_log_read.cc
    message_log_recovery.cc
    record.cc
    slice.cc
    slice_recovery.cc
    slice_recovery_faults.cc
    subscription_log.cc
    ${faults}
  DEPS reference_base reference_env reference_crypto reference_wire
  TESTS
    buffered_writer_test.cc
    client_log_test.cc
    compaction_test.cc
    crypto_store_test.cc
    failure_sweep_test.cc
    file_store_test.cc
    golden_store_test.cc
    journal_test.cc
    ladder_test.cc
    limits_test.cc
    memory_store_test.cc
    message_cache_test.cc
    message_log_edges_test.cc
    message_log_test.cc
    open_files_test.cc
    record_test.cc
    slice_recovery_test.cc
    slice_test.cc
    store_rules_test.cc
    store_test.cc
    subscription_log_test.cc
    write_failure_test.cc
    ${fault_tests}
  TEST_DEPS nlohmann_json::nlohmann_json store_records_proto
  LABELS codec)

atrest_fuzzer(reference_store_fuzz SOURCES record_fuzz.cc DEPS reference_store LABELS codec)
