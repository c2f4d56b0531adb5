atrest_library(harness_drivers_client
  SOURCES connection.cc control_channel.cc delivery_tap.cc mqtt.cc raw_nats.cc
          timeout_now.cc jetstream/api.cc stan/bytes.cc stan/client.cc
  TESTS connection_test.cc raw_nats_test.cc jetstream/api_test.cc stan/bytes_test.cc
        stan/client_test.cc
  DEPS harness_base harness_scenario harness_scenario_verdict harness_stores reference_base
       reference_env atrest::nats nlohmann_json::nlohmann_json Threads::Threads
  TEST_DEPS stan_messages_proto)
