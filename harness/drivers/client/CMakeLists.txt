atrest_library(harness_drivers_client
  SOURCES connection.cc control_channel.cc credentials.cc delivery_tap.cc mqtt.cc raw_nats.cc
          nkey.cc server_url.cc timeout_now.cc tls_tunnel.cc jetstream/api.cc
          access.cc library_route.cc login_check.cc login_settings.cc server_choice.cc transport.cc
          stan/bytes.cc stan/client.cc certificate_files.cc same_server.cc library_socket.cc
  TESTS connection_test.cc credentials_test.cc raw_nats_test.cc server_url_test.cc
        jetstream/api_test.cc stan/bytes_test.cc stan/client_test.cc same_server_test.cc
        transport_test.cc library_socket_test.cc
  DEPS harness_base harness_drivers_process harness_nats harness_scenario harness_scenario_verdict
       harness_stores reference_base reference_env atrest::nats
       nlohmann_json::nlohmann_json OpenSSL::SSL Threads::Threads
  TEST_DEPS stan_messages_proto OpenSSL::SSL)
