atrest_library(harness_stores_keys
  SOURCES key_check.cc key_readings.cc known_key.cc new_key.cc store_summary.cc
  TESTS key_readings_test.cc known_key_test.cc new_key_test.cc
  DEPS harness_base harness_stores harness_stores_stan reference_base reference_options)
