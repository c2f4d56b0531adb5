atrest_commands(harness_cli_conformance
  SOURCES campaign_progress.cc campaign_steps.cc fuzz_arguments.cc fuzz_rounds.cc
          bench_command.cc capture_command.cc compare_command.cc crash_command.cc fuzz_command.cc
          judge_command.cc list_command.cc minimise_command.cc
          record_command.cc replay_command.cc replay_defect.cc run_workloads.cc
          scenario_file.cc simulate_command.cc smoke_command.cc smoke_jetstream.cc
          answer_printer.cc replay_answer.cc category_properties.cc smoke_categories.cc
          run_command.cc run_format.cc run_histories.cc run_lists.cc run_reporters.cc run_saving.cc
          run_scorecard.cc saved_reports.cc baseline_option.cc target.cc
          target_runs.cc regression_folder.cc
  DEPS harness_base harness_base_options harness_cli harness_conformance_cases_crash
       harness_conformance_cases_random harness_conformance_cases_rounds
       harness_conformance_cases_suite harness_conformance_decide_generated
       harness_conformance_decide_policy harness_conformance_decide_shrink
       harness_conformance_execute harness_conformance_execute_simulator
       harness_conformance_execute_targets harness_conformance_oracles
       harness_conformance_oracles_cluster harness_conformance_oracles_crash
       harness_conformance_oracles_run harness_conformance_report
       harness_conformance_report_reproduction harness_conformance_tasks_bench
       harness_conformance_tasks_capture harness_conformance_tasks_compare
       harness_conformance_tasks_crash harness_conformance_tasks_exhaustive
       harness_conformance_tasks_fuzz harness_conformance_tasks_replay harness_conformance_tasks_run
       harness_drivers_client harness_drivers_process harness_drivers_server harness_drivers_stan
       harness_drivers_stdio harness_scenario harness_scenario_verdict harness_stores_keys
       reference_base reference_env nlohmann_json::nlohmann_json)

if(ATREST_TESTS)
  # Real servers judge the store tools. This program is not installed.
  atrest_executable(atrest-crosscheck
    SOURCES testing/crosscheck_main.cc
    DEPS harness_base harness_conformance_testing_crosscheck harness_drivers_process
         harness_drivers_server reference_base reference_env CLI11::CLI11)
  atrest_unoptimised(atrest-crosscheck)
  # Mutation testing and the recordings of NATS Streaming. This program is not installed either.
  atrest_executable(atrest-selftest
    SOURCES testing/measured_command.cc testing/prove_command.cc testing/selftest_main.cc
    DEPS harness_cli_conformance harness_cli_program harness_conformance_testing_prove
         harness_conformance_testing_measured)
  atrest_unoptimised(atrest-selftest)
endif()
