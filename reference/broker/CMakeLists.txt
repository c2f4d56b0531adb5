atrest_library(reference_broker
  SOURCES
    broker.cc
    broker_commands.cc
    broker_route.cc
    connect_options.cc
    external_nats.cc
    listener.cc
    local_queue.cc
    login.cc
    nats_url.cc
    own_clients.cc
    password.cc
    route_mesh.cc
    route_parser.cc
    subject_index.cc
    tcp_host.cc
    tls_layer.cc
  TESTS
    broker_limits_test.cc
    broker_local_test.cc
    broker_test.cc
    connect_options_test.cc
    external_nats_test.cc
    nats_url_test.cc
    own_clients_test.cc
    route_mesh_test.cc
    subject_index_test.cc
    tcp_host_test.cc
  DEPS reference_base reference_crypto reference_tls reference_wire
       Boost::headers Threads::Threads crypt)

atrest_fuzzer(reference_broker_fuzz
  SOURCES broker_fuzz.cc
  DEPS reference_broker
  LABELS codec)

atrest_fuzzer(reference_broker_json_fuzz
  SOURCES connect_options_fuzz.cc
  DEPS reference_broker
  LABELS codec)
