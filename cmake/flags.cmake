# The options of the compiler and the linker, for all targets.

# CHECK and the standard library's own assertions stay on in every preset.
add_compile_definitions(_GLIBCXX_ASSERTIONS)
# __FILE__ is relative to the checkout, so that no program depends on where it was built.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
if(ATREST_FAULTS)
  add_compile_definitions(ATREST_FAULTS)
endif()
if(ATREST_TESTS)
  add_compile_options(-Wall -Wextra -Wconversion -Wimplicit-fallthrough)
endif()
# A user's compiler may warn of more than ours, so only the releases of CI stop at a warning.
set(compiler "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} ${CMAKE_LIBRARY_ARCHITECTURE}")
if(ATREST_WERROR OR (ATREST_TESTS AND compiler MATCHES "^(GNU 16.2.0|Clang 22.1.8) x86_64-linux"))
  add_compile_options(-Werror)
  # The optimiser of g++ gives these two for correct code, such as a temporary in a condition.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-error=dangling-pointer>
                      $<$<CXX_COMPILER_ID:GNU>:-Wno-error=free-nonheap-object>)
endif()
if(ATREST_STATIC_RUNTIME)
  add_link_options(-static-libstdc++)
endif()
# Where files are compiled as one, g++ takes each for a header that gives away unnamed types, and
# sees more values without a beginning in what it inlines (std::optional<std::string>).
if(ATREST_UNITY)
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
                      $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  # g++ collects its garbage from 128 MB on, which is a tenth of its time for such a group.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
endif()
if(ATREST_SANITIZE)
  add_compile_options(-fsanitize=${ATREST_SANITIZE} -fno-sanitize-recover=all
                      -fno-omit-frame-pointer)
  # Only programs get the runtime. It is linked statically, because with the shared libraries of
  # g++, UBSan ignores the log_path with which ci/run.py collects the reports of child processes.
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -fsanitize=${ATREST_SANITIZE}")
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    string(APPEND CMAKE_EXE_LINKER_FLAGS " -static-libasan -static-libubsan")
  endif()
  # UBSan adds millions of pointers, which a position-independent program relocates at every start.
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -no-pie")
  # Instrumented code makes g++ warn of uninitialised values that there are not, as its manual says.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  # Asio has fences, which the thread sanitizer does not follow and g++ warns of. Where we use it
  # there is one thread.
  if(ATREST_SANITIZE STREQUAL thread)
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
endif()

# A program contains only the functions that it can call. A group's object file has many others,
# which its virtual tables and other tables of functions would keep if they shared one section.
add_compile_options(-ffunction-sections -fdata-sections)
add_link_options(LINKER:--gc-sections)
