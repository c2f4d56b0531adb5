# The libraries of the harness, from the bottom up. ci/layers.py says which may include which.
#
# The conformance harness and the store tools never share a union or a test program, so a change to
# one recompiles nothing of the other. The libraries that have tests labelled "codec" are also built
# with sanitizers, and are kept out of the large unions for that reason.

macro(atrest_add_folders)
  foreach(folder IN ITEMS ${ARGN})
    add_subdirectory(${folder})
  endforeach()
endmacro()

# Shared layers.
atrest_begin_union(harness_reading)
atrest_add_folders(base scenario/verdict scenario stores stores/stan stores/raftlog stores/jetstream
                   stores/formats drivers/tamper)
atrest_end_union()
add_subdirectory(base/options)
atrest_begin_union(harness_driving)
atrest_add_folders(stores/keys drivers/process drivers/client drivers/server drivers/stdio
                   drivers/stan drivers/jetstream)
atrest_end_union()

# The conformance harness.
atrest_add_folders(conformance/judge/disk conformance/bench/load)
atrest_begin_union(harness_conformance)
atrest_add_folders(conformance/judge/model conformance/judge/cluster conformance/judge
                   conformance/sim conformance/targets conformance/suite conformance/report
                   conformance/runner conformance/runner/capture conformance/fuzz/generate
                   conformance/fuzz/shrink conformance/fuzz/campaign conformance/fuzz/compare
                   conformance/prove conformance/bench cli/conformance)
atrest_end_union()

# The store tools.
set(ATREST_TEST_PROGRAM tools)
add_subdirectory(tools/inspect)
atrest_begin_union(harness_tools)
atrest_add_folders(tools/common tools/common/dry_run tools/inspect/diagnosis tools/export
                   tools/rescue tools/reseal tools/rehearse tools/move cli/tools)
atrest_end_union()

add_subdirectory(cli)
