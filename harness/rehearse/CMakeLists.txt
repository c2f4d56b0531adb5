atrest_library(harness_rehearse
  SOURCES config_text.cc jetstream_cluster.cc jetstream_config.cc jetstream_contents.cc
          jetstream_plan.cc jetstream_reader.cc jetstream_use.cc last_words.cc node_group.cc
          rehearsal.cc rehearsal_report.cc stan_cluster.cc stan_config.cc stan_contents.cc
          stan_durables.cc stan_plan.cc stan_reader.cc store_contents.cc store_copies.cc
          stream_difference.cc
  DEPS harness_diagnosis harness_driver harness_forecast harness_inspect harness_json
       harness_scenario harness_stores harness_stores_jetstream harness_stores_stan reference_base
       reference_env reference_options nlohmann_json::nlohmann_json)
