atrest_library(harness_rescue_stan
  SOURCES journals.cc one_key.cc record_reader.cc right_versions.cc slice_writer.cc stan_rescue.cc
  TESTS stan_rescue_test.cc
  DEPS harness_rescue harness_inspect harness_stores harness_stores_stan reference_base
       reference_env
  TEST_DEPS harness_tamper nlohmann_json::nlohmann_json)
