atrest_library(harness_stores_stan
  SOURCES consumers.cc contents.cc frames.cc inspect.cc kind_names.cc layout.cc nonce_reuse.cc
          read_salvage.cc read_served.cc record_schema.cc
          record_walk.cc served_messages.cc slice_messages.cc
          slice_tally.cc store.cc store_files.cc
  TESTS consumers_test.cc contents_test.cc served_messages_test.cc slice_tally_test.cc
        store_files_test.cc
  DEPS harness_stores reference_base reference_env
  LABELS codec)
