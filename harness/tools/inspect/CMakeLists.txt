atrest_library(harness_tools_inspect
  SOURCES found_messages.cc json_parts.cc json_stream.cc
          jetstream/survey_json.cc raftlog/json.cc raftlog/text.cc stan/json.cc
          stan/text.cc
  TESTS found_messages_test.cc jetstream/copies_test.cc
        jetstream/damage_ladder_test.cc jetstream/golden_streams_test.cc raftlog/inspect_test.cc
        stan/damage_test.cc stan/golden_test.cc stan/inspect_test.cc stan/readers_agree_test.cc
  DEPS harness_base harness_stores harness_stores_jetstream harness_stores_raftlog
       harness_stores_stan reference_base nlohmann_json::nlohmann_json
  TEST_DEPS reference_crypto reference_env reference_raftlog reference_store
            reference_wire
  LABELS codec)
# The script own_stores_test.py needs this test in the build without sanitizers, too.
atrest_library(harness_tools_inspect_readers
  TESTS stan/readers_agree_test.cc
  TEST_DEPS harness_stores_stan reference_store nlohmann_json::nlohmann_json)
atrest_fuzzer(harness_stores_jetstream_fuzz
  SOURCES jetstream/store_fuzz.cc
  DEPS harness_tools_inspect
  LABELS codec)
