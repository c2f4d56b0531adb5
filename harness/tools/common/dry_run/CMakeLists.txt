atrest_library(harness_tools_common_dry_run
  SOURCES forecast.cc overlay_file_system.cc server_choice.cc server_limits.cc sql/planned_server.cc
  TESTS forecast_measured_test.cc overlay_file_system_test.cc server_choice_test.cc
  DEPS reference_base reference_crypto reference_env reference_options reference_stan
       reference_wire
  TEST_DEPS harness_drivers_tamper)
