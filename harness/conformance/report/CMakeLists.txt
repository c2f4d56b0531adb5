atrest_library(harness_conformance_report
  SOURCES comparison.cc console_reporter.cc console_scorecard.cc console_text.cc counterexample.cc
          crash_report.cc crash_summary.cc difference.cc explanation.cc formats.cc
          github_reporter.cc html_data.cc html_detail.cc html_reporter.cc html_scorecard.cc
          json_reporter.cc junit_reporter.cc markdown_reporter.cc outcome.cc scorecard.cc
          short_histories.cc steps_of_harm.cc
  TESTS findings_test.cc html_test.cc report_test.cc scorecard_test.cc steps_of_harm_test.cc
        texts_test.cc
  DEPS harness_base harness_conformance_cases_suite harness_conformance_decide_policy
       harness_scenario_verdict reference_base nlohmann_json::nlohmann_json pugixml::pugixml
  TEST_DEPS reference_env)
