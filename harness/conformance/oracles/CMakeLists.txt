atrest_library(harness_conformance_oracles
  SOURCES derived_keys.cc disk_follower.cc disk_tree.cc judge.cc judge_format.cc judge_harm.cc
          judge_state.cc judge_survey.cc judge_trace.cc loss_requirement.cc nodes_follower.cc
          oracles.cc publish_tally.cc random_bytes.cc recording_follower.cc reference_follower.cc
          replica_ledger.cc replica_oracle.cc trace.cc jetstream/expected_impacts.cc
          jetstream/follower.cc jetstream/history_follower.cc jetstream/sent_texts.cc
          jetstream/state_findings.cc jetstream/survey.cc stan/channel_ledger.cc
          stan/channel_survey.cc stan/delivered_ciphertext.cc stan/durable_ledger.cc
          stan/harmful_part.cc stan/kept_state.cc stan/kept_state_checks.cc
          stan/missing_messages.cc stan/overlap_order.cc stan/stored_channels.cc
  TESTS disk_follower_test.cc disk_speed_test.cc random_bytes_test.cc replica_oracle_test.cc
        trace_test.cc jetstream/follower_test.cc jetstream/sent_texts_test.cc
        jetstream/state_findings_test.cc stan/channel_ledger_test.cc stan/channel_survey_test.cc
        stan/kept_state_test.cc stan/overlap_order_test.cc
  DEPS harness_base harness_conformance_execute harness_conformance_oracles_cluster
       harness_conformance_oracles_disk harness_conformance_oracles_model harness_drivers_server
       harness_nats harness_scenario harness_scenario_verdict harness_stores harness_stores_stan
       reference_base reference_env
  TEST_DEPS harness_conformance_cases_suite harness_conformance_execute_targets)
