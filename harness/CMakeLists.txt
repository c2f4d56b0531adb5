# The libraries of the harness, from the bottom up. ci/lint/layers.py says which may include which.
#
# The conformance harness and the store tools never share a union or a test program, so a change to
# one recompiles nothing of the other. Each further union costs compile time, so the shared layers
# are compiled with the conformance harness. The libraries whose tests are labelled "codec" are
# built a second time with sanitizers, which is why harness_reading and tools/inspect stand apart.

macro(atrest_add_folders)
  foreach(folder IN ITEMS ${ARGN})
    add_subdirectory(${folder})
  endforeach()
endmacro()

atrest_begin_union(harness_reading)
atrest_add_folders(base nats scenario/verdict scenario stores stores/stan stores/raftlog
                   stores/jetstream stores/archive stores/sql stores/formats drivers/tamper
                   conformance/judge/disk)
atrest_end_union()
atrest_add_folders(base/options)

atrest_begin_union(harness_running)
atrest_add_folders(stores/keys drivers/process drivers/client drivers/database drivers/server
                   drivers/stdio drivers/stan drivers/jetstream)
atrest_add_folders(conformance/judge/model conformance/judge/cluster conformance/judge
                   conformance/sim conformance/targets conformance/suite conformance/report
                   conformance/runner conformance/runner/capture conformance/fuzz/generate
                   conformance/fuzz/shrink conformance/fuzz/campaign conformance/fuzz/compare
                   conformance/crash conformance/prove conformance/bench/load conformance/bench
                   conformance/crosscheck conformance/reproduction)
atrest_end_union()

# The store tools.
set(ATREST_TEST_PROGRAM tools)
add_subdirectory(tools/inspect)
atrest_begin_union(harness_tools)
atrest_add_folders(tools/common tools/common/dry_run tools/analysis tools/analysis/stan
                   tools/analysis/sql tools/inspect/diagnosis tools/export tools/rescue tools/reseal
                   tools/rehearse tools/move tools/backup tools/restore)
atrest_add_folders(tools/analysis/jetstream/config tools/analysis/stan/access
                   tools/analysis/jetstream tools/copies/jetstream)
atrest_add_folders(tools/audit tools/source tools/tasks)
atrest_end_union()

# This code mostly waits for servers or calls the readers, and -O1 compiles it in 30% less time than
# -O2. Packages are built with full optimisation.
if(ATREST_UNITY AND CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo)
  target_compile_options(harness_running PRIVATE -O1)
  target_compile_options(harness_tools PRIVATE -O1)
endif()

atrest_add_folders(cli/conformance cli/tools cli embedded)
