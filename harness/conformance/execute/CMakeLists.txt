atrest_library(harness_conformance_execute
  SOURCES calibrate.cc condensed_file.cc disk.cc evidence_notes.cc key_mask.cc observation_json.cc
          perform.cc recording_file.cc shell_text.cc snapshot_watch.cc transcript.cc workspace.cc
          jetstream/account_paths.cc jetstream/disk.cc
  TESTS calibrate_test.cc condensed_file_test.cc key_mask_test.cc workspace_test.cc
        jetstream/disk_test.cc
  DEPS harness_base harness_conformance_cases_suite harness_drivers_process harness_drivers_server
       harness_drivers_tamper harness_scenario harness_scenario_verdict harness_stores
       harness_stores_jetstream harness_stores_raftlog harness_stores_stan reference_base
       reference_env nlohmann_json::nlohmann_json
  TEST_DEPS harness_conformance_execute_targets)
