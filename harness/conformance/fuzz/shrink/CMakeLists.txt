atrest_library(harness_conformance_fuzz_shrink
  SOURCES canonical.cc drop.cc fingerprint.cc ingredients.cc lower.cc minimise.cc put_in_order.cc
          repair.cc reproduce.cc search.cc setting_changes.cc shared_names.cc node_faults.cc
          jetstream/history_drops.cc jetstream/simpler_options.cc jetstream/streams.cc overlaps.cc
  TESTS ingredients_test.cc minimise_test.cc planted_test.cc repair_test.cc reproduce_test.cc
        jetstream/history_shrink_test.cc noise_test.cc overlaps_test.cc
  DEPS harness_conformance_judge
       harness_conformance_judge_model harness_conformance_runner harness_conformance_suite
       harness_drivers_server harness_scenario harness_scenario_verdict reference_base
       reference_env
  TEST_DEPS harness_conformance_fuzz_generate harness_conformance_policy harness_conformance_targets
            nlohmann_json::nlohmann_json)
