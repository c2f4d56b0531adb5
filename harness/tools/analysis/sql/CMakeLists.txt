atrest_library(harness_tools_analysis_sql
  SOURCES analyze.cc channel_findings.cc channel_tally.cc judge_copy.cc table_findings.cc
  DEPS harness_base harness_stores harness_stores_sql harness_stores_stan harness_tools_analysis
       harness_tools_analysis_stan harness_tools_common_dry_run reference_base reference_env)
