// Tells the address of a database from a path, so that no message quotes a password.
// Threads: a pure function.
#pragma once

#include <string_view>

namespace atrest::stores {

// Whether TEXT is a data source, or a mistyped one that may still contain a password.
bool ResemblesDataSource(std::string_view text);

}  // namespace atrest::stores
