# The preset `syntax` (ATREST_SYNTAX_ONLY) checks the sources with the compiler and the options of
# `release`, but generates no code. Its objects, libraries and programs are empty files, which only
# tell Ninja what has passed.

set(touch "<CMAKE_COMMAND> -E touch")
set(CMAKE_CXX_COMPILE_OBJECT
  "<CMAKE_CXX_COMPILER> <DEFINES> <INCLUDES> <FLAGS> -fsyntax-only -o <OBJECT> -c <SOURCE>"
  "${touch} <OBJECT>")
foreach(rule IN ITEMS CREATE_STATIC_LIBRARY CREATE_SHARED_LIBRARY LINK_EXECUTABLE)
  set(CMAKE_CXX_${rule} "${touch} <TARGET>")
endforeach()
