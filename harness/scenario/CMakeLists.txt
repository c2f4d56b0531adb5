atrest_library(harness_scenario
  SOURCES codecs.cc describe.cc expectations.cc json_cursor.cc kinds.cc known_store.cc loader.cc
          members.cc needs.cc print.cc requirements.cc scenario.cc series.cc settings.cc
          settings_json.cc sql.cc step_order.cc jetstream/buckets.cc jetstream/describe.cc
          jetstream/members.cc partition.cc library_wording.cc history_facts.cc
          jetstream/old_stores.cc absence.cc overlap.cc
          jetstream/neutral_options.cc jetstream/block_members.cc jetstream/blocks.cc
          observables.cc describe_tampering.cc encryption_change.cc
  TESTS documents_test.cc known_store_test.cc loader_test.cc print_test.cc
        jetstream/members_test.cc library_wording_test.cc jetstream/old_stores_test.cc
        jetstream/block_members_test.cc
  DEPS harness_base harness_scenario_verdict reference_base nlohmann_json::nlohmann_json)
