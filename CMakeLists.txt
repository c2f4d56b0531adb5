cmake_minimum_required(VERSION 3.25)
# The only source of the version. It names the release that this tree will become.
project(atrest VERSION 0.5.0 LANGUAGES NONE)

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
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()

# CHECK and the standard library's own assertions stay on in every preset.
add_compile_definitions(_GLIBCXX_ASSERTIONS)
if(ATREST_FAULTS)
  add_compile_definitions(ATREST_FAULTS)
endif()
if(ATREST_TESTS)
  add_compile_options(-Wall -Wextra -Wconversion)
endif()
# A user's compiler may warn of more than ours, so only developers and CI switch this on.
if(ATREST_WERROR)
  add_compile_options(-Werror)
endif()
# g++ 12 sees overlapping copies in operator+ of std::string where there are none (GCC bug 105651).
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>)
# Where files are compiled as one, g++ takes each for a header that gives away unnamed types, and
# sees more values without a beginning in what it inlines (std::optional<std::string>).
if(ATREST_UNITY)
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
                      $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  # g++ collects its garbage from 128 MB on, which is a tenth of its time for such a group.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
endif()
if(ATREST_SANITIZE)
  add_compile_options(-fsanitize=${ATREST_SANITIZE} -fno-sanitize-recover=all
                      -fno-omit-frame-pointer)
  # Only programs get the runtime. It is linked statically, because with the shared libraries of
  # g++, UBSan ignores the log_path with which ci/run.py collects the reports of child processes.
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -fsanitize=${ATREST_SANITIZE}")
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    string(APPEND CMAKE_EXE_LINKER_FLAGS " -static-libasan -static-libubsan")
  endif()
  # UBSan adds millions of pointers, which a position-independent program relocates at every start.
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -no-pie")
  # Instrumented code makes g++ warn of uninitialised values that there are not, as its manual says.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  # Asio has fences, which the thread sanitizer does not follow and g++ warns of. Where we use it
  # there is one thread.
  if(ATREST_SANITIZE STREQUAL thread)
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
endif()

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
add_subdirectory(reference/database)
atrest_begin_union(reference_storing)
foreach(folder IN ITEMS env wire crypto raft store raftlog)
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
# The tests of codecs spend their time in these. Their preset has the rest compiled the quick way.
if(ATREST_CODEC_FLAGS)
  set_property(TARGET reference_base reference_storing harness_reading harness_tools_inspect
               APPEND PROPERTY COMPILE_OPTIONS ${ATREST_CODEC_FLAGS})
endif()
add_subdirectory(packaging)
if(ATREST_TESTS)
  add_subdirectory(adapters/cpp)
  atrest_shared_test_programs()
  include(cmake/script_tests.cmake)
endif()
