atrest_library(reference_database
  SOURCES client_library.cc connection.cc data_source.cc mysql.cc postgres.cc
  DEPS reference_base ${CMAKE_DL_LIBS}
  TESTS data_source_test.cc)
set(library reference_database)
if(ATREST_UNION)
  set(library ${ATREST_UNION})
endif()
target_include_directories(${library} SYSTEM PRIVATE
  ${ATREST_LIBPQ_INCLUDE} ${ATREST_LIBMARIADB_INCLUDE})
