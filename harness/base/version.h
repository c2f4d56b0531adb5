// The version of the harness, as reports name it. CMakeLists.txt has the same for packages.
#pragma once

namespace atrest::suite {

inline constexpr char kVersion[] = "0.3.0";

}  // namespace atrest::suite
