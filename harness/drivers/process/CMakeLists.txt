atrest_library(harness_drivers_process
  SOURCES call_decoder.cc call_filter.cc call_log.cc call_recorder.cc
          child_process.cc interruption.cc jobs.cc launcher.cc open_descriptors.cc orphans.cc
          platform.cc process_guardian.cc process_usage.cc reserved_port.cc scratch_folder.cc
          suspension.cc syscall_refusal.cc syscall_tracer.cc temporary_folder.cc tracee.cc
          setup_error.cc listener.cc disk_watch.cc admission.cc scheduler.cc
  TESTS admission_test.cc scheduler_test.cc
        call_recorder_test.cc child_process_test.cc jobs_test.cc platform_test.cc
        reserved_port_test.cc syscall_tracer_test.cc temporary_folder_test.cc
  DEPS harness_base harness_scenario reference_base atrest::boost_process Threads::Threads
  TEST_DEPS harness_conformance_execute_targets reference_env)
