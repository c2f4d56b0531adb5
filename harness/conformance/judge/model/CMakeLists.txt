atrest_library(harness_conformance_judge_model
  SOURCES expectation.cc ideal.cc ideal_damage.cc ideal_mode.cc ideal_read.cc model.cc
          model_disk.cc model_doubt.cc model_read.cc show.cc jetstream/model.cc jetstream/stream.cc
  TESTS expectation_test.cc ideal_mode_test.cc ideal_test.cc model_doubt_test.cc model_test.cc
        show_test.cc jetstream/model_test.cc
  DEPS harness_scenario harness_scenario_verdict)
