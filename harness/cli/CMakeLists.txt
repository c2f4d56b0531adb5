# What the commands of both products use.
atrest_library(harness_cli
  SOURCES key_options.cc root.cc
  DEPS harness_base_options harness_stores reference_base reference_env)

atrest_executable(atrest
  SOURCES help_page.cc help_texts.cc main.cc number_values.cc option_texts.cc parser.cc
  DEPS harness_base harness_base_options harness_cli_conformance harness_cli_tools
       harness_drivers_process harness_scenario_verdict harness_stores harness_stores_keys
       reference_base reference_env CLI11::CLI11)

# From the program to the data that is installed with it, see packaging/CMakeLists.txt.
file(RELATIVE_PATH data ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_DATADIR}/atrest)
set_source_files_properties(root.cc PROPERTIES COMPILE_DEFINITIONS ATREST_INSTALLED_DATA="${data}")
