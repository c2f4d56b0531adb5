# A .deb for the Debian that it is built on: cpack --preset package.

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME atrest)
set(CPACK_PACKAGE_VENDOR atrest)
set(CPACK_PACKAGE_CONTACT "atrest maintainers <atrest@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY
    "judges, simulates and rescues encrypted message stores of NATS")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
"Runs conformance scenarios on NATS Streaming servers with encryption at rest,
looks into their stores, exports messages of stores that no server opens, and
simulates clusters. With a reference server, the scenarios, and a CMake package
that adds a server's conformance run to the tests of its project.")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# The package depends on Debian's runtime of GCC, also where the loader prefers a newer one.
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS /lib/${CMAKE_LIBRARY_ARCHITECTURE})
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_LIST_DIR}/needs_shlibdeps.cmake)

# Each Debian has libraries of its own: the packages differ, and that of the newer one is newer.
set(release 1)
if(EXISTS /etc/os-release)
  file(STRINGS /etc/os-release version REGEX "^VERSION_ID=")
  string(REGEX MATCH "[0-9]+" version "${version}")
  string(APPEND release "~deb${version}")
endif()
set(CPACK_DEBIAN_PACKAGE_RELEASE ${release})

include(CPack)
