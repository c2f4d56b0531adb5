# The project that installed_project.py builds against an installed atrest. EXAMPLES is its folder
# of examples. With CHECKOUT, the library's own tests are added.
cmake_minimum_required(VERSION 4.4)
project(library_test LANGUAGES CXX)

add_subdirectory(${EXAMPLES}/properties example)
# One translation unit halves the compile time. Warnings in the library's headers must show.
set_target_properties(encryption_test PROPERTIES UNITY_BUILD ON NO_SYSTEM_FROM_IMPORTED ON)
target_compile_options(encryption_test PRIVATE -Wall -Wextra -Werror)

if(CHECKOUT)
  target_sources(encryption_test PRIVATE library_test.cc manual.cc)
  target_include_directories(encryption_test PRIVATE ${CHECKOUT})
endif()
if(EMBEDDED)
  add_subdirectory(${EXAMPLES}/embedded embedded)
endif()
