atrest_library(harness_conformance_oracles_exhaustive
  SOURCES course_recorder.cc effects.cc gauge.cc leak_watch.cc pair_count.cc store_runs.cc
  TESTS effects_test.cc
  DEPS harness_conformance_cases_exhaustive harness_conformance_cases_rounds
       harness_conformance_execute harness_conformance_oracles harness_conformance_oracles_disk
       harness_conformance_oracles_run harness_drivers_process harness_drivers_server harness_nats
       harness_scenario harness_scenario_verdict harness_stores harness_stores_jetstream
       reference_base reference_env)
