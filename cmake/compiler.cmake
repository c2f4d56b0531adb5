# atrest is written in C++23, for the standard library of GCC 16. The quick build and the fuzzers
# use that library through clang.

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are none, and the scan would read every source twice.

if(CMAKE_CXX_COMPILER_ID STREQUAL Clang AND NOT CMAKE_CROSSCOMPILING)
  # By itself, clang finds only the distribution's GCC.
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${gcc_folder}")
endif()

include(CheckSourceCompiles)
check_source_compiles(CXX [[
  #include <version>
  static_assert(_GLIBCXX_RELEASE >= 16);
  int main() {}
]] ATREST_HAS_GCC_16)
if(NOT ATREST_HAS_GCC_16)
  unset(ATREST_HAS_GCC_16 CACHE)
  message(FATAL_ERROR "atrest needs GCC 16 or later, but ${CMAKE_CXX_COMPILER} does not use it. "
                      "Put its g++ first in PATH, and delete ${CMAKE_BINARY_DIR}.")
endif()
