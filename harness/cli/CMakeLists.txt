atrest_executable(atrest
  SOURCES bench_command.cc capture_command.cc compare_command.cc export_command.cc fuzz_command.cc
          help_page.cc help_texts.cc inspect_command.cc judge_command.cc key_options.cc
          list_command.cc main.cc measured_command.cc minimise_command.cc move_command.cc
          new_store.cc number_values.cc parser.cc prove_command.cc record_command.cc registers.cc
          rehearse_command.cc replay_command.cc rescue_command.cc reseal_command.cc root.cc
          run_command.cc run_lists.cc run_reporters.cc scenario_file.cc scratch_folder.cc
          server_words.cc simulate_command.cc smoke_command.cc
  DEPS harness_campaign harness_capture harness_compare harness_diagnosis harness_driver
       harness_export harness_forecast harness_generate harness_inspect harness_json harness_move
       harness_options harness_prove harness_rehearse harness_report harness_rescue harness_reseal
       harness_rescue_jetstream harness_rescue_stan harness_runner harness_scenario harness_shrink
       harness_cluster harness_verdict harness_sim CLI11::CLI11 nlohmann_json::nlohmann_json
       harness_bench)

# From the program to the data that is installed with it, see packaging/CMakeLists.txt.
file(RELATIVE_PATH data ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_DATADIR}/atrest)
set_source_files_properties(root.cc PROPERTIES COMPILE_DEFINITIONS ATREST_INSTALLED_DATA="${data}")
