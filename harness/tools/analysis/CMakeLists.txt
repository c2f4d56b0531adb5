atrest_library(harness_tools_analysis
  SOURCES brevity.cc commands.cc conclusion.cc finding.cc finding_kinds.cc judgement.cc
          next_step.cc releases.cc report.cc source_findings.cc tables.cc
  TESTS analysis_test.cc
  DEPS harness_base harness_stores harness_stores_archive harness_stores_jetstream
       harness_stores_keys reference_base nlohmann_json::nlohmann_json)
