// The settings of one start of a JetStream server that decide what it must write.
// Threads: values.
#pragma once

#include <optional>
#include <string>

#include "harness/stores/sealing.h"

namespace atrest::disktruth {

struct JetstreamMode {
  bool is_judged = true;                 // false where nobody says what the settings mean
  std::string key;                       // as configured, bytes; "" without encryption
  bool had_another = false;              // the key before it is given too, to go over to KEY
  std::optional<stores::Cipher> cipher;  // that was chosen
  std::string previous_key = {};         // The bytes of the key before, if it is given.
};

}  // namespace atrest::disktruth
