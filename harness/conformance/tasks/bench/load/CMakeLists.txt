atrest_library(harness_conformance_tasks_bench_load
  SOURCES client_common.cc event_loop.cc latency.cc ledger.cc load_client.cc load_run.cc payload.cc
          throughput.cc jetstream/client.cc
  TESTS load_test.cc jetstream/client_test.cc
  DEPS harness_drivers_client harness_nats reference_base reference_wire)

atrest_executable(atrest-load
  SOURCES load_main.cc start_stop.cc
  DEPS harness_base_options harness_conformance_tasks_bench_load harness_drivers_process
       reference_base
       CLI11::CLI11 nlohmann_json::nlohmann_json)
atrest_unoptimised(atrest-load)
