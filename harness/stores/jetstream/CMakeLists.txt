atrest_library(harness_stores_jetstream
  SOURCES advice.cc block.cc block_file.cc consumer_state.cc stream_folders.cc index.cc keyring.cc
          named_hash.cc raft_group.cc s2.cc sealed_file.cc sequence_set.cc side_files.cc
          stream_files.cc streams.cc survey.cc survey_json.cc surveyed.cc writer.cc
  TESTS advice_test.cc block_test.cc copies_test.cc damage_ladder_test.cc golden_streams_test.cc
        s2_test.cc
  DEPS reference_base harness_stores harness_json atrest::highwayhash nlohmann_json::nlohmann_json
       OpenSSL::Crypto
  TEST_DEPS harness_stores_formats
  LABELS codec)
atrest_fuzzer(harness_stores_jetstream_fuzz
  SOURCES store_fuzz.cc
  DEPS harness_stores_jetstream
  LABELS codec)
