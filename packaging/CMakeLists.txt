# What is installed: the three programs, what they read (scenarios, fixtures, target files, lists of
# known failures) in the one folder that they find from where they stand, the two libraries,
# manual pages, completions and the CMake package. Tests and what only they read stay behind. The
# tree may be moved as one.

set(data ${CMAKE_INSTALL_DATADIR}/atrest)
set(package ${CMAKE_INSTALL_DATADIR}/cmake/atrest)

# programs.cmake builds the same programs for a project that includes the source.
install(TARGETS atrest atrest-server atrest-load RUNTIME)
install(TARGETS atrest_embedded LIBRARY COMPONENT embedded)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/harness/embedded/include/ TYPE INCLUDE COMPONENT embedded)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/harness/embedded/example/
        DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples/embedded)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/harness/properties/include/ TYPE INCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/harness/properties/example/
        DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples/properties)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios DESTINATION ${data})
foreach(fixture IN ITEMS cluster damage snapshots stores transcripts)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/fixtures/${fixture} DESTINATION ${data}/fixtures)
endforeach()
install(DIRECTORY ${PROJECT_SOURCE_DIR}/fixtures/jetstream/2.9.10/aes/store
        DESTINATION ${data}/fixtures/jetstream/2.9.10/aes)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/harness/targets ${PROJECT_SOURCE_DIR}/harness/workloads
        DESTINATION ${data}/harness FILES_MATCHING PATTERN "*.json")
install(DIRECTORY monitoring DESTINATION ${data} PATTERN "*_test.yml" EXCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/adapters/ DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples
        PATTERN "*_test.py" EXCLUDE PATTERN testing EXCLUDE PATTERN __pycache__ EXCLUDE
        PATTERN kit EXCLUDE)
# atrest needs the kit to run adapters, and some systems install no documentation.
install(FILES ${PROJECT_SOURCE_DIR}/adapters/kit/atrest_adapter.py DESTINATION ${data}/adapters/kit)
install(FILES ${PROJECT_SOURCE_DIR}/README.md ${PROJECT_SOURCE_DIR}/CHANGELOG.md
              ${PROJECT_SOURCE_DIR}/CONTRIBUTING.md
        DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/ci/examples DESTINATION ${CMAKE_INSTALL_DOCDIR}/ci
        PATTERN "*_test.py" EXCLUDE PATTERN __pycache__ EXCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DOCDIR} OPTIONAL)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/reference/spec
        DESTINATION ${CMAKE_INSTALL_DOCDIR}/reference)
# The manual and CONTRIBUTING.md link to the notes in these folders.
foreach(folder IN ITEMS ci/jobs ci/servers reference/server harness/conformance
        harness/conformance/cases/suite harness/conformance/decide/policy
        harness/conformance/execute/simulator harness/conformance/oracles
        harness/conformance/oracles/run harness/conformance/tasks/compare
        harness/conformance/tasks/exhaustive harness/conformance/testing/prove)
  install(FILES ${PROJECT_SOURCE_DIR}/${folder}/README.md
          DESTINATION ${CMAKE_INSTALL_DOCDIR}/${folder})
endforeach()
# The manual links to these folders by their paths in the checkout.
file(RELATIVE_PATH scenarios ${CMAKE_INSTALL_FULL_DOCDIR}
     ${CMAKE_INSTALL_FULL_DATADIR}/atrest/scenarios)
file(CREATE_LINK ${scenarios} ${CMAKE_CURRENT_BINARY_DIR}/scenarios SYMBOLIC)
file(CREATE_LINK examples ${CMAKE_CURRENT_BINARY_DIR}/adapters SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/scenarios ${CMAKE_CURRENT_BINARY_DIR}/adapters
        DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright)

# The programs say themselves what options they have; where they cannot run here there are no pages.
if((NOT CMAKE_CROSSCOMPILING OR CMAKE_CROSSCOMPILING_EMULATOR) AND NOT ATREST_SYNTAX_ONLY)
  set(texts ${CMAKE_CURRENT_BINARY_DIR}/texts)
  add_custom_command(OUTPUT ${texts}/made
    COMMAND ${CMAKE_COMMAND} -E rm -rf ${texts}
    COMMAND ${CMAKE_COMMAND} -E env PYTHONDONTWRITEBYTECODE=1
            ${ATREST_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/make_texts.py
            ${texts} ${PROJECT_VERSION} $<TARGET_FILE:atrest> $<TARGET_FILE:atrest-server>
            $<TARGET_FILE:atrest-load> -- ${CMAKE_CROSSCOMPILING_EMULATOR}
    COMMAND ${CMAKE_COMMAND} -E touch ${texts}/made
    DEPENDS atrest atrest-server atrest-load make_texts.py manual_page.py completion.py
    VERBATIM)
  add_custom_target(texts ALL DEPENDS ${texts}/made)
  atrest_label_target(texts script)
  install(DIRECTORY ${texts}/man/ DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
  install(DIRECTORY ${texts}/bash/
          DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
  # Debian's zsh looks for those of packages in a folder of their own.
  install(CODE "
    set(folder site-functions)
    if(CMAKE_INSTALL_PREFIX MATCHES [[/usr$]])
      set(folder vendor-completions)
    endif()
    file(INSTALL DESTINATION \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}/zsh/\${folder}\"
         TYPE DIRECTORY FILES \"${texts}/zsh/\")")
  install(DIRECTORY ${texts}/fish/ DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
endif()

# The launcher of the portable archive, see portable/make_archive.py. Sanitizers cannot link
# statically, and only `ci/run.py portable` and the tests need a static C library.
if(NOT ATREST_SANITIZE)
  add_executable(portable_launcher EXCLUDE_FROM_ALL portable/launcher.cc)
  target_link_options(portable_launcher PRIVATE -static -s)
  if(ATREST_TESTS)
    set_target_properties(portable_launcher PROPERTIES EXCLUDE_FROM_ALL OFF)
    atrest_label_target(portable_launcher script)
  endif()
endif()

include(CMakePackageConfigHelpers)
configure_package_config_file(atrestConfig.cmake.in atrestConfig.cmake
  INSTALL_DESTINATION ${package}
  PATH_VARS CMAKE_INSTALL_BINDIR CMAKE_INSTALL_INCLUDEDIR CMAKE_INSTALL_LIBDIR data
  NO_CHECK_REQUIRED_COMPONENTS_MACRO)
write_basic_package_version_file(atrestConfigVersion.cmake
  COMPATIBILITY SameMajorVersion ARCH_INDEPENDENT)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/atrestConfig.cmake
              ${CMAKE_CURRENT_BINARY_DIR}/atrestConfigVersion.cmake
              conformance_test.cmake properties.cmake
        DESTINATION ${package})

include(debian.cmake)
