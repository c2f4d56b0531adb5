atrest_library(harness_tools_source
  SOURCES analysis.cc configuration.cc known_keys.cc node_configs.cc request.cc source.cc
          store_access.cc store_in_use.cc sql/input.cc stan/analysis.cc stan/node_directories.cc
          stan/quorum.cc
  TESTS node_configs_test.cc source_test.cc
  DEPS harness_base harness_stores harness_stores_archive harness_stores_formats
       harness_stores_jetstream harness_stores_keys harness_stores_raftlog harness_stores_sql
       harness_stores_stan harness_tools_analysis harness_tools_analysis_jetstream
       harness_tools_analysis_jetstream_config harness_tools_analysis_stan_access
       harness_tools_analysis_sql harness_tools_analysis_stan harness_tools_common
       harness_tools_common_dry_run harness_tools_inspect_diagnosis
       reference_base reference_database reference_env)
