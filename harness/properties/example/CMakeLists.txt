cmake_minimum_required(VERSION 4.4)
project(encryption_properties LANGUAGES CXX)

find_package(atrest REQUIRED COMPONENTS properties)

add_executable(encryption_test encryption_test.cc)
target_link_libraries(encryption_test PRIVATE atrest::properties GTest::gtest_main)

enable_testing()
add_test(NAME encryption COMMAND encryption_test)
# Each case starts servers, so RapidCheck's default of 100 cases would take minutes.
set_tests_properties(encryption PROPERTIES ENVIRONMENT RC_PARAMS=max_success=10)
