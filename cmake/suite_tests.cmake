# Read by ctest itself, once for each test program: adds the CTest tests of what the program lists.
# Given are test_program, test_prefix, test_folder, test_timeout_s, test_labels and
# ATREST_TEST_PATH.
#
# A suite is one test: to start a program for each of its cases takes longer than most cases do. A
# suite called ...Ladder computes long and MisbehavingTest waits long, for adapters that do not
# answer: each of their cases is a test, so that they run side by side. A parameterised suite that
# is instantiated as "Long" gets the label "long".
set(suites_of_long_cases "Ladder$|^MisbehavingTest$")
set(suites_that_start_nats_server
  "^(Jetstream(Clients|Cluster|Driver|Start)|RacyDefect|SlowServer)Test\\.")
# These sweep over many seeds, scenarios or bytes, and get the label "extended".
string(JOIN | extended_suites [A-Za-z]*Ladder [A-Za-z]*SweepTest CaseTest ClusterRandomTest
  CompareTest ConservationTest GenerateScenariosTest GoldenClusterDamageTest HistoryShrinkTest
  MisbehavingTest NamedBugsTest PlantedTest RecordAllTest SimTrialTest Simulation
  VocabularyTest)

include(${CMAKE_CURRENT_LIST_DIR}/test_labels.cmake)

# A suite whose cases were all skipped counts as skipped. What ctest looks for then must not be
# found where another case has failed: there is a bracket, of "[  FAILED  ]", before the last lines.
function(atrest_add_suite_test name filter)
  add_test(${name} ${test_program} --gtest_brief=1 --gtest_filter=${filter})
  set_tests_properties(${name} PROPERTIES WORKING_DIRECTORY ${test_folder}
    TIMEOUT ${test_timeout_s}
    SKIP_REGULAR_EXPRESSION "^[^[]*\\[=+\\][^[]*\\[  PASSED  \\] 0 tests\\.\n\\[  SKIPPED \\] ")
  if(filter MATCHES ${suites_that_start_nats_server})
    list(APPEND test_labels nats-server)
  endif()
  if(filter MATCHES "^Long/")
    list(APPEND test_labels long)
  elseif(filter MATCHES "(^|/)(${extended_suites})\\.")
    list(APPEND test_labels extended)
  endif()
  atrest_label_test(${name} ${test_labels})
endfunction()

if(EXISTS ${test_program})
  execute_process(COMMAND ${test_program} --gtest_list_tests WORKING_DIRECTORY ${test_folder}
    OUTPUT_VARIABLE lines RESULT_VARIABLE result TIMEOUT 60)
  # A program that cannot list its tests is a test that fails and shows why.
  if(NOT result EQUAL 0)
    atrest_add_suite_test(${test_prefix}.list "*")
    set(lines "")
  endif()
  string(REGEX REPLACE " *#[^\n]*" "" lines "${lines}")
  string(REPLACE "\n" ";" lines "${lines}")
  foreach(line IN LISTS lines)
    if(line MATCHES "^ +(.+)$")
      set(case ${suite}.${CMAKE_MATCH_1})
      if(suite MATCHES ${suites_of_long_cases})
        atrest_add_suite_test(${test_prefix}.${case} ${case})
      endif()
    elseif(line MATCHES "^([^ ]+)\\.$")
      set(suite ${CMAKE_MATCH_1})
      if(NOT suite MATCHES ${suites_of_long_cases})
        atrest_add_suite_test(${test_prefix}.${suite} ${suite}.*)
      endif()
    endif()
  endforeach()
else()
  add_test(${test_prefix}_NOT_BUILT ${test_prefix}_NOT_BUILT)
  set_tests_properties(${test_prefix}_NOT_BUILT PROPERTIES LABELS "${test_labels}")
endif()
