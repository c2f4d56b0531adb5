atrest_library(harness_base_options
  SOURCES options_json.cc verb.cc
  TESTS options_json_test.cc
  DEPS reference_base CLI11::CLI11 nlohmann_json::nlohmann_json)
