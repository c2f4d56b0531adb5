atrest_library(harness_conformance_decide_policy
  SOURCES attempts.cc baseline.cc causes.cc decision.cc defect_match.cc defect_record.cc
          difference.cc disputes.cc exit_code.cc facts.cc failure.cc known_failures.cc
          known_failures_update.cc list_choice.cc list_entry.cc list_update.cc listed_failures.cc
          lists.cc question.cc quoted_entry.cc category_needs.cc categories.cc same_failure.cc
          undeclared_evidence.cc intended.cc rematch.cc sought_finding.cc
  TESTS attempts_test.cc baseline_test.cc causes_test.cc defect_match_test.cc defect_record_test.cc
        difference_test.cc disputes_test.cc exit_code_test.cc known_failures_test.cc
        known_findings_test.cc list_choice_test.cc listed_failures_test.cc loss_forms_test.cc
        named_defects_test.cc rules_test.cc unmeasured_test.cc intended_test.cc rematch_test.cc
        sought_finding_test.cc
  DEPS harness_base harness_conformance_cases_suite harness_drivers_server harness_scenario
       harness_scenario_verdict reference_base reference_env)
