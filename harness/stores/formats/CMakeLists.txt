atrest_library(harness_stores_formats
  SOURCES store_formats.cc
  DEPS harness_stores harness_stores_jetstream)
