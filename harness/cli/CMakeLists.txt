# What the commands of both products use.
atrest_library(harness_cli
  SOURCES key_options.cc quick_build.cc
  DEPS harness_base harness_base_options harness_stores_keys reference_base reference_env)
target_compile_definitions(harness_cli PRIVATE $<$<BOOL:${ATREST_QUICK}>:ATREST_QUICK>)

# All of a program except for its commands.
atrest_commands(harness_cli_program
  SOURCES help_page.cc help_texts.cc number_values.cc option_texts.cc
          overwrite_check.cc parser.cc program.cc root.cc
  DEPS harness_base harness_base_options harness_drivers_process harness_scenario_verdict
       harness_stores_sql reference_base reference_env CLI11::CLI11)

atrest_executable(atrest
  SOURCES commands.cc
  DEPS harness_cli_conformance harness_cli_program harness_cli_tools)

# From the program to the data that is installed with it, see packaging/CMakeLists.txt.
file(RELATIVE_PATH data ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_DATADIR}/atrest)
target_compile_definitions(harness_cli_program PRIVATE ATREST_INSTALLED_DATA="${data}")
