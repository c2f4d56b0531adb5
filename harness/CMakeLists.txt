# The libraries of the harness, from the bottom up. ci/lint/layers.py says which may include which.
#
# The unions follow the products, so that a program waits only for code that it needs, and a change
# to one product recompiles nothing of another. Each further union costs compile time. With
# sanitizers, the libraries whose tests are labelled "codec" share no union with the others, so that
# those tests can be built alone.

# g++ spends far longer optimising this much instrumented code than the tests would gain from it.
if(ATREST_SANITIZE)
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Og>)
endif()

macro(atrest_add_folders)
  foreach(folder IN ITEMS ${ARGN})
    add_subdirectory(${folder})
  endforeach()
endmacro()

# What `atrest run` needs for a server program.
atrest_begin_union(harness_reading)
atrest_add_folders(base nats stores stores/stan stores/raftlog stores/jetstream stores/archive)
set(scenario_folders scenario/verdict conformance/oracles/disk scenario drivers/tamper)
if(ATREST_SANITIZE)
  atrest_add_folders(${scenario_folders})
endif()
atrest_end_union()
atrest_add_folders(base/options)
atrest_begin_union(harness_running)
if(NOT ATREST_SANITIZE)
  atrest_add_folders(${scenario_folders})
endif()
atrest_add_folders(drivers/process drivers/client drivers/database drivers/server drivers/stdio
                   drivers/stan drivers/jetstream)
atrest_add_folders(conformance/cases/suite conformance/execute conformance/oracles/model
                   conformance/oracles/cluster conformance/oracles conformance/oracles/run
                   conformance/decide/policy conformance/decide/engine conformance/decide/attempt
                   conformance/report conformance/report/reproduction conformance/tasks/run)
atrest_end_union()

# What both products need besides.
atrest_begin_union(harness_formats)
atrest_add_folders(stores/sql stores/formats)
set(ATREST_TEST_PROGRAM tools)
add_subdirectory(tools/inspect)
unset(ATREST_TEST_PROGRAM)
atrest_end_union()
atrest_add_folders(stores/keys)

# The load generator, the simulator, and the other conformance commands.
atrest_add_folders(conformance/tasks/bench/load)
atrest_begin_union(harness_exploring)
atrest_add_folders(conformance/cases/random conformance/cases/rounds conformance/cases/exhaustive
                   conformance/cases/crash conformance/execute/simulator conformance/execute/targets
                   conformance/oracles/crash conformance/oracles/exhaustive conformance/oracles/peer
                   conformance/decide/shrink conformance/decide/generated conformance/tasks/capture
                   conformance/tasks/fuzz conformance/tasks/compare conformance/tasks/exhaustive
                   conformance/tasks/crash conformance/tasks/bench conformance/tasks/replay)
atrest_end_union()
set(cold harness_running harness_exploring harness_tools harness_conformance_tasks_bench_load
         harness_stores_keys)
if(ATREST_TESTS)
  atrest_begin_union(harness_testing)
  atrest_add_folders(conformance/testing/crosscheck conformance/testing/prove
                     conformance/testing/measured)
  atrest_end_union()
  list(APPEND cold harness_testing)
endif()

# The store tools.
set(ATREST_TEST_PROGRAM tools)
atrest_begin_union(harness_tools)
atrest_add_folders(tools/common tools/common/dry_run tools/analysis tools/analysis/stan
                   tools/analysis/sql tools/inspect/diagnosis tools/export tools/rescue tools/reseal
                   tools/rehearse tools/move tools/backup tools/restore)
atrest_add_folders(tools/analysis/jetstream/config tools/analysis/stan/access
                   tools/analysis/jetstream tools/copies/jetstream)
atrest_add_folders(tools/audit tools/source tools/tasks)
atrest_end_union()

# The cold code mostly waits for servers or calls the readers. -O1 compiles in 30% less time than
# -O2. Packages are built with full optimisation.
if(ATREST_UNITY AND CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo AND NOT ATREST_SANITIZE)
  set_property(TARGET ${cold} APPEND PROPERTY COMPILE_OPTIONS -O1)
endif()

atrest_add_folders(cli/conformance cli/tools cli embedded)
