atrest_library(harness_conformance_judge
  SOURCES disk_follower.cc disk_tree.cc judge.cc nodes_follower.cc oracles.cc publish_tally.cc
          reference_follower.cc recording_follower.cc trace.cc jetstream/follower.cc
          jetstream/history_follower.cc jetstream/sent_texts.cc replica_ledger.cc replica_oracle.cc
          derived_keys.cc jetstream/survey.cc
          jetstream/expected_impacts.cc judge_survey.cc judge_state.cc jetstream/state_findings.cc
          stan/channel_ledger.cc stan/channel_survey.cc stan/stored_channels.cc
          stan/overlap_order.cc stan/durable_ledger.cc stan/harmful_part.cc stan/kept_state.cc
          stan/kept_state_checks.cc stan/missing_messages.cc judge_harm.cc judge_format.cc
          judge_trace.cc stan/delivered_ciphertext.cc
          condensed_file.cc loss_requirement.cc random_bytes.cc
  TESTS jetstream/state_findings_test.cc stan/overlap_order_test.cc stan/kept_state_test.cc
        disk_follower_test.cc disk_speed_test.cc trace_test.cc jetstream/follower_test.cc
        jetstream/sent_texts_test.cc replica_oracle_test.cc stan/channel_ledger_test.cc
        stan/channel_survey_test.cc condensed_file_test.cc random_bytes_test.cc
  DEPS harness_base harness_conformance_judge_cluster harness_conformance_judge_disk
       harness_conformance_judge_model harness_drivers_server harness_scenario
       harness_scenario_verdict harness_stores harness_stores_stan reference_base reference_env
       harness_drivers_process harness_nats
  TEST_DEPS harness_conformance_suite harness_conformance_targets)
