atrest_library(harness_runner
  SOURCES calibrate.cc disk.cc execute.cc interruption.cc jetstream_disk.cc jobs.cc kept_judge.cc
          kept_run.cc measured.cc measured_damage.cc measured_judge.cc measured_stores.cc
          measured_transcripts.cc observation_json.cc orphans.cc perform.cc profile.cc
          record_evidence.cc run.cc summary.cc verdict_json.cc workspace.cc
  TESTS calibrate_test.cc cluster_scenarios_test.cc execute_test.cc jetstream_disk_test.cc
        jobs_test.cc kept_run_test.cc kill_ladder_test.cc measured_test.cc
        misbehaving_test.cc other_platform_test.cc own_format_test.cc record_evidence_test.cc
        runner_test.cc workspace_test.cc
  DEPS harness_json harness_verdict harness_scenario harness_suite harness_driver harness_judge
       harness_inspect harness_disktruth harness_stores_formats harness_tamper harness_report
       reference_base reference_env nlohmann_json::nlohmann_json)
