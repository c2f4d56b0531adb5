atrest_library(harness_stores_archive
  SOURCES compressed_file.cc expansion.cc mounts.cc packing.cc piece_spool.cc store_search.cc
          tar.cc volume.cc
  TESTS expansion_test.cc
  DEPS harness_stores reference_base reference_env atrest::archive
  LABELS codec)
atrest_fuzzer(harness_stores_tar_fuzz
  SOURCES tar_fuzz.cc
  DEPS harness_stores_archive
  LABELS codec)
