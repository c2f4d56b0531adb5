atrest_library(harness_conformance_tasks_bench
  SOURCES bench_html.cc bench_report.cc figures.cc measurement.cc rounds.cc sql/tables.cc
  TESTS figures_test.cc
  DEPS harness_base harness_conformance_tasks_bench_load harness_drivers_client
       harness_drivers_database harness_drivers_jetstream harness_drivers_process
       harness_drivers_server harness_stores reference_base nlohmann_json::nlohmann_json)
