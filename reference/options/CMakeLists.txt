atrest_library(reference_options
  SOURCES
    apply_config.cc
    apply_nats_config.cc
    channel_limits.cc
    config_scanner.cc
    config_value.cc
    go_flags.cc
    go_values.cc
    nats_config.cc
    nats_config_reader.cc
    option_table.cc
    options.cc
    store_setup.cc
    tls_config.cc
    users_config.cc
  DEPS reference_base reference_env reference_crypto reference_wire reference_store reference_tls
  TESTS
    apply_nats_config_test.cc
    channel_limits_test.cc
    encryption_options_test.cc
    go_flags_test.cc
    go_values_test.cc
    nats_config_test.cc
    options_cases_test.cc
    options_test.cc
  TEST_DEPS nlohmann_json::nlohmann_json)
atrest_fuzzer(reference_options_fuzz
  SOURCES nats_config_fuzz.cc
  DEPS reference_options
  LABELS codec)
