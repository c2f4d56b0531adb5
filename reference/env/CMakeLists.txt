atrest_library(reference_env
  SOURCES asking_file_system.cc env.cc fault_file_system.cc folders.cc mem_content.cc mem_file.cc
          mem_file_system.cc mem_tree.cc os_error.cc paths.cc posix_env.cc posix_file.cc
          posix_mapping.cc socket_path.cc
  DEPS reference_base
  TEST_DEPS Threads::Threads
  TESTS env_test.cc fault_file_system_test.cc file_system_model_test.cc file_system_test.cc
        folders_test.cc mem_content_test.cc mem_file_system_test.cc posix_env_test.cc
        socket_path_test.cc)
