cmake_minimum_required(VERSION 3.25)
# The only source of the version. It names the release that this tree will become.
project(atrest VERSION 0.7.0 LANGUAGES NONE)

# A project that includes this one gets atrest_add_conformance_test and atrest::embedded, but none
# of our options or tests. The programs and the library are prebuilt, or are built separately.
if(NOT PROJECT_IS_TOP_LEVEL)
  include(packaging/prebuilt.cmake)
  include(packaging/external_build.cmake)
  _atrest_find_prebuilt(package)
  if(package)
    include(${package})
  else()
    include(packaging/conformance_test.cmake)
    include(packaging/programs.cmake)
  endif()
  _atrest_offer_embedded()
  return()
endif()
enable_language(CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

set(ATREST_SANITIZE "" CACHE STRING "Value for -fsanitize=, empty for none")
option(ATREST_TESTS "Build the tests, which need more packages than the programs" ON)
set(ATREST_TEST_TIMEOUT_S 600 CACHE STRING "Seconds after which CTest ends one test")
option(ATREST_LIBFUZZER "Link fuzz targets with libFuzzer; else with a main that replays seeds" OFF)
option(ATREST_UNITY "Compile the files of a folder in groups: twice as fast, all at once" OFF)
option(ATREST_WERROR "Treat compiler warnings as errors" OFF)
option(ATREST_FAULTS "Build in the faults that can be switched on, reference/base/fault.h" ON)

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # With paths that are relative to the checkout, all checkouts of a machine share their results.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} ${CCACHE})
endif()

include(cmake/flags.cmake)
include(GNUInstallDirs)
include(cmake/packages.cmake)
include(cmake/atrest.cmake)
if(ATREST_TESTS)
  enable_testing()
  include(GoogleTest)
endif()

# Layer order: a folder may link only what stands above it. ci/lint/tidy.py checks the edges.
set(CMAKE_POSITION_INDEPENDENT_CODE ON)  # The reference is also part of a shared library.
list(APPEND CMAKE_CXX_COMPILE_OPTIONS_PIC -fno-semantic-interposition)
add_subdirectory(reference/base)
add_subdirectory(reference/env)
add_subdirectory(reference/database)
add_subdirectory(reference/wire)  # In the union below, it would bring Botan into atrest-load.
atrest_begin_union(reference_storing)
foreach(folder IN ITEMS crypto raft store raftlog)
  add_subdirectory(reference/${folder})
endforeach()
atrest_end_union()
atrest_begin_union(reference_serving)
foreach(folder IN ITEMS sql tls broker stan node transport options monitor server)
  add_subdirectory(reference/${folder})
endforeach()
atrest_end_union()
unset(CMAKE_POSITION_INDEPENDENT_CODE)
add_subdirectory(harness)
add_subdirectory(packaging)
if(ATREST_TESTS)
  add_subdirectory(adapters/cpp)
  atrest_shared_test_programs()
  include(cmake/script_tests.cmake)
endif()
