# A server's conformance run among the tests of the project that the server belongs to:
#
#   atrest_add_conformance_test(NAME test
#     [SERVER program]           a build of nats-server or nats-streaming-server
#     [CI]                       the whole CI job, with crash tests, as in `atrest run --ci`
#     [TARGET target]            a target file of a server with other options, an adapter (a program
#                                or script), or what else `atrest run --target` takes
#     [SCENARIOS pattern...]     only these: ids, folders, patterns with * and ?
#     [SUITES suite...]          only these: conformance, compatibility, hardening
#     [QUICK]                    few scenarios, which touch every requirement
#     [KNOWN_FAILURES file]      failures that are known, or none; left out: those of the target
#     [JOBS n]                   processes that share the scenarios (1)
#     [JUNIT file]               left out: conformance/<test>.xml in the build directory
#     [TIMEOUT seconds] [LABELS label...]
#     [ARGS argument...])        more options of `atrest run`
#
# Programs are paths (relative ones from the calling CMakeLists.txt) or targets of the project. With
# both SERVER and TARGET the target file says how to start that server. Without TARGET, atrest asks
# the program what it is, and one that does not say counts as NATS Streaming. The test passes if
# `atrest run` ends with 0. With BUILD_TESTING off the call does nothing.
#
# It comes with find_package(atrest), or with the source as a part of the project (FetchContent,
# add_subdirectory). Then atrest's programs are built as a project of their own, so that neither
# project's options, targets and tests meet the other's; ATREST_CMAKE_ARGS has more arguments for
# its configuration. Nothing is built if ATREST_PREBUILT names an installed atrest or a portable
# archive of the same version.

function(atrest_add_conformance_test)
  cmake_parse_arguments(PARSE_ARGV 0 ARG "CI;QUICK"
    "NAME;SERVER;TARGET;KNOWN_FAILURES;JOBS;JUNIT;TIMEOUT" "SCENARIOS;SUITES;LABELS;ARGS")
  set(call "atrest_add_conformance_test(${ARG_NAME})")
  set(odd ${ARG_UNPARSED_ARGUMENTS} ${ARG_KEYWORDS_MISSING_VALUES})
  if(odd)
    message(FATAL_ERROR "${call}: unknown or without a value: ${odd}")
  endif()
  if(NOT ARG_NAME OR NOT (ARG_SERVER OR ARG_TARGET))
    message(FATAL_ERROR "${call}: NAME and one of SERVER and TARGET are needed")
  endif()
  if(DEFINED BUILD_TESTING AND NOT BUILD_TESTING)
    return()
  endif()

  _atrest_target(target "${call}" "${ARG_TARGET}" "${ARG_SERVER}")
  get_target_property(root atrest::atrest ATREST_ROOT)
  set(options --root ${root})
  if(ARG_TARGET)
    list(APPEND options --target ${target})
  else()
    list(APPEND options --fallback-target ${target})
  endif()
  if(ARG_CI)
    list(APPEND options --ci)
  endif()
  if(ARG_SERVER)
    _atrest_program(server "${call}" "${ARG_SERVER}")
    list(APPEND options --server ${server})
  endif()
  foreach(suite IN LISTS ARG_SUITES)
    list(APPEND options --suite ${suite})
  endforeach()
  if(ARG_QUICK)
    list(APPEND options --quick)
  endif()
  if(ARG_KNOWN_FAILURES AND NOT ARG_KNOWN_FAILURES STREQUAL "none")
    _atrest_file(ARG_KNOWN_FAILURES "${call}" "${ARG_KNOWN_FAILURES}")
  endif()
  if(ARG_KNOWN_FAILURES)
    list(APPEND options --known-failures ${ARG_KNOWN_FAILURES})
  endif()
  if(ARG_JOBS)
    list(APPEND options --jobs ${ARG_JOBS})
  endif()
  if(NOT ARG_JUNIT)
    string(REGEX REPLACE "[^A-Za-z0-9_.-]" "_" file "${ARG_NAME}")
    set(ARG_JUNIT conformance/${file}.xml)
  endif()
  cmake_path(ABSOLUTE_PATH ARG_JUNIT BASE_DIRECTORY ${CMAKE_BINARY_DIR} NORMALIZE)
  cmake_path(GET ARG_JUNIT PARENT_PATH folder)
  file(MAKE_DIRECTORY ${folder})
  list(APPEND options --junit ${ARG_JUNIT})

  add_test(NAME ${ARG_NAME}
    COMMAND $<TARGET_FILE:atrest::atrest> run ${options} ${ARG_ARGS} ${ARG_SCENARIOS})
  if(ARG_LABELS)
    set_tests_properties(${ARG_NAME} PROPERTIES LABELS "${ARG_LABELS}")
  endif()
  if(ARG_TIMEOUT)
    set_tests_properties(${ARG_NAME} PROPERTIES TIMEOUT ${ARG_TIMEOUT})
  endif()
  if(ARG_JOBS)
    set_tests_properties(${ARG_NAME} PROPERTIES PROCESSORS ${ARG_JOBS})
  endif()
  _atrest_need_programs()
  cmake_language(DEFER CALL _atrest_check_testing "${call}")
endfunction()

# CTest lists no test of a directory in which testing is off, and says nothing.
function(_atrest_check_testing call)
  if(NOT CMAKE_TESTING_ENABLED)
    message(WARNING "${call}: CTest will not know this test: enable_testing() is missing")
  endif()
endfunction()

# Sets RESULT to FILE as an absolute path.
function(_atrest_file result call file)
  cmake_path(ABSOLUTE_PATH file BASE_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} NORMALIZE)
  if(NOT EXISTS ${file})
    message(FATAL_ERROR "${call}: there is no ${file}")
  endif()
  set(${result} ${file} PARENT_SCOPE)
endfunction()

# Sets RESULT to the path of PROGRAM: a target of the project, a file, or a generator expression. A
# file may be made by the build, so it need not be there yet.
function(_atrest_program result call program)
  if(TARGET ${program})
    set(program $<TARGET_FILE:${program}>)
  elseif(NOT program MATCHES "^\\$<")
    cmake_path(ABSOLUTE_PATH program BASE_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} NORMALIZE)
  endif()
  set(${result} ${program} PARENT_SCOPE)
endfunction()

# Sets RESULT to what `atrest run --target` is given.
function(_atrest_target result call target server)
  if(NOT target)
    set(target nats-streaming-server)
  elseif(TARGET ${target})
    set(target "stdio:'$<TARGET_FILE:${target}>'")
  elseif(NOT target MATCHES ":" AND target MATCHES "/|\\.")
    _atrest_file(target "${call}" "${target}")
    if(target MATCHES "\\.py$")  # which need not be executable
      set(target "stdio:python3 '${target}'")
    elseif(NOT target MATCHES "\\.json$")
      set(target "stdio:'${target}'")
    endif()
  endif()
  set(${result} ${target} PARENT_SCOPE)
endfunction()
