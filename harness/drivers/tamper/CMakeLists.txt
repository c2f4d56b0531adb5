atrest_library(harness_drivers_tamper
  SOURCES log_bytes.cc record_bytes.cc tamper.cc
  TESTS log_bytes_test.cc tamper_test.cc
  DEPS harness_scenario harness_stores harness_stores_raftlog harness_stores_stan reference_base
       reference_env
  TEST_DEPS nlohmann_json::nlohmann_json)
