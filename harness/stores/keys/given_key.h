// A key as somebody gave it to a verb: its bytes, and where they are from.
// Threads: values.
#pragma once

#include <string>

#include "harness/stores/sealing.h"

namespace atrest::keys {

struct GivenKey {
  stores::Secret key;
  std::string source;  // "--key-file stan.key"; never the key
};

}  // namespace atrest::keys
