atrest_library(harness_conformance_runner
  SOURCES calibrate.cc disk.cc execute.cc kept_run.cc observation_json.cc older_run.cc perform.cc
          profile.cc record_evidence.cc recording_file.cc run.cc summary.cc verdict_json.cc
          failure_recorder.cc failure_text.cc saved_secrets.cc scenario_attempts.cc
          workspace.cc served.cc jetstream/account_paths.cc
          own_format/adaptation.cc own_format/blind_damage.cc own_format/experiment.cc
          own_format/cipher_switch.cc refused_change.cc attempt.cc loss_watch.cc
          own_format/plaintext_copy.cc own_format/alterations.cc own_format/altered_stores.cc
          own_format/compare_ciphertexts.cc own_format/equal_runs.cc own_format/reused_keystream.cc
          own_format/scrambled_scenario.cc own_format/store_image.cc own_format/trial_target.cc
          refusal/encounter.cc refusal/file_sweep.cc refusal/holdings.cc refusal/refusal_check.cc
          refusal/refusal_trial.cc refusal/undo.cc refusal/write_starts.cc evidence_notes.cc
          own_format/selection.cc sharing.cc snapshot_watch.cc own_format/keyless_file.cc
          recognition.cc key_mask.cc join_shards.cc run_results.cc control.cc
          jetstream/disk.cc
  TESTS calibrate_test.cc cluster_scenarios_test.cc execute_test.cc kept_run_test.cc
        kill_ladder_test.cc misbehaving_test.cc other_platform_test.cc own_format_test.cc
        record_evidence_test.cc retry_test.cc runner_test.cc workspace_test.cc
        jetstream/disk_test.cc saved_secrets_test.cc
        own_format/experiment_test.cc own_format/alterations_test.cc own_format/equal_runs_test.cc
        own_format/scrambled_scenario_test.cc refusal/undo_test.cc sharing_test.cc
        key_mask_test.cc loss_watch_test.cc run_results_test.cc
  DEPS harness_base harness_conformance_judge harness_conformance_suite harness_drivers_process
       harness_conformance_engine harness_conformance_judge_disk harness_conformance_policy
       harness_conformance_report harness_conformance_reproduction
       harness_drivers_server harness_drivers_tamper harness_scenario harness_scenario_verdict
       harness_stores harness_stores_jetstream harness_stores_raftlog
       harness_stores_stan reference_base reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_targets)
