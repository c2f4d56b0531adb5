file(READ page/page.css ATREST_PAGE_STYLE)
file(READ page/page.js ATREST_PAGE_SCRIPT)
configure_file(page_assets.cc.in page_assets.cc @ONLY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS page/page.css page/page.js)
configure_file(version.cc.in version.cc @ONLY)

atrest_library(harness_base
  SOURCES conclusion.cc input_file.cc markdown.cc packed_json.cc paragraphs.cc parse_json.cc
          print_json.cc printable.cc redactor.cc table.cc terminal.cc text.cc text_parts.cc
          machine.cc threads.cc text_peeling.cc unescaped_text.cc
          ${CMAKE_CURRENT_BINARY_DIR}/page_assets.cc ${CMAKE_CURRENT_BINARY_DIR}/version.cc
  TESTS machine_test.cc
        conclusion_test.cc parse_json_test.cc redactor_test.cc text_test.cc threads_test.cc
  DEPS reference_base reference_env nlohmann_json::nlohmann_json Threads::Threads)
