cmake_minimum_required(VERSION 4.4)
project(wrong_key LANGUAGES CXX)

# With -DATREST_URL=URL, atrest is built from that git repository. Otherwise it must be installed.
if(ATREST_URL)
  include(FetchContent)
  FetchContent_Declare(atrest GIT_REPOSITORY ${ATREST_URL} GIT_TAG main)
  FetchContent_MakeAvailable(atrest)
else()
  find_package(atrest REQUIRED COMPONENTS embedded)
endif()
find_package(GTest REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(NATS REQUIRED IMPORTED_TARGET libnats)

add_executable(wrong_key_test wrong_key_test.cc)
target_compile_features(wrong_key_test PRIVATE cxx_std_23)
target_link_libraries(wrong_key_test PRIVATE atrest::embedded GTest::gtest_main PkgConfig::NATS)

enable_testing()
add_test(NAME wrong_key COMMAND wrong_key_test)
