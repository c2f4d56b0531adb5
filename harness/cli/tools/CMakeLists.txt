atrest_commands(harness_cli_tools
  SOURCES analysis_options.cc export_buckets.cc inspect_jetstream.cc
          export_command.cc inspect_command.cc move_command.cc new_store.cc private_output.cc
          rehearse_command.cc rescue_command.cc reseal_command.cc server_words.cc store_access.cc
          selection_options.cc source_options.cc stan/analysis.cc stan/node_directories.cc
          backup_command.cc login_options.cc recovered_source.cc restore_command.cc
          sql/copy.cc sql/input.cc sql/inspection.cc
  DEPS harness_base harness_cli harness_stores harness_stores_formats harness_stores_keys
       harness_stores_sql harness_tools_analysis_sql reference_database
       harness_stores_archive harness_stores_jetstream harness_tools_analysis_stan
       harness_stores_raftlog harness_stores_stan harness_tools_common harness_tools_common_dry_run
       harness_tools_export harness_tools_inspect harness_tools_inspect_diagnosis
       harness_tools_move harness_tools_rehearse harness_tools_rescue harness_tools_reseal
       harness_tools_analysis harness_tools_analysis_jetstream
       harness_drivers_client harness_tools_backup harness_tools_restore
       reference_base reference_crypto reference_env)
