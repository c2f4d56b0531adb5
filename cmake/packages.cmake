# The packages that the programs need, and with ATREST_TESTS those of the tests. Finding one costs
# nothing; only the folders that name its target in DEPS link it. CONTRIBUTING.md says what each is
# for, ci/install.sh installs them.
message(STATUS "If a package is missing, run ci/install.sh, which installs or names it")
find_package(PkgConfig REQUIRED)
pkg_search_module(BOTAN REQUIRED IMPORTED_TARGET GLOBAL botan-3 botan-2)
# Tests start atrest-server by the thousand. Loading the shared Botan, and the seven libraries that
# it needs, takes most of such a start; its archive gives the two ciphers alone.
find_library(ATREST_BOTAN_ARCHIVE lib${BOTAN_MODULE_NAME}.a HINTS ${BOTAN_LIBRARY_DIRS})
if(ATREST_BOTAN_ARCHIVE)
  set_target_properties(PkgConfig::BOTAN PROPERTIES
    INTERFACE_LINK_LIBRARIES ${ATREST_BOTAN_ARCHIVE})
endif()
add_library(atrest::botan ALIAS PkgConfig::BOTAN)
pkg_check_modules(DEFLATE REQUIRED IMPORTED_TARGET GLOBAL libdeflate)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET GLOBAL libisal)
pkg_check_modules(SNAPPY REQUIRED IMPORTED_TARGET GLOBAL snappy)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET GLOBAL libzstd>=1.4)
pkg_check_modules(NATS REQUIRED IMPORTED_TARGET GLOBAL libnats>=3.4)
# Its header declares the streaming client only where this is defined.
target_compile_definitions(PkgConfig::NATS INTERFACE NATS_HAS_STREAMING)
add_library(atrest::nats ALIAS PkgConfig::NATS)
find_package(Boost 1.81 REQUIRED CONFIG COMPONENTS url)
# Boost.Process consists only of headers up to 1.85, and has a compiled part from 1.86 on.
add_library(atrest::boost_process INTERFACE IMPORTED GLOBAL)
target_link_libraries(atrest::boost_process INTERFACE Boost::headers)
if(Boost_VERSION VERSION_GREATER_EQUAL 1.86)
  find_package(Boost ${Boost_VERSION} EXACT REQUIRED CONFIG COMPONENTS process)
  target_link_libraries(atrest::boost_process INTERFACE Boost::process)
endif()
find_package(CLI11 REQUIRED CONFIG)
find_package(nlohmann_json REQUIRED CONFIG)
find_package(OpenSSL 3.0 REQUIRED COMPONENTS Crypto SSL)
# The reference's OpenSSL. Its archives load in a third of the time, so a program with the property
# ATREST_STATIC_OPENSSL gets them. All others share one OpenSSL with libnats or with their user.
pkg_check_modules(LIBSSL QUIET libssl)
find_library(ATREST_SSL_ARCHIVE libssl.a PATHS ${LIBSSL_LIBDIR} NO_DEFAULT_PATH)
find_library(ATREST_CRYPTO_ARCHIVE libcrypto.a PATHS ${LIBSSL_LIBDIR} NO_DEFAULT_PATH)
mark_as_advanced(ATREST_SSL_ARCHIVE ATREST_CRYPTO_ARCHIVE)
set(archives OpenSSL::SSL)
if(ATREST_SSL_ARCHIVE AND ATREST_CRYPTO_ARCHIVE AND LIBSSL_VERSION STREQUAL OPENSSL_VERSION)
  list(REMOVE_ITEM LIBSSL_STATIC_LIBRARIES ssl crypto)
  set(archives ${ATREST_SSL_ARCHIVE} ${ATREST_CRYPTO_ARCHIVE} ${LIBSSL_STATIC_LIBRARIES})
endif()
add_library(atrest::openssl INTERFACE IMPORTED GLOBAL)
set_target_properties(atrest::openssl PROPERTIES INTERFACE_LINK_LIBRARIES
  "$<IF:$<BOOL:$<TARGET_PROPERTY:ATREST_STATIC_OPENSSL>>,${archives},OpenSSL::SSL>")
find_package(pugixml REQUIRED CONFIG)
find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)
# The shared libarchive loads libxml2, ICU and ten more libraries, which adds milliseconds to every
# start. Its tar reader alone needs none of them.
find_path(ATREST_LIBARCHIVE_INCLUDE archive_entry.h REQUIRED)
find_library(ATREST_LIBARCHIVE NAMES libarchive.a archive REQUIRED)
mark_as_advanced(ATREST_LIBARCHIVE_INCLUDE ATREST_LIBARCHIVE)
add_library(atrest::archive UNKNOWN IMPORTED GLOBAL)
set_target_properties(atrest::archive PROPERTIES
  IMPORTED_LOCATION ${ATREST_LIBARCHIVE}
  INTERFACE_INCLUDE_DIRECTORIES ${ATREST_LIBARCHIVE_INCLUDE}
  INTERFACE_LINK_LIBRARIES ZLIB::ZLIB)
find_path(ATREST_HIGHWAYHASH_INCLUDE highwayhash/c_bindings.h REQUIRED)
find_library(ATREST_HIGHWAYHASH highwayhash REQUIRED)
mark_as_advanced(ATREST_HIGHWAYHASH_INCLUDE ATREST_HIGHWAYHASH)
add_library(atrest::highwayhash UNKNOWN IMPORTED GLOBAL)
set_target_properties(atrest::highwayhash PROPERTIES
  IMPORTED_LOCATION ${ATREST_HIGHWAYHASH}
  INTERFACE_INCLUDE_DIRECTORIES ${ATREST_HIGHWAYHASH_INCLUDE})
# Only the headers of libpq and libmariadb are needed; reference/database loads the libraries.
find_path(ATREST_LIBPQ_INCLUDE libpq-fe.h PATH_SUFFIXES postgresql REQUIRED)
find_path(ATREST_LIBMARIADB_INCLUDE mariadb_stmt.h PATH_SUFFIXES mariadb mysql REQUIRED)
mark_as_advanced(ATREST_LIBPQ_INCLUDE ATREST_LIBMARIADB_INCLUDE)

# The Python that runs our scripts: where there are tests, the first that has python3-cryptography.
set(needed sys)
if(ATREST_TESTS)
  find_package(GTest REQUIRED CONFIG)
  find_package(Protobuf REQUIRED)
  find_package(rapidcheck REQUIRED CONFIG)
  set(needed cryptography)
endif()
foreach(candidate IN ITEMS /usr/bin/python3 python3)
  execute_process(COMMAND ${candidate} -c "import ${needed}"
                  RESULT_VARIABLE failed OUTPUT_QUIET ERROR_QUIET)
  if(NOT failed)
    set(ATREST_PYTHON ${candidate})
    break()
  endif()
endforeach()
if(NOT ATREST_PYTHON)
  message(FATAL_ERROR "No python3 here can import ${needed}: run ci/install.sh")
endif()
# Tests also start it as "python3", because the shim of a version manager takes far longer to start.
if(ATREST_TESTS AND IS_ABSOLUTE ${ATREST_PYTHON})
  set(ATREST_TEST_PATH ${CMAKE_BINARY_DIR}/python)
  file(MAKE_DIRECTORY ${ATREST_TEST_PATH})
  file(CREATE_LINK ${ATREST_PYTHON} ${ATREST_TEST_PATH}/python3 SYMBOLIC)
endif()

# A hundred programs are linked: mold takes a third of the time for each. Version 1.10 aborts on
# position-independent code that is instrumented for libFuzzer.
include(CheckLinkerFlag)
if(ATREST_LIBFUZZER)
  set(ATREST_MOLD OFF)
else()
  check_linker_flag(CXX -fuse-ld=mold ATREST_MOLD)
endif()
if(ATREST_MOLD)
  add_link_options(-fuse-ld=mold)
  # The first definition of an inline function is the one that is used. Tests are not optimised, so
  # their objects come behind the libraries, which they would slow down to a sixth otherwise.
  set(CMAKE_CXX_LINK_EXECUTABLE "<CMAKE_CXX_COMPILER> <FLAGS> <CMAKE_CXX_LINK_FLAGS> <LINK_FLAGS> \
<LINK_LIBRARIES> <OBJECTS> -o <TARGET>")
endif()
