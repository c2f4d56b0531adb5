# The installed library atrest::embedded. It is shared and exports one class, so that its Botan,
# Boost and JSON code cannot collide with other versions of them in a user's program.
set(sources embedded.cc reserved_port.cc server_thread.cc)
add_library(atrest_embedded SHARED ${sources})
atrest_unity(atrest_embedded ${sources})
target_include_directories(atrest_embedded INTERFACE include)
target_link_libraries(atrest_embedded PRIVATE reference_server Threads::Threads)
set(exports ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
target_link_options(atrest_embedded PRIVATE "LINKER:--version-script=${exports}")
# The code of the precompiled headers has unused functions that call private members of libstdc++.
# mold removes these functions but keeps their references, with which no program could be linked.
if(ATREST_QUICK)
  target_link_options(atrest_embedded PRIVATE -fuse-ld=bfd LINKER:--no-undefined)
endif()
# Installed programs are linked against this SOVERSION, so it does not follow the release.
set_target_properties(atrest_embedded PROPERTIES
  LINK_DEPENDS ${exports}
  LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib
  SOVERSION 0.3)

if(ATREST_TESTS)
  atrest_label_target(atrest_embedded script)
  atrest_test_program(harness_embedded
    SOURCES embedded_test.cc
    DEPS atrest_embedded reference_base atrest::nats)
endif()
