atrest_library(harness_tools_reseal
  SOURCES envelopes.cc reseal.cc reseal_report.cc jetstream/refusal.cc jetstream/reseal.cc
          raftlog/reseal.cc
          raftlog/snapshot.cc stan/cleaning.cc
          stan/reseal.cc stan/slice_reseal.cc
  TESTS jetstream/reseal_test.cc stan/reseal_test.cc
  DEPS harness_base harness_stores harness_stores_jetstream harness_stores_raftlog
       harness_stores_stan harness_tools_common reference_base reference_env reference_raftlog
       harness_tools_analysis harness_tools_copies_jetstream nlohmann_json::nlohmann_json)
