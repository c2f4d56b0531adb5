atrest_commands(harness_cli_tools
  SOURCES audit_command.cc metrics_file.cc
          backup_command.cc export_command.cc inspect_command.cc move_command.cc
          rehearse_command.cc rescue_command.cc reseal_command.cc restore_command.cc
          login_options.cc private_output.cc run_task.cc selection_options.cc source_options.cc
          target_encryption.cc
  DEPS harness_base harness_cli harness_drivers_client harness_stores_archive harness_stores_keys
       harness_tools_analysis_jetstream_config
       harness_tools_analysis harness_tools_audit harness_tools_common harness_tools_move
       harness_tools_rescue harness_tools_restore
       harness_tools_source harness_tools_tasks reference_base reference_crypto reference_env)
