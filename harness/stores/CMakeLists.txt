atrest_library(harness_stores
  SOURCES base64.cc checksum.cc field_walk.cc fields.cc memory_tree.cc posix_tree.cc sealing.cc
          source.cc workers.cc
  TESTS fields_test.cc workers_test.cc
  DEPS reference_base OpenSSL::Crypto PkgConfig::ISAL
  LABELS codec)
add_subdirectory(formats)
add_subdirectory(jetstream)
add_subdirectory(raftlog)
add_subdirectory(stan)
