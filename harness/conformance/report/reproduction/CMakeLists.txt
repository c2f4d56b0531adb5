foreach(name IN ITEMS steps server jetstream stan adapter)
  file(READ shell/${name}.sh ATREST_SHELL_${name})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS shell/${name}.sh)
endforeach()
configure_file(shell_functions.cc.in shell_functions.cc @ONLY)

atrest_library(harness_conformance_report_reproduction
  SOURCES client_commands.cc failure_folder.cc inquiry.cc payload_lines.cc report_page.cc script.cc
          server_commands.cc ${CMAKE_CURRENT_BINARY_DIR}/shell_functions.cc
  DEPS harness_base harness_conformance_execute harness_drivers_jetstream harness_drivers_server
       harness_drivers_stdio harness_scenario harness_scenario_verdict reference_base reference_env
       nlohmann_json::nlohmann_json)
