atrest_library(harness_stores_formats
  SOURCES store_formats.cc
  TESTS store_test.cc testing/samples.cc
  DEPS harness_stores harness_stores_jetstream harness_stores_raftlog harness_stores_stan
       harness_stores_sql reference_base reference_env
  TEST_DEPS nlohmann_json::nlohmann_json
  LABELS codec)
