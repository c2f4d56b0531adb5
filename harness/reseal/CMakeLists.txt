atrest_library(harness_reseal
  SOURCES envelopes.cc jetstream_reseal.cc raft_log_reseal.cc reseal.cc reseal_report.cc
          slice_reseal.cc stan_reseal.cc
  DEPS harness_diagnosis harness_inspect harness_json harness_rescue harness_rescue_jetstream
       harness_rescue_stan harness_stores harness_stores_jetstream harness_stores_raftlog
       harness_stores_stan reference_base reference_env reference_raftlog
       nlohmann_json::nlohmann_json)
