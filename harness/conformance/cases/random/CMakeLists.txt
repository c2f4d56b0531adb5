atrest_library(harness_conformance_cases_random
  SOURCES coverage.cc focus_clients.cc focus_everything.cc focus_experiments.cc focus_faults.cc
          focus_keys.cc focus_options.cc focus_overlap.cc focus_pairs.cc focus_payloads.cc
          focus_plain.cc focus_state.cc focus_tamper.cc nasty.cc nasty_request.cc nasty_tamper.cc
          node_faults.cc pair_settings.cc phrases.cc properties.cc properties_table.cc story.cc
          jetstream/consumer_actions.cc jetstream/draft.cc jetstream/feature_coverage.cc
          jetstream/action_choice.cc jetstream/features.cc jetstream/focus.cc jetstream/history.cc
          jetstream/known_defects.cc jetstream/lookup_actions.cc jetstream/message_actions.cc
          jetstream/mqtt_actions.cc jetstream/record_damage.cc jetstream/refusal_actions.cc
          jetstream/server_actions.cc jetstream/stream_actions.cc jetstream/stream_state.cc
          jetstream/shared_history.cc jetstream/threshold_actions.cc jetstream/timers.cc
  TESTS coverage_test.cc focus_overlap_test.cc generate_scenarios_test.cc jetstream/history_test.cc
        jetstream/known_defects_test.cc jetstream/thresholds_test.cc jetstream/vocabulary_test.cc
  DEPS harness_base harness_nats harness_scenario harness_scenario_verdict reference_base
  TEST_DEPS harness_conformance_cases_suite harness_drivers_client harness_drivers_jetstream
            reference_env nlohmann_json::nlohmann_json)
