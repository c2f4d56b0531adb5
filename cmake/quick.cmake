# The quick build (ATREST_QUICK), which needs clang, mold and Ninja.
#
# Most of a compiler's time goes into optimising, and into templates that every file uses. So the
# headers in the folder `quick` are precompiled together with the code of their templates, and only
# the files of quick/hot.txt are optimised.

file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/quick/hot.txt ATREST_HOT REGEX "^[^#]")
list(TRANSFORM ATREST_HOT PREPEND ${PROJECT_SOURCE_DIR}/)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmake/quick/hot.txt)

# A precompiled header fits only one kind of code, and the shared library needs this kind.
add_compile_options(-fPIC -fno-semantic-interposition)
string(APPEND CMAKE_EXE_LINKER_FLAGS " -no-pie -Wno-unused-command-line-argument")
# ccache is not used, because a precompiled header holds the paths of its checkout.
set(CMAKE_CXX_COMPILER_LAUNCHER env ${ATREST_HUGE_PAGES})

# Precompiles HEADER on top of the precompiled header AFTER, and lets the targets FOR use it.
function(atrest_precompile name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "HEADER;AFTER;OPTIMISE" "FOR")
  set(folder ${CMAKE_BINARY_DIR}/precompiled)
  set(out ${folder}/${name})
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS}")
  # An upgraded system header may have an old date. Ninja misses that, but clang would refuse it.
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 ${flags} -fPIC -include-pch ${out}.pch
                          -Xclang -fmodules-validate-system-headers -fsyntax-only -x c++ /dev/null
                  RESULT_VARIABLE is_outdated OUTPUT_QUIET ERROR_QUIET)
  if(is_outdated)
    file(REMOVE ${out}.pch)
  endif()
  set(compile ${CMAKE_CXX_COMPILER_LAUNCHER} ${CMAKE_CXX_COMPILER} -std=c++23 ${flags}
      $<TARGET_PROPERTY:reference_basics,COMPILE_OPTIONS> -w)
  get_directory_property(options COMPILE_DEFINITIONS)
  list(TRANSFORM options PREPEND -D)
  list(GET ARG_FOR 0 first)
  list(APPEND options "-I$<JOIN:$<TARGET_PROPERTY:${first},INCLUDE_DIRECTORIES>,$<SEMICOLON>-I>")
  set(earlier "")
  if(ARG_AFTER)
    set(earlier ${folder}/${ARG_AFTER}.pch)
    list(APPEND options -include-pch ${earlier})
  endif()
  add_custom_command(OUTPUT ${out}.pch DEPENDS ${earlier} DEPFILE ${out}.d
    COMMAND ${compile} ${options} -fpch-instantiate-templates -fpch-codegen -MD -MF ${out}.d
            -x c++-header ${PROJECT_SOURCE_DIR}/cmake/quick/${ARG_HEADER} -o ${out}.pch
    COMMAND_EXPAND_LISTS VERBATIM)
  add_custom_command(OUTPUT ${out}.o DEPENDS ${out}.pch
    COMMAND ${compile} ${ARG_OPTIMISE} -c ${out}.pch -o ${out}.o COMMAND_EXPAND_LISTS VERBATIM)
  add_custom_target(precompiled_${name} DEPENDS ${out}.o)
  foreach(target IN LISTS ARG_FOR)
    if(TARGET ${target})
      target_link_libraries(${target} PRIVATE ${out}.o)
      atrest_use_precompiled(${target} ${out}.pch)
    endif()
  endforeach()
endfunction()

function(atrest_use_precompiled target header)
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    set(properties COMPILE_FLAGS "-include-pch \"${header}\"" OBJECT_DEPENDS ${header})
    if(source IN_LIST ATREST_HOT OR source MATCHES "_hot_[0-9]+\\.cxx$")
      set(properties COMPILE_FLAGS -O2)
    endif()
    set_source_files_properties(${source} TARGET_DIRECTORY ${target} PROPERTIES ${properties})
  endforeach()
endfunction()

# Called when all targets exist. One that is not named here is compiled in the usual way.
function(atrest_precompile_all)
  atrest_precompile(base HEADER base.h OPTIMISE -O1
    FOR harness_reading harness_formats harness_tools harness_stores_keys harness_cli
        harness_cli_tools harness_conformance_tasks_bench_load reference_basics reference_storing
        reference_serving atrest atrest-server atrest-database atrest-workloads atrest_embedded
        example-adapter fuzz_replay)
  atrest_precompile(options HEADER options.h AFTER base
    FOR harness_base_options harness_cli_program atrest-load atrest-crosscheck)
  atrest_precompile(harness HEADER harness.h AFTER base
    FOR harness_running harness_exploring harness_cli_conformance
        harness_testing atrest-selftest)
  if(ATREST_TESTS)
    atrest_precompile(test HEADER test.h AFTER base
      FOR reference_test reference_transport_test tools_test harness_embedded_test)
    atrest_precompile(harness_test HEADER test.h AFTER harness FOR harness_test)
  endif()
endfunction()
