# The project that properties_test.py builds against an installed atrest.
cmake_minimum_required(VERSION 3.25)
project(library_test LANGUAGES CXX)

add_subdirectory(${EXAMPLE} example)
target_sources(encryption_test PRIVATE library_test.cc)
# One translation unit halves the compile time. Warnings in the library's headers must show.
set_target_properties(encryption_test PROPERTIES UNITY_BUILD ON NO_SYSTEM_FROM_IMPORTED ON)
target_compile_options(encryption_test PRIVATE -Wall -Wextra -Werror)
