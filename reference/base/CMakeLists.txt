atrest_library(reference_base
  SOURCES appender.cc bytes.cc check.cc crc32.cc fault.cc go_duration.cc go_quote.cc host_port.cc
          json.cc nearest.cc percent_coding.cc saved_text.cc status.cc utf8.cc
  DEPS Boost::url PkgConfig::DEFLATE
  TESTS appender_test.cc base_test.cc go_quote_test.cc host_port_test.cc json_test.cc
        nearest_test.cc percent_coding_test.cc saved_text_test.cc sequence_map_test.cc utf8_test.cc
  TEST_DEPS nlohmann_json::nlohmann_json)
