// Messages of protobuf as tables: which field goes where. Fields that a table does not name are
// passed over, of those that come twice the last one counts.
// Errors: kCorrupt where the message is not valid (field_walk.h), or a named field has another wire
// type than its own; in the words of the real server's library.
// Threads: pure functions. For .cc files: what is here is made anew for each table.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <variant>

#include "harness/stores/field_walk.h"
#include "reference/base/status.h"

namespace atrest::stores {

// An integer is the low bits of its varint, a bool whether any is set; a ByteView is one of the
// message.
template <typename T>
using Member = std::variant<uint64_t T::*, int64_t T::*, int32_t T::*, bool T::*, std::string T::*,
                            Bytes T::*, std::optional<ByteView> T::*>;

template <typename T>
struct Slot {
  uint64_t number;
  const char* name;
  Member<T> to;
};

// Leaves in WRONG, unless that has a text, what the library says of FIELD, called NAME.
void SayWrongWire(const Field& field, const char* name, std::string& wrong);

inline void TakeBytes(ByteView bytes, std::string& to) { to = AsText(bytes); }
inline void TakeBytes(ByteView bytes, Bytes& to) { to.assign(bytes.begin(), bytes.end()); }
inline void TakeBytes(ByteView bytes, std::optional<ByteView>& to) { to = bytes; }

// Puts what FIELD of MESSAGE has into TO, where it has the wire type for that.
template <typename Value>
void TakeField(const Field& field, ByteView message, const char* name, Value& to,
               std::string& wrong) {
  if (field.wire != (std::is_integral_v<Value> ? Wire::kVarint : Wire::kBytes))
    return SayWrongWire(field, name, wrong);
  if constexpr (std::is_integral_v<Value>) {
    to = static_cast<Value>(field.value);
  } else {
    TakeBytes(field.In(message), to);
  }
}

template <typename T>
Result<T> Decode(ByteView message, std::span<const Slot<T>> slots) {
  Result<T> result = T();
  T& decoded = result.value();
  std::string wrong;
  FieldWalk walk(message);
  while (const auto field = walk.Next()) {
    const auto slot = std::ranges::find(slots, field->number, &Slot<T>::number);
    if (slot == slots.end()) continue;
    std::visit([&](auto member) { TakeField(*field, message, slot->name, decoded.*member, wrong); },
               slot->to);
  }
  if (walk.failed()) wrong = walk.why();
  if (!wrong.empty()) result = Status(Code::kCorrupt, wrong);
  return result;
}

}  // namespace atrest::stores
