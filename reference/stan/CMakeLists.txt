atrest_library(reference_stan
  SOURCES
    applying.cc
    channels.cc
    clients.cc
    cluster_snapshot.cc
    clustered_server.cc
    connections.cc
    context.cc
    delivery.cc
    leaving.cc
    log_text.cc
    membership_requests.cc
    message_fetch.cc
    message_serving.cc
    names.cc
    nuid.cc
    partition.cc
    proposals.cc
    publish_queue.cc
    publisher.cc
    recovery.cc
    redelivery.cc
    replicated_store.cc
    requests.cc
    sent_and_acked.cc
    server_parts.cc
    start_position.cc
    streaming_server.cc
    subscribing.cc
    subscribing_in_cluster.cc
    subscription.cc
    timers.cc
    view_of.cc
  DEPS reference_base reference_wire reference_store reference_raft reference_raftlog
  TESTS
    channels_test.cc
    cluster_golden_test.cc
    cluster_random_test.cc
    cluster_snapshot_test.cc
    clustered_server_test.cc
    connections_test.cc
    delivery_test.cc
    durable_test.cc
    golden_test.cc
    membership_requests_test.cc
    parts_test.cc
    proposals_test.cc
    publish_queue_test.cc
    publisher_test.cc
    queue_group_test.cc
    redelivery_test.cc
    replicated_store_test.cc
    start_test.cc
    subscribing_test.cc
    view_of_test.cc
  TEST_DEPS reference_env reference_crypto nlohmann_json::nlohmann_json)

atrest_fuzzer(reference_stan_fuzz
  SOURCES streaming_server_fuzz.cc
  DEPS reference_stan reference_env
  LABELS codec)
