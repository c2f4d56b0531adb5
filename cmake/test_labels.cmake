# Gives a test its labels. Both CMake and ctest read this file.
#
#   extended   ./ci/test leaves the test out, and ./ci/test --all and .ci/run run it.
#   long       Only `ci/run.py long` runs it.
#   one-server .ci/run runs it with only one of its two releases of nats-server.
#   script     It needs no program of unit tests, so that a build of tests_script can run it.
#
# The tests that start nats-server have the label "nats-server", so that ci/run.py can repeat them
# with other releases. Every other test finds a program of that name first in its PATH that refuses
# to start, so a test cannot lack the label unnoticed. The folder ATREST_TEST_PATH, if it is set,
# is also put at the start of PATH.

function(atrest_label_test name)
  set_tests_properties(${name} PROPERTIES LABELS "${ARGN}")
  list(FIND ARGN nats-server position)
  set(folders ${ATREST_TEST_PATH})
  if(position EQUAL -1)
    list(APPEND folders ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/unlabelled)
  endif()
  if(folders)
    list(TRANSFORM folders PREPEND PATH=path_list_prepend:)
    set_tests_properties(${name} PROPERTIES ENVIRONMENT_MODIFICATION "${folders}")
  endif()
endfunction()
