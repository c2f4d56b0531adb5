set(register ${PROJECT_SOURCE_DIR}/scenarios/requirements.json)
set(generator ${PROJECT_SOURCE_DIR}/cmake/requirement_table.py)
set(table ${CMAKE_CURRENT_BINARY_DIR}/requirement_table.cc)
execute_process(COMMAND ${ATREST_PYTHON} ${generator} ${register} ${table}.new
                COMMAND_ERROR_IS_FATAL ANY)
file(COPY_FILE ${table}.new ${table} ONLY_IF_DIFFERENT)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${register} ${generator})

atrest_library(harness_scenario_verdict
  SOURCES bound.cc check.cc finding.cc identity.cc impact.cc message_pattern.cc observation.cc
          requirement_traits.cc stable_text.cc verdict.cc weight.cc ${table}
  DEPS reference_base
  TESTS check_test.cc finding_test.cc identity_test.cc message_pattern_test.cc
        verdict_test.cc weight_test.cc)
