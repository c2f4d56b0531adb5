atrest_library(harness_tools_analysis_stan
  SOURCES assumptions.cc
          cluster_findings.cc diagnosis.cc file_findings.cc node_findings.cc remedies.cc
          server_findings.cc
  TESTS findings_test.cc
  DEPS harness_base harness_stores harness_stores_keys harness_stores_raftlog harness_stores_stan
       harness_stores_archive
       harness_tools_analysis harness_tools_common_dry_run reference_base reference_env
  TEST_DEPS harness_drivers_tamper)
