# The programs for atrest_add_conformance_test where this source is a part of another project: built
# by the first call, as an external project in that project's build directory, so that compiler
# options, targets, packages and tests of the two never meet.
include(ExternalProject)

set(ATREST_CMAKE_ARGS "" CACHE STRING "More arguments for the configuration of atrest's programs")

add_executable(atrest::atrest IMPORTED GLOBAL)
set_target_properties(atrest::atrest PROPERTIES
  IMPORTED_LOCATION ${atrest_BINARY_DIR}/programs/bin/atrest
  ATREST_ROOT ${atrest_SOURCE_DIR}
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
  get_target_property(source atrest::atrest ATREST_ROOT)
  get_target_property(binary atrest::atrest ATREST_BINARY_DIR)
  set(arguments -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_FLAGS_RELEASE=-O2
    -DATREST_TESTS=OFF -DATREST_FAULTS=OFF -DATREST_UNITY=ON)
  if(CMAKE_CXX_COMPILER AND NOT CMAKE_CROSSCOMPILING)
    list(APPEND arguments -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER})
  endif()
  _atrest_compilers(compilers)
  ExternalProject_Add(atrest_programs
    SOURCE_DIR ${source}
    PREFIX ${binary}/external
    BINARY_DIR ${binary}/programs
    CMAKE_ARGS ${arguments} ${ATREST_CMAKE_ARGS}
    BUILD_COMMAND ${CMAKE_COMMAND} -E env --unset=MAKEFLAGS
      ${CMAKE_COMMAND} --build <BINARY_DIR> --parallel ${compilers}
      --target atrest atrest-server atrest-load
    BUILD_ALWAYS ON  # the source may have been updated
    INSTALL_COMMAND ""
    USES_TERMINAL_CONFIGURE ON
    USES_TERMINAL_BUILD ON)
endfunction()

# How many compilers may run at once: one a core, as long as memory lasts.
function(_atrest_compilers result)
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  cmake_host_system_information(RESULT free_mb QUERY AVAILABLE_PHYSICAL_MEMORY)
  math(EXPR compilers "${free_mb} / 1500")
  if(compilers GREATER cores)
    set(compilers ${cores})
  elseif(compilers LESS 1)
    set(compilers 1)
  endif()
  set(${result} ${compilers} PARENT_SCOPE)
endfunction()
