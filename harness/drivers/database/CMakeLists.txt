atrest_library(harness_drivers_database
  SOURCES data_image.cc engine.cc instance.cc
  DEPS harness_drivers_process reference_base reference_database reference_env)

if(ATREST_TESTS)
  atrest_executable(atrest-database
    SOURCES testing/database_main.cc
    DEPS harness_drivers_database reference_base reference_database)
  atrest_unoptimised(atrest-database)
endif()
