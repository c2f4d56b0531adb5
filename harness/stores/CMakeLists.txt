atrest_library(harness_stores
  SOURCES address.cc base64.cc caching_tree.cc checksum.cc field_walk.cc fields.cc inflater.cc
          mapped_source.cc memory_tree.cc posix_tree.cc running_sha256.cc sealing.cc source.cc
          store.cc volume_files.cc workers.cc zstd_decoder.cc
          live/open_by_server.cc live/pinned_file.cc live/store_paths.cc live/view.cc
          live/view_reading.cc
  TESTS base64_test.cc caching_tree_test.cc fields_test.cc mapped_source_test.cc workers_test.cc
  DEPS reference_base reference_database reference_env OpenSSL::Crypto PkgConfig::ISAL
       PkgConfig::ZSTD ZLIB::ZLIB
  LABELS codec)
