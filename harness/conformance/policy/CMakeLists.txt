atrest_library(harness_conformance_policy
  SOURCES attempts.cc baseline.cc causes.cc decision.cc defect_match.cc defect_record.cc disputes.cc
          difference.cc exit_code.cc failure.cc
          known_failures.cc known_failures_update.cc list_choice.cc lists.cc
          list_entry.cc list_update.cc quoted_entry.cc
          question.cc rows.cc same_failure.cc
          listed_failures.cc row_needs.cc
          facts.cc undeclared_evidence.cc
  TESTS attempts_test.cc baseline_test.cc causes_test.cc defect_match_test.cc defect_record_test.cc
        difference_test.cc disputes_test.cc exit_code_test.cc
        known_failures_test.cc known_findings_test.cc list_choice_test.cc named_defects_test.cc
        listed_failures_test.cc loss_forms_test.cc rules_test.cc unmeasured_test.cc
  DEPS harness_base harness_conformance_suite harness_drivers_server harness_scenario
       harness_scenario_verdict reference_base reference_env nlohmann_json::nlohmann_json)
