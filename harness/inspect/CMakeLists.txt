atrest_library(harness_inspect
  SOURCES found_messages.cc inspect.cc inspect_json.cc inspect_text.cc json_parts.cc kind_names.cc
          layout.cc mapped_source.cc node_durables.cc nonce_reuse.cc raft_inspect.cc raft_json.cc
          raft_text.cc slice_tally.cc surveys.cc table.cc text_parts.cc
  TESTS found_messages_test.cc inspect_damage_test.cc inspect_golden_test.cc inspect_test.cc
        mapped_source_test.cc raft_inspect_test.cc readers_agree_test.cc slice_tally_test.cc
  DEPS harness_json reference_base reference_env harness_stores_formats harness_stores_raftlog
       harness_stores_stan nlohmann_json::nlohmann_json
  TEST_DEPS reference_crypto reference_wire reference_store reference_raftlog
  TESTS_APART  # the test own_stores needs them without sanitizers, too
  LABELS codec)
