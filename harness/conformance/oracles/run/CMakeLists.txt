atrest_library(harness_conformance_oracles_run
  SOURCES execute.cc loss_watch.cc profile.cc recognition.cc record_evidence.cc refused_change.cc
          saved_secrets.cc served.cc opaque/adaptation.cc opaque/alterations.cc
          opaque/altered_stores.cc opaque/blind_damage.cc opaque/cipher_switch.cc
          opaque/compare_ciphertexts.cc opaque/equal_runs.cc opaque/experiment.cc
          opaque/keyless_file.cc opaque/plaintext_copy.cc opaque/reused_keystream.cc
          opaque/scrambled_scenario.cc opaque/selection.cc opaque/store_image.cc
          opaque/trial_target.cc refusal/encounter.cc refusal/file_sweep.cc refusal/holdings.cc
          refusal/refusal_check.cc refusal/refusal_trial.cc refusal/undo.cc refusal/write_starts.cc
          effect_watch.cc stored_blocks.cc
  TESTS execute_test.cc loss_watch_test.cc record_evidence_test.cc saved_secrets_test.cc
        opaque/alterations_test.cc opaque/equal_runs_test.cc opaque/experiment_test.cc
        opaque/scrambled_scenario_test.cc refusal/undo_test.cc effect_watch_test.cc
  DEPS harness_base harness_conformance_cases_suite harness_conformance_execute
       harness_conformance_oracles harness_conformance_oracles_disk
       harness_conformance_oracles_model harness_drivers_process harness_drivers_server
       harness_scenario harness_scenario_verdict harness_stores harness_stores_jetstream
       harness_stores_stan reference_base reference_env
  TEST_DEPS harness_conformance_decide_policy harness_conformance_execute_targets
            harness_conformance_tasks_run)
