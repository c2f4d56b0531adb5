atrest_library(reference_database
  SOURCES client_library.cc connection.cc data_source.cc mysql.cc postgres.cc
  DEPS reference_base ${CMAKE_DL_LIBS}
  TESTS data_source_test.cc)
target_include_directories(reference_database SYSTEM PRIVATE
  ${ATREST_LIBPQ_INCLUDE} ${ATREST_LIBMARIADB_INCLUDE})
