atrest_library(harness_nats
  SOURCES filter_index.cc headers.cc json_members.cc release.cc settings.cc subjects.cc
  TESTS filter_index_test.cc headers_test.cc
        json_members_test.cc release_test.cc settings_test.cc subjects_test.cc
  DEPS harness_base reference_base nlohmann_json::nlohmann_json Boost::headers
  LABELS codec)
