atrest_library(harness_tools_rehearse
  SOURCES bulk_client.cc message_list.cc plan_findings.cc jetstream/consumer_read.cc
          jetstream/findings.cc stan/findings.cc stan/session.cc
          last_words.cc node_group.cc rehearsal.cc rehearsal_report.cc
          server_options.cc store_contents.cc store_copies.cc stream_difference.cc
          login.cc jetstream/cluster.cc jetstream/outdated.cc jetstream/substitute_operator.cc
          jetstream/config.cc jetstream/contents.cc jetstream/plan.cc jetstream/reader.cc
          jetstream/use.cc stan/cluster.cc stan/config.cc stan/contents.cc stan/durables.cc
          sql/database_copy.cc stan/plan.cc stan/reader.cc copy_audit.cc use_outcome.cc
          jetstream/deliveries.cc jetstream/probe_subjects.cc jetstream/probes.cc
          jetstream/sources.cc stan/probes.cc
  TESTS message_list_test.cc planned_settings_test.cc rehearsal_test.cc
  DEPS harness_base harness_drivers_client harness_drivers_jetstream harness_drivers_process
       harness_drivers_database harness_nats harness_stores_sql reference_database
       harness_drivers_server harness_drivers_stan harness_stores
       harness_stores_formats harness_stores_jetstream harness_stores_stan
       harness_tools_analysis harness_tools_analysis_jetstream
       harness_tools_analysis_jetstream_config harness_tools_analysis_stan_access
       harness_tools_analysis_stan harness_stores_keys harness_tools_copies_jetstream
       harness_tools_audit harness_tools_common_dry_run
       reference_base reference_env reference_options
       nlohmann_json::nlohmann_json)
