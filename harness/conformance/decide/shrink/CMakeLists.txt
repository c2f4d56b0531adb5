atrest_library(harness_conformance_decide_shrink
  SOURCES canonical.cc drop.cc fingerprint.cc ingredients.cc lower.cc minimise.cc node_faults.cc
          overlaps.cc put_in_order.cc repair.cc reproduce.cc search.cc setting_changes.cc
          shared_names.cc jetstream/history_drops.cc jetstream/simpler_options.cc
          jetstream/streams.cc
  TESTS ingredients_test.cc minimise_test.cc noise_test.cc overlaps_test.cc planted_test.cc
        repair_test.cc reproduce_test.cc jetstream/history_shrink_test.cc
  DEPS harness_base harness_conformance_cases_suite harness_conformance_decide_attempt
       harness_conformance_execute harness_conformance_oracles harness_conformance_oracles_model
       harness_conformance_oracles_run harness_drivers_server harness_scenario
       harness_scenario_verdict reference_base reference_env
  TEST_DEPS harness_conformance_cases_random harness_conformance_decide_policy
            harness_conformance_execute_targets nlohmann_json::nlohmann_json)
