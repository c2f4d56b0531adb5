atrest_library(harness_conformance_oracles_model
  SOURCES expectation.cc ideal.cc ideal_damage.cc ideal_mode.cc ideal_read.cc log_wording.cc
          model.cc model_deletion.cc model_disk.cc model_doubt.cc model_owed.cc model_read.cc
          show.cc jetstream/admission.cc jetstream/consumer.cc jetstream/consumer_numbers.cc
          jetstream/definitions.cc jetstream/message.cc jetstream/message_log.cc jetstream/model.cc
          jetstream/model_clients.cc jetstream/model_definitions.cc jetstream/model_interrupts.cc
          jetstream/model_listed.cc jetstream/model_overlap.cc jetstream/model_state.cc
          jetstream/mqtt.cc jetstream/rules.cc jetstream/state_rules.cc jetstream/stream.cc
          jetstream/stream_arrivals.cc jetstream/stream_consumers.cc jetstream/stream_impacts.cc
          jetstream/stream_numbers.cc jetstream/stream_overlap.cc jetstream/stream_reads.cc
          jetstream/subjects.cc
  TESTS expectation_test.cc ideal_mode_test.cc ideal_test.cc log_wording_test.cc
        model_deletion_test.cc model_doubt_test.cc model_test.cc show_test.cc
        jetstream/consumer_test.cc jetstream/known_server_test.cc jetstream/lookups_test.cc
        jetstream/model_clients_test.cc jetstream/model_listed_test.cc
        jetstream/model_overlap_test.cc jetstream/model_state_test.cc jetstream/model_test.cc
        jetstream/stream_arrivals_test.cc jetstream/stream_impacts_test.cc jetstream/stream_test.cc
  DEPS harness_scenario harness_scenario_verdict)
