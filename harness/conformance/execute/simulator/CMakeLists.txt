atrest_library(harness_conformance_execute_simulator
  SOURCES event_queue.cc fault_atlas.cc fault_injector.cc forgotten_channels.cc node_damage.cc
          node_process.cc sim_client.cc sim_disk.cc sim_nats.cc sim_network.cc sim_node.cc
          sim_options.cc sim_trace.cc simulation.cc workload.cc
  TESTS forgotten_channels_test.cc golden_continued_test.cc one_node_test.cc sim_parts_test.cc
        simulation_test.cc
  DEPS harness_conformance_execute reference_base reference_env reference_node reference_raft
       reference_raftlog reference_stan reference_store reference_wire
  TEST_DEPS harness_conformance_oracles_cluster nlohmann_json::nlohmann_json)
