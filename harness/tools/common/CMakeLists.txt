atrest_library(harness_tools_common
  SOURCES folder.cc message_selection.cc older_account.cc opener.cc out_folder.cc
          record_account.cc removal.cc stan/slice_writer.cc
  TESTS folder_test.cc message_selection_test.cc out_folder_test.cc
  DEPS harness_nats harness_stores harness_stores_formats harness_stores_jetstream
       harness_stores_keys harness_stores_stan reference_base reference_env harness_base
       nlohmann_json::nlohmann_json)
