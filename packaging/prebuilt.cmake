# Lets a project that includes this source use programs that are already built.
#
# ATREST_PREBUILT, a CMake variable or else an environment variable, names one of these:
#   - the prefix of an installation, such as /usr, or the program `atrest` in it;
#   - a portable archive, or the folder that it unpacks to.
# The programs are used together with their own scenarios and lists of known failures.

# Unpacks ARCHIVE into the build directory, and sets RESULT to the folder that it holds.
function(_atrest_unpack result archive)
  set(folder ${atrest_BINARY_DIR}/prebuilt)
  file(SHA256 ${archive} checksum)
  if(NOT EXISTS ${folder}/${checksum})
    file(REMOVE_RECURSE ${folder})
    file(ARCHIVE_EXTRACT INPUT ${archive} DESTINATION ${folder}/unpacked)
    file(TOUCH ${folder}/${checksum})
  endif()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${archive})
  file(GLOB top LIST_DIRECTORIES true ${folder}/unpacked/*)
  set(${result} "${top}" PARENT_SCOPE)
endfunction()

# Sets RESULT to the atrestConfig.cmake of the prebuilt atrest, or to "" if the programs must be
# built. A path that holds no atrest is an error, because a mistyped one would otherwise cost a
# whole build in every run.
function(_atrest_find_prebuilt result)
  set(${result} "" PARENT_SCOPE)
  set(given "${ATREST_PREBUILT}")
  if(NOT given)
    set(given "$ENV{ATREST_PREBUILT}")
  endif()
  if(NOT given)
    return()
  endif()
  file(REAL_PATH "${given}" prefix BASE_DIRECTORY ${CMAKE_SOURCE_DIR} EXPAND_TILDE)
  if(prefix MATCHES "\\.(tar\\.gz|tgz)$" AND EXISTS ${prefix})
    _atrest_unpack(prefix ${prefix})
  elseif(NOT IS_DIRECTORY ${prefix})
    string(REGEX REPLACE "/bin/atrest$" "" prefix "${prefix}")
  endif()
  set(package "${prefix}/share/cmake/atrest/atrestConfig.cmake")
  if(NOT EXISTS "${package}")
    message(FATAL_ERROR
      "ATREST_PREBUILT: ${given} is neither an installed atrest nor a portable archive")
  endif()
  execute_process(COMMAND ${prefix}/bin/atrest --version TIMEOUT 60
    RESULT_VARIABLE failed OUTPUT_VARIABLE version ERROR_VARIABLE error
    OUTPUT_STRIP_TRAILING_WHITESPACE)
  set(instead "so atrest ${atrest_VERSION} is built from its source")
  if(failed)
    message(WARNING "ATREST_PREBUILT: ${given} does not run here, ${instead}: ${failed} ${error}")
  elseif(NOT version STREQUAL "atrest ${atrest_VERSION}")
    message(WARNING "ATREST_PREBUILT: ${given} is ${version}, ${instead}")
  else()
    message(STATUS "Using the prebuilt ${version} in ${given}")
    set(${result} ${package} PARENT_SCOPE)
  endif()
endfunction()
