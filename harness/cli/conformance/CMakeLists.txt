atrest_commands(harness_cli_conformance
  SOURCES campaign_progress.cc fuzz_arguments.cc fuzz_rounds.cc
          bench_command.cc capture_command.cc compare_command.cc crash_command.cc fuzz_command.cc
          judge_command.cc list_command.cc minimise_command.cc
          record_command.cc replay_command.cc replay_defect.cc run_workloads.cc
          scenario_file.cc simulate_command.cc smoke_command.cc smoke_jetstream.cc
          answer_printer.cc replay_answer.cc row_properties.cc smoke_rows.cc
          run_command.cc run_format.cc run_histories.cc run_lists.cc run_reporters.cc run_saving.cc
          run_scorecard.cc saved_reports.cc baseline_option.cc target_launcher.cc
          target_runs.cc
  DEPS harness_base harness_base_options harness_cli harness_conformance_answer
       harness_conformance_bench harness_conformance_crash harness_conformance_engine
       harness_conformance_enumeration
       harness_conformance_fuzz_campaign harness_conformance_fuzz_compare
       harness_conformance_fuzz_shrink harness_conformance_judge harness_conformance_judge_cluster
       harness_conformance_policy harness_conformance_report
       harness_conformance_runner
       harness_conformance_runner_capture harness_conformance_sim harness_conformance_suite
       harness_conformance_targets harness_drivers_process harness_drivers_server
       harness_drivers_stan
       harness_drivers_stdio harness_scenario harness_scenario_verdict harness_stores_keys
       harness_conformance_reproduction reference_base reference_env nlohmann_json::nlohmann_json)

if(ATREST_TESTS)
  # Real servers judge the store tools. This program is not installed.
  atrest_executable(atrest-crosscheck
    SOURCES testing/crosscheck_main.cc
    DEPS harness_base harness_conformance_testing_crosscheck harness_drivers_process
         harness_drivers_server reference_base reference_env CLI11::CLI11)
  atrest_unoptimised(atrest-crosscheck)
  # Mutation testing and the recordings of NATS Streaming. This program is not installed either.
  atrest_executable(atrest-selftest
    SOURCES testing/measured_command.cc testing/prove_command.cc testing/selftest_commands.cc
    DEPS harness_cli_conformance harness_cli_program harness_conformance_prove
         harness_conformance_runner_measured)
  atrest_unoptimised(atrest-selftest)
endif()
