atrest_library(harness_conformance_report
  SOURCES comparison.cc console_reporter.cc console_scorecard.cc console_text.cc
          counterexample.cc difference.cc outcome.cc
          crash_report.cc explanation.cc formats.cc github_reporter.cc html_data.cc html_detail.cc
          html_reporter.cc html_scorecard.cc json_reporter.cc junit_reporter.cc markdown_reporter.cc
          scorecard.cc short_histories.cc crash_summary.cc steps_of_harm.cc
  TESTS findings_test.cc html_test.cc report_test.cc scorecard_test.cc texts_test.cc
        steps_of_harm_test.cc
  DEPS harness_base harness_conformance_policy harness_conformance_suite harness_scenario_verdict
       nlohmann_json::nlohmann_json pugixml::pugixml)
