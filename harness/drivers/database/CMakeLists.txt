atrest_library(harness_drivers_database
  SOURCES data_image.cc engine.cc instance.cc row_files.cc store_rows.cc target_store.cc
  DEPS harness_drivers_process harness_scenario harness_stores harness_stores_stan reference_base
       reference_database reference_env)

if(ATREST_TESTS)
  atrest_executable(atrest-database
    SOURCES testing/database_main.cc
    DEPS harness_drivers_database reference_base reference_database)
  atrest_unoptimised(atrest-database)
endif()
