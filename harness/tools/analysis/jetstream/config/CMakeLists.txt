atrest_library(harness_tools_analysis_jetstream_config
  SOURCES config_text.cc file_settings.cc server_config.cc
  TESTS server_config_test.cc
  DEPS harness_base harness_drivers_jetstream reference_base reference_options
  TEST_DEPS harness_drivers_process)
