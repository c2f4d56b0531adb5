# Tests that are scripts: of the tree itself, of the fixtures, and of the programs as their users
# meet them. A *_test.py that is not named here is an error. What needs more than half a minute of
# processor time has the label "long", and a test that starts nats-server needs the label
# "nats-server" (test_labels.cmake).

# ./ci/test runs only these, so that it stays short. They use every command at least once.
set(ATREST_FIRST_SCRIPTS
  tidy citations scenarios_tree fixtures_manifest quick_build_test each_command demo_test
  adapter_guide adapter_kit simulated_hashes server_process server_cluster compare_program
  inspect_program audit_program rescue_program reseal_program restore_program move_program)

# .ci/run runs these only with the newer of its two servers. They take long, or test how atrest
# treats a planted fault or a report, not what a release does.
set(ATREST_ONE_SERVER_SCRIPTS
  every_command short_histories_jetstream two_builds two_builds_steady_harm
  baseline_jetstream harm_table foreign_server demo_program
  ci_examples exit_codes stored_formats gating_unmeasured block_effects gate disk_space
  findings_program secured_target saved_failures containers portable failing_hooks replay_answer
  programs_as_targets noise option_spellings packaging_nats_server false_successes_jetstream
  bench_program corpus_job register_job ci_job crosscheck saved_regression recovered_state
  shared_cluster rehearse_program key_setups replay_defect manual overlap own_format
  server_partitions ways_to_run_jetstream known_defects)

# Only the scripts compile some examples and headers. They use g++, which must accept every file.
set(gnu_compiler ${CMAKE_CXX_COMPILER})
find_program(ATREST_GNU_COMPILER g++)
if(ATREST_QUICK AND ATREST_GNU_COMPILER)
  set(gnu_compiler ${ATREST_GNU_COMPILER})
endif()

atrest_python_test(tidy SCRIPT ci/lint/tidy.py)
atrest_python_test(tidy_test SCRIPT ci/lint/tidy_test.py)
atrest_python_test(unity_groups_test SCRIPT cmake/unity_groups_test.py)
atrest_python_test(suite_tests_test SCRIPT cmake/suite_tests_test.py
  ARGS ${CMAKE_CTEST_COMMAND} ${CMAKE_COMMAND})
atrest_python_test(machine_test SCRIPT ci/jobs/machine_test.py)
set(demo_test SCRIPT ci/jobs/demo_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(demo_test ${demo_test} StandInTest)
atrest_python_test(demo_program ${demo_test} RealProgramTest LABELS nats-server)
atrest_python_test(quick_build_test SCRIPT ci/jobs/quick_build_test.py)
atrest_python_test(affected_test SCRIPT ci/jobs/affected_test.py)
atrest_python_test(check_test SCRIPT ci/jobs/check_test.py)
atrest_python_test(gates_test SCRIPT ci/jobs/gates_test.py)
atrest_python_test(jobs_test SCRIPT ci/jobs/jobs_test.py ARGS "$<TARGET_FILE_DIR:atrest>")
atrest_python_test(sanitizer_reports_test SCRIPT ci/jobs/sanitizer_reports_test.py
  ARGS "${CMAKE_CXX_COMPILER} ${CMAKE_EXE_LINKER_FLAGS}")
atrest_python_test(install_test SCRIPT ci/jobs/install_test.py)
atrest_python_test(lint_cpp_test SCRIPT ci/lint/lint_cpp_test.py)
atrest_python_test(instructions_test SCRIPT ci/lint/instructions_test.py)
atrest_python_test(defect_pages_test SCRIPT ci/data/defect_pages_test.py)
atrest_python_test(schema_pages_test SCRIPT ci/data/schema_pages_test.py)
atrest_python_test(supplied_ranges SCRIPT ci/data/supplied_lists_test.py)
atrest_python_test(register_job SCRIPT ci/servers/register_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(corpus_job SCRIPT ci/servers/corpus_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(citations SCRIPT ci/lint/citations.py)
atrest_python_test(citations_test SCRIPT ci/lint/citations_test.py)
atrest_python_test(page_index SCRIPT ci/lint/page_index_test.py)
atrest_python_test(manual SCRIPT harness/tests/usage/manual_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(each_command SCRIPT harness/tests/usage/commands_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<IF:$<BOOL:${ATREST_QUICK}>,quick,optimised>" LABELS nats-server)
set(limits_test SCRIPT harness/tests/usage/limits_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(limits ${limits_test} LimitsTest PipeTest)
atrest_python_test(limits_long ${limits_test} LongLimitsTest LABELS long)
atrest_python_test(exit_codes SCRIPT harness/tests/usage/exit_codes_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(scenarios_tree SCRIPT ci/data/scenarios_tree.py)
atrest_python_test(scenarios_tree_test SCRIPT ci/data/scenarios_tree_test.py)
atrest_python_test(fixtures_manifest SCRIPT fixtures/verify.py)
atrest_python_test(fixtures_manifest_test SCRIPT fixtures/verify_test.py)
atrest_python_test(fixtures_transcripts SCRIPT fixtures/transcripts_test.py)
atrest_python_test(stored_formats SCRIPT harness/tests/usage/stored_formats_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(second_opinion SCRIPT harness/tests/tools/second_opinion_test.py
  ARGS "$<TARGET_FILE:atrest>")
set(regression_test SCRIPT harness/tests/conformance/saved_regression_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(saved_regression ${regression_test} QuickTest LABELS nats-server)
atrest_python_test(saved_regression_long ${regression_test} LongTest LABELS nats-server long)
atrest_python_test(judged_runs SCRIPT harness/tests/conformance/judged_test.py
  ARGS "$<TARGET_FILE:atrest>")
set(own_stores_test SCRIPT harness/tools/inspect/own_stores_test.py
  ARGS "$<TARGET_FILE:harness_tools_inspect_readers_test>" "$<TARGET_FILE:atrest>")
atrest_python_test(own_stores ${own_stores_test} inproc)
atrest_python_test(own_stores_of_server ${own_stores_test} reference
  crypto/round_trip crypto/durable)
atrest_python_test(all_stores_of_server ${own_stores_test} reference LABELS long)
atrest_python_test(jetstream_readers_agree SCRIPT harness/stores/jetstream/readers_agree_test.py
  ARGS "$<TARGET_FILE:atrest>")
set(samples_test SCRIPT harness/tools/analysis/samples_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(finding_samples ${samples_test} without-server)
atrest_python_test(finding_samples_nats_server ${samples_test} with-server LABELS nats-server)
atrest_python_test(export_served SCRIPT harness/tools/export/jetstream/served_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(archives SCRIPT harness/tools/export/jetstream/archives_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(checks SCRIPT ci/data/checks_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(compare_program SCRIPT harness/tests/conformance/compare_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(fuzz_program SCRIPT harness/tests/conformance/fuzz_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(atrest_program SCRIPT harness/tests/usage/atrest_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(inspect_program SCRIPT harness/tests/tools/inspect_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(json_members SCRIPT harness/tests/tools/json_members_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" LABELS nats-server)
atrest_python_test(rescue_program SCRIPT harness/tests/tools/rescue_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(rescue_nodes SCRIPT harness/tests/tools/rescue_nodes_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(encrypted_twice SCRIPT harness/tests/tools/encrypted_twice_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(audit_program SCRIPT harness/tests/tools/audit_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(audit_monitoring SCRIPT harness/tests/tools/audit_monitoring_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(reseal_program SCRIPT harness/tests/tools/reseal_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" LABELS nats-server)
atrest_python_test(store_safety SCRIPT harness/tests/tools/store_safety_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(volumes SCRIPT harness/tests/tools/volumes_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(bench_program SCRIPT harness/tests/conformance/bench_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(key_setups SCRIPT harness/tests/tools/key_setups_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" LABELS nats-server)
atrest_python_test(stale_node SCRIPT harness/tests/tools/stale_node_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(changing_stores SCRIPT harness/tests/tools/changing_store_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(large_stores SCRIPT harness/tests/tools/large_store_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(move_target SCRIPT harness/tests/tools/move_target_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(move_program SCRIPT harness/tests/tools/move_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(restore_program SCRIPT harness/tests/tools/restore_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(recovery_advice SCRIPT harness/tests/tools/recovery_advice_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(key_syntax SCRIPT harness/tests/tools/key_syntax_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(returned_messages SCRIPT harness/tests/tools/returned_messages_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(miswritten_blocks SCRIPT harness/tests/tools/miswritten_blocks_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(conservation SCRIPT harness/tests/tools/conservation_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(further_inputs SCRIPT harness/tests/tools/further_inputs_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(older_copies SCRIPT harness/tests/tools/older_copies_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(safe_defaults SCRIPT harness/tests/tools/safe_defaults_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" LABELS nats-server)
atrest_python_test(named_streams SCRIPT harness/tests/tools/named_streams_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(removals SCRIPT harness/tests/tools/removals_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(recovery_guide SCRIPT harness/tests/tools/recovery_guide_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(restore_origins SCRIPT harness/tests/tools/origins_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(login_program SCRIPT harness/tests/tools/login_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
set(sql_tools_test SCRIPT harness/tests/tools/sql_tools_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" "$<TARGET_FILE:atrest-database>")
atrest_python_test(sql_tools ${sql_tools_test} DumpTest LiveTest)
atrest_python_test(sql_move ${sql_tools_test} MoveTest LABELS nats-server)
atrest_python_test(audit_stan SCRIPT harness/tests/tools/audit_stan_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-database>")
atrest_python_test(stan_releases SCRIPT harness/tests/tools/stan_releases_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(secured_plans SCRIPT harness/tests/tools/secured_plans_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
set(rehearse_test SCRIPT harness/tests/tools/rehearse_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(rehearse_program ${rehearse_test} JetstreamTest ObservationTest
  LABELS nats-server)
atrest_python_test(rehearse_stan ${rehearse_test} StanTest RefusedTest)
atrest_python_test(operator_mode SCRIPT harness/tests/tools/operator_mode_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(unset_variables SCRIPT harness/tests/tools/unset_variables_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(reproduce_program SCRIPT harness/tests/conformance/reproduce_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(file_harm SCRIPT harness/tests/conformance/file_harm_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(simulate_program SCRIPT harness/tests/conformance/simulate_test.py
                   ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(simulated_hashes SCRIPT harness/tests/conformance/simulated_hashes.py
                   ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(continued_clusters SCRIPT harness/conformance/execute/simulator/continued_test.py
  ARGS "$<TARGET_FILE:harness_conformance_execute_simulator_test>" "$<TARGET_FILE:atrest>")
atrest_python_test(database_instance SCRIPT harness/drivers/database/instance_test.py
  ARGS "$<TARGET_FILE:atrest-database>")
atrest_python_test(option_spellings SCRIPT harness/tests/usage/options_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(store_output SCRIPT harness/tests/tools/store_output_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(stranger SCRIPT harness/tests/conformance/stranger_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
set(store_option_test SCRIPT harness/tests/conformance/store_option_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(store_option ${store_option_test} StoreOptionTest)
atrest_python_test(suite_on_postgres ${store_option_test} SuiteTest.test_postgres LABELS long)
atrest_python_test(suite_on_mysql ${store_option_test} SuiteTest.test_mysql LABELS long)
atrest_python_test(run_program SCRIPT harness/tests/conformance/run_test.py
  ARGS "$<TARGET_FILE:atrest>")
set(rows_test SCRIPT harness/tests/conformance/rows_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(rows_by_name ${rows_test} RowsTest)
atrest_python_test(programs_as_targets ${rows_test} ProgramsTest LABELS nats-server)
atrest_python_test(file_calls SCRIPT harness/tests/conformance/file_calls_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
set(crash_test SCRIPT harness/tests/conformance/crash_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(crash_program ${crash_test} CrashTest)
atrest_python_test(crash_jetstream ${crash_test} JetstreamTest LABELS nats-server)
atrest_python_test(disk_space SCRIPT harness/tests/conformance/disk_space_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(saved_failures SCRIPT harness/tests/conformance/saved_failure_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
set(ci_job_test SCRIPT harness/tests/conformance/ci_job_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(ci_job ${ci_job_test} JetstreamTest LABELS nats-server)
atrest_python_test(ci_job_reference ${ci_job_test} ReferenceTest)
set(gating_test SCRIPT harness/tests/conformance/gating_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(gating ${gating_test} ShardsTest UpdateTest)
atrest_python_test(gate SCRIPT harness/tests/conformance/gate_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(gating_unmeasured ${gating_test} UnmeasuredTest LABELS nats-server)
set(baseline_test SCRIPT harness/tests/conformance/baseline_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(baseline ${baseline_test} AdapterTest)
atrest_python_test(baseline_jetstream ${baseline_test} JetstreamTest LABELS nats-server)
set(every_command_test SCRIPT harness/tests/conformance/every_command_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(every_command ${every_command_test} SampleTest LABELS nats-server)
atrest_python_test(every_command_whole ${every_command_test} WholeTest LABELS long nats-server)
set(harm_table_test SCRIPT harness/tests/conformance/harm_table_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(harm_table ${harm_table_test} SampleTest LABELS nats-server)
atrest_python_test(harm_table_whole ${harm_table_test} WholeTest LABELS long nats-server)
set(two_builds_test SCRIPT harness/tests/conformance/two_builds_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(two_builds ${two_builds_test} AnswersTest LABELS nats-server)
atrest_python_test(two_builds_steady_harm ${two_builds_test} SteadyHarmTest LABELS nats-server)
atrest_python_test(two_builds_rare_harm ${two_builds_test} RareHarmTest LABELS long nats-server)
atrest_python_test(two_builds_faulty_baseline ${two_builds_test} FaultyBaselineTest
  LABELS long nats-server)
atrest_python_test(recovered_state SCRIPT harness/tests/conformance/recovered_state_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
set(short_histories_test SCRIPT harness/tests/conformance/short_histories_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(short_histories ${short_histories_test} AdapterTest ReportTest)
atrest_python_test(short_histories_rare_loss ${short_histories_test} RareLossTest LABELS long)
atrest_python_test(short_histories_jetstream ${short_histories_test} JetstreamTest
  LABELS nats-server)
atrest_python_test(short_histories_values ${short_histories_test} ValuesTest
  LABELS long nats-server)
atrest_python_test(known_defects SCRIPT harness/tests/conformance/known_defects_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(stan_bounds SCRIPT harness/tests/conformance/stan_bounds_test.py
  ARGS "$<TARGET_FILE:atrest>")
set(harm_test SCRIPT harness/tests/conformance/harm_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(harm ${harm_test} HarmTest)
atrest_python_test(harm_in_whole_rows ${harm_test} LongTest LABELS long)
set(other_builds_test SCRIPT harness/tests/conformance/other_builds_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(other_builds ${other_builds_test} DifferenceTest FormatTest ReportTest)
atrest_python_test(own_snapshot ${other_builds_test} SnapshotTest)
# On a busy machine, the cluster of this test can stop answering if it is not optimised.
set_tests_properties(own_snapshot PROPERTIES RUN_SERIAL ON COST 400)
set(ways_to_run_test SCRIPT harness/tests/conformance/ways_to_run_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(ways_to_run ${ways_to_run_test} StreamingTest)
atrest_python_test(ways_to_run_jetstream ${ways_to_run_test} JetstreamTest LABELS nats-server)
atrest_python_test(replay_defect SCRIPT harness/tests/conformance/replay_defect_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(replay_answer SCRIPT harness/tests/conformance/replay_answer_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
set(false_successes_test SCRIPT harness/tests/conformance/false_successes_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(false_successes ${false_successes_test} RefusingTargetTest BenchTest)
atrest_python_test(false_successes_jetstream ${false_successes_test}
  RefusedWorkloadTest PlaintextTest LABELS nats-server)
atrest_python_test(shared_cluster SCRIPT harness/tests/conformance/shared_cluster_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(named_defects SCRIPT harness/tests/conformance/named_defects_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(noise SCRIPT harness/tests/conformance/noise_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(findings_program SCRIPT harness/tests/conformance/findings_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(ci_action SCRIPT ci/action/action_test.py)
atrest_python_test(ci_examples SCRIPT ci/examples/examples_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" LABELS nats-server)
set(secured_target_test SCRIPT harness/tests/conformance/secured_target_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" "$<TARGET_FILE:atrest-load>")
atrest_python_test(secured_target ${secured_target_test} JetstreamTest LABELS nats-server)
atrest_python_test(secured_stan ${secured_target_test} StreamingTest)
atrest_python_test(foreign_server SCRIPT harness/tests/conformance/foreign_server_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(containers SCRIPT harness/tests/conformance/container_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" LABELS nats-server)
set(failing_hooks_test SCRIPT harness/tests/conformance/failing_hooks_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(failing_hooks ${failing_hooks_test} JetstreamTest LABELS nats-server)
atrest_python_test(failing_hooks_stan ${failing_hooks_test} StreamingTest)
atrest_python_test(supplied_lists SCRIPT harness/tests/conformance/supplied_lists_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>" LABELS nats-server)
atrest_python_test(cluster_target SCRIPT harness/conformance/execute/targets/cluster_target_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(cluster_faults SCRIPT harness/tests/conformance/cluster_faults_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(overlap SCRIPT harness/tests/conformance/overlap_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(node_faults SCRIPT harness/tests/conformance/node_faults_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(own_format SCRIPT harness/tests/conformance/own_format_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(block_effects SCRIPT harness/tests/conformance/block_effects_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(jetstream_over_the_wire SCRIPT harness/tests/conformance/jetstream_test.py
  ARGS "$<TARGET_FILE:atrest>" LABELS nats-server)
atrest_python_test(crosscheck SCRIPT harness/tests/tools/crosscheck_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-crosscheck>" "$<TARGET_FILE:atrest-server>"
  LABELS nats-server)
set(reference_test SCRIPT harness/tests/conformance/reference_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(reference_over_the_wire ${reference_test}
  ReferenceTest TargetFileTest NothingIsLeftTest)
atrest_python_test(reference_over_the_wire_long ${reference_test} LongTest LABELS long)
set(adapters_test SCRIPT adapters/adapters_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:example-adapter>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(adapters ${adapters_test} Session Smoke Quick Interrupted Attached Comparison)
atrest_python_test(adapters_suites ${adapters_test} Suites LABELS long)
atrest_python_test(adapter_kit SCRIPT adapters/kit/atrest_adapter_test.py)
set(sqlcipher_test SCRIPT adapters/testing/sqlcipher_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(sqlcipher ${sqlcipher_test} Sample Commands Faulty)
atrest_python_test(sqlcipher_suite ${sqlcipher_test} WholeSuite LABELS long)
atrest_python_test(planted_store SCRIPT adapters/testing/planted_store_test.py
  ARGS "$<TARGET_FILE:atrest>")
set(replicated_log_test SCRIPT adapters/testing/replicated_log_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(replicated_log ${replicated_log_test} ReplicatedLog ClusterEvidence Comparison)
atrest_python_test(replicated_log_long ${replicated_log_test} LongComparison LABELS long)
atrest_python_test(faulty_log SCRIPT adapters/testing/faulty_log_test.py
  ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(evidence SCRIPT adapters/testing/evidence_test.py ARGS "$<TARGET_FILE:atrest>"
  LABELS long)
atrest_python_test(evidence_page SCRIPT ci/data/evidence_page.py ARGS --check)
set(guide_test SCRIPT adapters/testing/guide_test.py ARGS "$<TARGET_FILE:atrest>")
atrest_python_test(adapter_guide ${guide_test} Samples)
atrest_python_test(adapter_guide_suite ${guide_test} WholeSuite LABELS long)
atrest_python_test(server_process SCRIPT reference/server/server_test.py
  ARGS "$<TARGET_FILE:atrest-server>" LABELS nats-server)
atrest_python_test(server_recording SCRIPT reference/server/recording_test.py
  ARGS "$<TARGET_FILE:atrest-server>")
atrest_python_test(server_threads SCRIPT reference/server/threads_test.py
  ARGS "$<TARGET_FILE:atrest-server>")
atrest_python_test(server_kills SCRIPT reference/server/kills_test.py
  ARGS "$<TARGET_FILE:atrest-server>" LABELS long)
atrest_python_test(server_monitoring SCRIPT reference/monitor/answers_test.py
  ARGS "$<TARGET_FILE:atrest-server>")
atrest_python_test(server_cluster SCRIPT reference/server/cluster_test.py
  ARGS "$<TARGET_FILE:atrest-server>")
atrest_python_test(server_partitions SCRIPT reference/server/partition_test.py
  ARGS "$<TARGET_FILE:atrest-server>" LABELS nats-server)
atrest_python_test(server_sql SCRIPT reference/server/sql_test.py
  ARGS "$<TARGET_FILE:atrest-server>" "$<TARGET_FILE:atrest-database>")
atrest_python_test(server_config SCRIPT reference/server/config_test.py
  ARGS "$<TARGET_FILE:atrest-server>")
atrest_python_test(server_tls SCRIPT reference/server/tls_test.py
  ARGS "$<TARGET_FILE:atrest-server>")
atrest_python_test(server_users SCRIPT reference/server/users_test.py
  ARGS "$<TARGET_FILE:atrest-server>")
find_program(NODE node)
if(NODE)
  add_test(NAME node_client
    COMMAND ${NODE} reference/server/node_client/node_client_test.js $<TARGET_FILE:atrest-server>
      ${ATREST_PYTHON}
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(node_client PROPERTIES
    TIMEOUT ${ATREST_TEST_TIMEOUT_S} SKIP_RETURN_CODE 77 LABELS "extended;script"
    ENVIRONMENT NODE_PATH=${PROJECT_SOURCE_DIR}/build/npm/node_modules)
endif()
set(packaging_test SCRIPT packaging/packaging_test.py
  ARGS ${CMAKE_COMMAND} ${CMAKE_BINARY_DIR} ${gnu_compiler})
atrest_python_test(packaging ${packaging_test} Installed)
atrest_python_test(packaging_nats_server ${packaging_test} WithNatsServer LABELS nats-server)
atrest_python_test(properties SCRIPT harness/properties/properties_test.py
  ARGS ${CMAKE_COMMAND} ${CMAKE_BINARY_DIR} ${gnu_compiler} PropertiesTest)
atrest_python_test(properties_jetstream SCRIPT harness/properties/properties_test.py
  ARGS ${CMAKE_COMMAND} ${CMAKE_BINARY_DIR} ${CMAKE_CXX_COMPILER} JetstreamTest
  LABELS long nats-server)
atrest_python_test(properties_example SCRIPT harness/properties/example_test.py
  ARGS ${CMAKE_COMMAND} ${CMAKE_BINARY_DIR} ${CMAKE_CXX_COMPILER})
if(TARGET portable_launcher)
  atrest_python_test(portable SCRIPT packaging/portable/portable_test.py
    ARGS ${CMAKE_BINARY_DIR} ${CMAKE_COMMAND} LABELS nats-server)
endif()
set(prove_test SCRIPT harness/tests/conformance/prove_test.py
  ARGS "$<TARGET_FILE:atrest>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(prove_program ${prove_test} ProveTest FaultTest)
atrest_python_test(prove_gate ${prove_test} GateTest LABELS long)
math(EXPR timeout_s "${ATREST_TEST_TIMEOUT_S} * 12")
set_tests_properties(all_stores_of_server suite_on_postgres suite_on_mysql adapters_suites
  prove_gate reference_over_the_wire_long PROPERTIES TIMEOUT ${timeout_s})
# Each of these runs enough servers to fill the machine. Together, and under a sanitizer, their
# clusters would miss their heartbeats.
set_tests_properties(all_stores_of_server suite_on_postgres suite_on_mysql prove_gate
  reference_over_the_wire_long PROPERTIES RESOURCE_LOCK many_servers)
atrest_python_test(soak_test SCRIPT ci/bench/soak_test.py)
atrest_python_test(flake_test SCRIPT ci/bench/flake_test.py)
atrest_python_test(load_program SCRIPT harness/conformance/tasks/bench/load/load_program_test.py
  ARGS "$<TARGET_FILE:atrest-load>" "$<TARGET_FILE:atrest-server>")
atrest_python_test(hostile_clients SCRIPT harness/conformance/tasks/bench/load/hostile_test.py
  ARGS "$<TARGET_FILE:atrest-server>" "$<TARGET_FILE:atrest-load>")
# The longest begin first, also where no earlier run has told which they are.
math(EXPR timeout_s "${ATREST_TEST_TIMEOUT_S} * 5 / 2")
set_tests_properties(every_command properties crosscheck PROPERTIES COST 300 TIMEOUT ${timeout_s})
set_tests_properties(two_builds two_builds_steady_harm two_builds_rare_harm
  two_builds_faulty_baseline reference_over_the_wire run_program rehearse_program
  foreign_server recovered_state baseline_jetstream jetstream_over_the_wire
  shared_cluster known_defects short_histories short_histories_jetstream short_histories_values
  replicated_log evidence
  PROPERTIES COST 200 TIMEOUT ${timeout_s})
set_tests_properties(sqlcipher planted_store baseline adapters faulty_log atrest_program stale_node
  finding_samples file_harm harm cluster_target cluster_faults node_faults ci_job
  key_setups sql_tools manual packaging fuzz_program crash_program rows_by_name demo_program
  replay_defect other_builds properties_example prove_program limits
  PROPERTIES COST 100 TIMEOUT ${timeout_s})
if(TEST portable)
  set_tests_properties(portable PROPERTIES COST 100 TIMEOUT ${timeout_s})
endif()
