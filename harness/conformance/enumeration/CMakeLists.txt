atrest_library(harness_conformance_enumeration
  SOURCES assessment.cc channel_vocabulary.cc course_recorder.cc effects.cc enumerate.cc gauge.cc
          histories.cc leak_watch.cc saved_store.cc store_plan.cc store_runs.cc
          stream_vocabulary.cc tally.cc trials.cc
  TESTS effects_test.cc histories_test.cc
  DEPS harness_base harness_conformance_engine harness_conformance_fuzz_campaign
       harness_conformance_fuzz_compare harness_conformance_fuzz_shrink harness_conformance_judge
       harness_conformance_judge_disk harness_conformance_judge_model harness_conformance_policy
       harness_conformance_runner
       harness_drivers_process harness_drivers_server harness_nats harness_scenario
       harness_scenario_verdict reference_base reference_env nlohmann_json::nlohmann_json)
