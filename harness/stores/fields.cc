#include "harness/stores/fields.h"

namespace atrest::stores {

void SayWrongWire(const Field& field, const char* name, std::string& wrong) {
  if (!wrong.empty()) return;
  wrong = "proto: wrong wireType = " + std::to_string(static_cast<int>(field.wire)) +
          " for field " + name;
}

}  // namespace atrest::stores
