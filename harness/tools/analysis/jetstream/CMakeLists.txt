atrest_library(harness_tools_analysis_jetstream
  SOURCES analyze.cc assumptions.cc
          block_findings.cc consumer_findings.cc key_use.cc known_releases.cc
          metafile_findings.cc plaintext_findings.cc quorum_findings.cc
          recovery_findings.cc release_findings.cc
          store_findings.cc stored_settings.cc stream_case.cc stream_outcome.cc
          cluster_findings.cc replica_comparison.cc replica_findings.cc
          account_findings.cc node_servers.cc
          origin_comparison.cc repeated_copies.cc unconverted_blocks.cc
          block_gaps.cc conservation.cc stream_contents.cc removal_evidence.cc
  TESTS analyze_test.cc cluster_findings_test.cc recorded_servers_test.cc unconverted_blocks_test.cc
  DEPS harness_base harness_nats harness_stores harness_stores_jetstream harness_tools_analysis
       harness_tools_analysis_jetstream_config reference_base nlohmann_json::nlohmann_json)
