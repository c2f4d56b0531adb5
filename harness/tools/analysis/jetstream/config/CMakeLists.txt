atrest_library(harness_tools_analysis_jetstream_config
  SOURCES account_jwt.cc account_names.cc account_rules.cc config_lookup.cc config_text.cc
          file_settings.cc jwt.cc key_variables.cc listener_rules.cc operator_config.cc
          security_settings.cc server_config.cc setting_check.cc setting_table.cc value_forms.cc
  TESTS server_config_test.cc
  DEPS harness_base harness_drivers_client harness_drivers_jetstream harness_nats harness_stores
       harness_stores_jetstream harness_stores_keys harness_tools_analysis reference_base
       reference_env reference_options reference_tls nlohmann_json::nlohmann_json
  TEST_DEPS harness_drivers_process)

atrest_fuzzer(harness_tools_config_fuzz
  SOURCES server_config_fuzz.cc
  DEPS harness_stores_keys harness_tools_analysis_jetstream_config
  SEEDS fixtures/corpus/reference_options_fuzz)
