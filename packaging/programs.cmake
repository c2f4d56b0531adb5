# The programs for atrest_add_conformance_test in a project that includes this source. The first
# call adds their build (external_build.cmake).

add_executable(atrest::atrest IMPORTED GLOBAL)
set_target_properties(atrest::atrest PROPERTIES
  IMPORTED_LOCATION ${atrest_BINARY_DIR}/programs/bin/atrest
  ATREST_ROOT ${atrest_SOURCE_DIR}
  ATREST_PROPERTIES_HEADERS ${atrest_SOURCE_DIR}/harness/properties/include
  ATREST_BINARY_DIR ${atrest_BINARY_DIR})
add_executable(atrest::server IMPORTED GLOBAL)
set_target_properties(atrest::server PROPERTIES
  IMPORTED_LOCATION ${atrest_BINARY_DIR}/programs/bin/atrest-server)

# Adds the programs to the build of the calling project. All programs of the installed package are
# built, because any target file may name one as {executables}/NAME. For example, the cluster
# scenarios connect the nodes of the server under test through atrest-server.
function(_atrest_need_programs)
  if(TARGET atrest_programs)
    return()
  endif()
  get_target_property(binary atrest::atrest ATREST_BINARY_DIR)
  _atrest_build_externally(programs ${binary} "atrest;atrest-server;atrest-load")
endfunction()
