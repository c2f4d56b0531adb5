# The functions that a folder's CMakeLists.txt is written with. Sources are listed by name, never
# by a glob; ci/lint/tidy.py reports a .cc that no list names.
#
#   atrest_library(NAME SOURCES f.cc... [DEPS lib...] [TESTS f_test.cc...] [TEST_DEPS lib...]
#                  [LABELS label...] [TESTS_APART])
#     One static library per folder (an interface library where SOURCES is empty) and one test
#     program NAME_test of all TESTS. Each suite is a CTest test called NAME.Suite, run in the root
#     of the checkout; of long suites each case is one (suite_tests.cmake).
#     With ATREST_UNITY the folders of a tree share a test program, such as harness_test, unless
#     TESTS_APART is given: the frameworks of tests cost the compiler more than most folders' tests
#     do. Their fixtures need different names. Only with sanitizers do these programs keep their
#     labels, and each label has its own, such as reference_codec_test.
#     The variable ATREST_TEST_PROGRAM, where it is set, stands for the name of the tree.
#   atrest_shared_test_programs()
#     Makes those programs, and the one that replays seeds; called behind the last folder.
#   atrest_begin_union(NAME), atrest_end_union()
#     With ATREST_UNITY the libraries of the folders between the two are compiled as one library
#     NAME: their files share headers and templates, and the compiler does each once for many files.
#     Without it nothing changes, so that what a folder links is checked by the other presets.
#   atrest_executable(NAME SOURCES f.cc... [DEPS lib...])
#     A program in build/PRESET/bin/.
#   atrest_unoptimised(NAME)
#     Compiles a program's own sources without optimisation, which is much quicker. This is
#     for code that only parses a command line and calls the libraries.
#   atrest_commands(NAME SOURCES f.cc... [DEPS lib...])
#     An unoptimised object library of such code, for a program to link.
#   atrest_fuzzer(NAME SOURCES f_fuzz.cc [DEPS lib...] [SEEDS folder...] [LABELS label...])
#     A fuzz target (LLVMFuzzerTestOneInput). SEEDS are folders from the root of the checkout;
#     fixtures/corpus/NAME is one of them where it exists. With ATREST_LIBFUZZER the program is
#     for `ci/run.py fuzz`; else it is a CTest test NAME.replay that runs every seed once.
#   atrest_python_test(NAME SCRIPT f.py [ARGS arg...] [LABELS label...])
#     A script as a CTest test, run in the root of the checkout. It can import the package
#     harness/tests/support. It is reported as skipped if unittest skips all of its tests.
#
# Without ATREST_TESTS there are libraries and programs only.
#
# LABELS codec puts a test among those that `ci/run.py asan --tests codec` runs. The
# target tests_LABEL builds the programs of a label; tests_plain those without one, and
# tests_script those that scripts test.

include(${CMAKE_CURRENT_LIST_DIR}/test_labels.cmake)

function(atrest_label_target target)
  if(NOT ARGN)
    set(ARGN plain)
  endif()
  foreach(label IN LISTS ARGN)
    if(NOT TARGET tests_${label})
      add_custom_target(tests_${label})
    endif()
    add_dependencies(tests_${label} ${target})
  endforeach()
endfunction()

# Files that differ from the commit ATREST_UNITY_BASE are compiled outside their groups. Configuring
# with a preset resets it to HEAD. A build that runs CMake again keeps it, so that a commit alone
# recompiles nothing. It stays empty without git.
if(ATREST_UNITY AND NOT ATREST_UNITY_BASE AND EXISTS ${PROJECT_SOURCE_DIR}/.git)
  execute_process(COMMAND git rev-parse --quiet --verify HEAD
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE head OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  set(ATREST_UNITY_BASE "${head}" CACHE STRING "The commit that edited files differ from" FORCE)
endif()

# Compiles the sources of a target in groups (unity_groups.py). The first edit of a grouped file
# runs CMake again, which takes the file out of its group.
function(atrest_unity target)
  if(NOT ATREST_UNITY)
    return()
  endif()
  list(FILTER ARGN INCLUDE REGEX "\\.cc$")
  list(TRANSFORM ARGN PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/]")
  # The files that the quick build optimises have groups of their own. These come first, because
  # the linker keeps the first copy of an inline function.
  set(hot ${ARGN})
  list(REMOVE_ITEM ARGN ${ATREST_HOT})
  list(REMOVE_ITEM hot ${ARGN})
  if(hot)
    atrest_group(${target} ${CMAKE_CURRENT_BINARY_DIR}/${target}_hot ${hot})
  endif()
  atrest_group(${target} ${CMAKE_CURRENT_BINARY_DIR}/${target} ${ARGN})
endfunction()

function(atrest_group target prefix)
  if(ATREST_SANITIZE)
    list(PREPEND ARGN --small)
  endif()
  execute_process(
    COMMAND ${ATREST_PYTHON} ${PROJECT_SOURCE_DIR}/cmake/unity_groups.py
            --base=${ATREST_UNITY_BASE} --out=${prefix} ${ARGN}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    OUTPUT_VARIABLE lines OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" lines "${lines}")
  get_target_property(sources ${target} SOURCES)
  list(TRANSFORM sources PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/$]")
  foreach(line IN LISTS lines)
    string(REGEX MATCH "^([0-9]+) (.+)$" grouped "${line}")
    if(grouped)
      list(REMOVE_ITEM sources ${CMAKE_MATCH_2})
      list(APPEND sources ${prefix}_${CMAKE_MATCH_1}.cxx)
      if(ATREST_UNITY_BASE)
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_MATCH_2})
      endif()
    endif()
  endforeach()
  list(REMOVE_DUPLICATES sources)
  set_property(TARGET ${target} PROPERTY SOURCES ${sources})
endfunction()

macro(atrest_begin_union name)
  if(ATREST_UNITY)
    set(ATREST_UNION ${name})
    add_library(${name} STATIC)
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  endif()
endmacro()

macro(atrest_end_union)
  if(ATREST_UNITY)
    get_target_property(sources ${ATREST_UNION} SOURCES)
    atrest_unity(${ATREST_UNION} ${sources})
    unset(ATREST_UNION)
  endif()
endmacro()

# Leaves the library NAME as a name of the union that its sources and dependencies go to.
function(atrest_join_union name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "SOURCES;DEPS")
  list(TRANSFORM ARG_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/]")
  target_sources(${ATREST_UNION} PRIVATE ${ARG_SOURCES})
  get_property(members TARGET ${ATREST_UNION} PROPERTY ATREST_MEMBERS)
  list(REMOVE_ITEM ARG_DEPS ${members})
  target_link_libraries(${ATREST_UNION} PUBLIC ${ARG_DEPS})
  set_property(TARGET ${ATREST_UNION} APPEND PROPERTY ATREST_MEMBERS ${name})
  add_library(${name} INTERFACE)
  target_link_libraries(${name} INTERFACE ${ATREST_UNION})
endfunction()

# Has ctest ask the program of the tests of NAME for its suites, see suite_tests.cmake.
function(atrest_suite_tests name)
  set(suites ${CMAKE_CURRENT_BINARY_DIR}/${name}_suites.cmake)
  file(GENERATE OUTPUT ${suites} CONTENT "set(test_program \"$<TARGET_FILE:${name}_test>\")
set(test_prefix ${name})
set(test_folder \"${PROJECT_SOURCE_DIR}\")
set(test_timeout_s ${ATREST_TEST_TIMEOUT_S})
set(test_labels \"${ARGN}\")
set(ATREST_TEST_PATH \"${ATREST_TEST_PATH}\")
include(\"${PROJECT_SOURCE_DIR}/cmake/suite_tests.cmake\")
")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${suites})
endfunction()

function(atrest_test_program name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "SOURCES;DEPS;LABELS")
  add_executable(${name}_test ${ARG_SOURCES})
  atrest_unity(${name}_test ${ARG_SOURCES})
  target_link_libraries(${name}_test PRIVATE
    ${ARG_DEPS} rapidcheck rapidcheck_gtest GTest::gmock GTest::gtest_main)
  # Optimising the tests themselves takes longer than they run.
  target_compile_options(${name}_test PRIVATE -O0)
  set_target_properties(${name}_test PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  atrest_suite_tests(${name} ${ARG_LABELS})
  atrest_label_target(${name}_test ${ARG_LABELS})
endfunction()

# Notes the tests of the library NAME for the program that they share.
function(atrest_share_test_program name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "SOURCES;DEPS;LABELS")
  string(REGEX MATCH "^[a-z]+" tree ${name})
  if(ATREST_TEST_PROGRAM)
    set(tree ${ATREST_TEST_PROGRAM})
  endif()
  if(NOT ATREST_SANITIZE)
    set(ARG_LABELS "")
  endif()
  string(JOIN _ program ${tree} ${ARG_LABELS})
  list(TRANSFORM ARG_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  set_property(GLOBAL APPEND PROPERTY ATREST_SHARED_PROGRAMS ${program})
  set_property(GLOBAL APPEND PROPERTY ATREST_${program}_MEMBERS ${name})
  set_property(GLOBAL APPEND PROPERTY ATREST_${program}_ARGUMENTS
               SOURCES ${ARG_SOURCES} DEPS ${ARG_DEPS})
  set_property(GLOBAL PROPERTY ATREST_${program}_LABELS ${ARG_LABELS})
endfunction()

function(atrest_shared_test_programs)
  get_property(programs GLOBAL PROPERTY ATREST_SHARED_PROGRAMS)
  list(REMOVE_DUPLICATES programs)
  foreach(program IN LISTS programs)
    foreach(property IN ITEMS MEMBERS ARGUMENTS LABELS)
      get_property(its_${property} GLOBAL PROPERTY ATREST_${program}_${property})
    endforeach()
    atrest_test_program(${program} ${its_ARGUMENTS} LABELS ${its_LABELS})
    foreach(member IN LISTS its_MEMBERS)
      add_executable(${member}_test ALIAS ${program}_test)
    endforeach()
  endforeach()
  get_property(programs GLOBAL PROPERTY ATREST_REPLAY_PROGRAMS)
  list(REMOVE_DUPLICATES programs)
  foreach(program IN LISTS programs)
    get_property(arguments GLOBAL PROPERTY ATREST_${program}_ARGUMENTS)
    atrest_replay_program(${program} ${arguments})
  endforeach()
endfunction()

function(atrest_library name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "TESTS_APART" "" "SOURCES;DEPS;TESTS;TEST_DEPS;LABELS")
  set(scope PUBLIC)
  if(ATREST_UNION)
    set(scope INTERFACE)
    atrest_join_union(${name} SOURCES ${ARG_SOURCES} DEPS ${ARG_DEPS})
  elseif(ARG_SOURCES)
    add_library(${name} STATIC ${ARG_SOURCES})
    atrest_unity(${name} ${ARG_SOURCES})
    target_link_libraries(${name} PUBLIC ${ARG_DEPS})
  else()
    set(scope INTERFACE)
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${ARG_DEPS})
  endif()
  target_include_directories(${name} ${scope} ${PROJECT_SOURCE_DIR})
  if(NOT (ARG_TESTS AND ATREST_TESTS))
    return()
  endif()
  set(tests SOURCES ${ARG_TESTS} DEPS ${name} ${ARG_TEST_DEPS} LABELS ${ARG_LABELS})
  if(ATREST_UNITY AND NOT ARG_TESTS_APART)
    atrest_share_test_program(${name} ${tests})
  else()
    atrest_test_program(${name} ${tests})
  endif()
endfunction()

function(atrest_unoptimised target)
  # Only with mold do a program's own objects come last (packages.cmake). Another linker would take
  # their unoptimised inline functions for the whole program.
  if(ATREST_MOLD)
    target_compile_options(${target} PRIVATE -O0)
  endif()
endfunction()

function(atrest_commands name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "SOURCES;DEPS")
  add_library(${name} OBJECT ${ARG_SOURCES})
  atrest_unity(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PUBLIC ${ARG_DEPS})
  atrest_unoptimised(${name})
endfunction()

function(atrest_executable name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "SOURCES;DEPS")
  add_executable(${name} ${ARG_SOURCES})
  atrest_unity(${name} ${ARG_SOURCES})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${ARG_DEPS})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  atrest_label_target(${name} script)
  # A link to the quick build (ci/jobs/quick_build.py) must not pass for this build's program.
  if(IS_SYMLINK ${CMAKE_BINARY_DIR}/bin/${name})
    file(REMOVE ${CMAKE_BINARY_DIR}/bin/${name})
  endif()
endfunction()

function(atrest_fuzzer name)
  if(NOT ATREST_TESTS)
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "SOURCES;DEPS;SEEDS;LABELS")
  set(seeds ${ARG_SEEDS})
  if(EXISTS ${PROJECT_SOURCE_DIR}/fixtures/corpus/${name})
    list(APPEND seeds fixtures/corpus/${name})
  endif()
  if(ATREST_LIBFUZZER)
    add_executable(${name} ${ARG_SOURCES})
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${name} PRIVATE ${ARG_DEPS})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/fuzzers)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    if(NOT TARGET fuzzers)
      add_custom_target(fuzzers)
    endif()
    add_dependencies(fuzzers ${name})
    # Read by ci/run.py: the folders of seeds of each target, one a line.
    list(JOIN seeds "\n" lines)
    file(WRITE ${CMAKE_BINARY_DIR}/fuzzers/${name}.seeds "${lines}\n")
  else()
    set(program fuzz_replay)
    if(ATREST_SANITIZE)
      string(JOIN _ program ${program} ${ARG_LABELS})
    endif()
    file(RELATIVE_PATH source ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${ARG_SOURCES})
    set_property(GLOBAL APPEND PROPERTY ATREST_REPLAY_PROGRAMS ${program})
    set_property(GLOBAL APPEND PROPERTY ATREST_${program}_ARGUMENTS
                 SOURCES ${source} DEPS ${ARG_DEPS} LABELS ${ARG_LABELS})
    add_test(NAME ${name}.replay COMMAND ${program} ${source} ${seeds}
             WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_tests_properties(${name}.replay PROPERTIES
      TIMEOUT ${ATREST_TEST_TIMEOUT_S} LABELS "${ARG_LABELS}")
  endif()
endfunction()

# The entry point of each source gets the name that unity_groups.py gives it in a group.
function(atrest_replay_program name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "SOURCES;DEPS;LABELS")
  set(rows "")
  foreach(source IN LISTS ARG_SOURCES)
    string(MAKE_C_IDENTIFIER LLVMFuzzerTestOneInput_${source} entry)
    set_property(SOURCE ${source} PROPERTY COMPILE_DEFINITIONS LLVMFuzzerTestOneInput=${entry})
    string(APPEND rows "ATREST_FUZZ_TARGET(\"${source}\", ${entry})\n")
  endforeach()
  file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/${name}_table/fuzz_targets.inc CONTENT "${rows}")
  add_executable(${name} cmake/fuzz_replay.cc ${ARG_SOURCES})
  atrest_unity(${name} ${ARG_SOURCES})
  atrest_unoptimised(${name})
  target_include_directories(${name} PRIVATE ${CMAKE_BINARY_DIR}/${name}_table)
  target_link_libraries(${name} PRIVATE ${ARG_DEPS})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  atrest_label_target(${name} ${ARG_LABELS})
endfunction()

function(atrest_python_test name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "SCRIPT" "ARGS;LABELS")
  set(environment PYTHONPATH=${PROJECT_SOURCE_DIR}/harness/tests PYTHONDONTWRITEBYTECODE=1
      GITHUB_ACTIONS= FORCE_COLOR=)
  add_test(NAME ${name} COMMAND ${ATREST_PYTHON} ${ARG_SCRIPT} ${ARG_ARGS}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES
    TIMEOUT ${ATREST_TEST_TIMEOUT_S}
    # The first line of unittest has one character for each test, "s" for a skipped one.
    SKIP_REGULAR_EXPRESSION "^s+\n-+\nRan [^\n]+\n\nOK \\(skipped="
    ENVIRONMENT "${environment}")
  if(NOT ARG_ARGS MATCHES "_test>")
    list(APPEND ARG_LABELS script)
  endif()
  if(NOT (name IN_LIST ATREST_FIRST_SCRIPTS OR long IN_LIST ARG_LABELS))
    list(APPEND ARG_LABELS extended)
  endif()
  if(name IN_LIST ATREST_ONE_SERVER_SCRIPTS)
    list(APPEND ARG_LABELS one-server)
  endif()
  atrest_label_test(${name} ${ARG_LABELS})
endfunction()
