# Builds parts of atrest for a project that includes this source. They are external projects in that
# project's build directory, so the two never share compiler options, targets, packages or tests.
include(ExternalProject)

set(ATREST_CMAKE_ARGS "" CACHE STRING "More arguments for the configuration of atrest's own build")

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

# Adds the target atrest_NAME, which builds TARGETS in BINARY/NAME. Any further arguments are passed
# to ExternalProject_Add.
function(_atrest_build_externally name binary targets)
  cmake_path(GET CMAKE_CURRENT_FUNCTION_LIST_DIR PARENT_PATH source)
  set(arguments -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_FLAGS_RELEASE=-O2
    -DATREST_TESTS=OFF -DATREST_FAULTS=OFF -DATREST_UNITY=ON)
  if(CMAKE_CXX_COMPILER AND NOT CMAKE_CROSSCOMPILING)
    list(APPEND arguments -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER})
  endif()
  _atrest_compilers(compilers)
  ExternalProject_Add(atrest_${name}
    SOURCE_DIR ${source}
    PREFIX ${binary}/external
    BINARY_DIR ${binary}/${name}
    CMAKE_ARGS ${arguments} ${ATREST_CMAKE_ARGS}
    BUILD_COMMAND ${CMAKE_COMMAND} -E env --unset=MAKEFLAGS
      ${CMAKE_COMMAND} --build <BINARY_DIR> --parallel ${compilers}
      --target ${targets}
    BUILD_ALWAYS ON  # the source may have been updated
    INSTALL_COMMAND ""
    USES_TERMINAL_CONFIGURE ON
    USES_TERMINAL_BUILD ON
    ${ARGN})
endfunction()

# Defines atrest::embedded, unless a prebuilt atrest has it. It is built only if something links it.
function(_atrest_offer_embedded)
  if(TARGET atrest::embedded)
    return()
  endif()
  set(library ${atrest_BINARY_DIR}/library/lib/libatrest_embedded.so)
  _atrest_build_externally(library ${atrest_BINARY_DIR} atrest_embedded
    EXCLUDE_FROM_ALL ON BUILD_BYPRODUCTS ${library})
  add_library(atrest::embedded SHARED IMPORTED GLOBAL)
  set_target_properties(atrest::embedded PROPERTIES
    IMPORTED_LOCATION ${library}
    INTERFACE_INCLUDE_DIRECTORIES ${atrest_SOURCE_DIR}/harness/embedded/include
    INTERFACE_COMPILE_FEATURES cxx_std_17)
  add_dependencies(atrest::embedded atrest_library)
endfunction()
