// For tests: messages of library protobuf in which every field has any value, and our codec held
// against what the library writes of them. Which member of a struct belongs to which field is a
// matter of examples: there a field that is taken for another shows.
// Threads: none shared.
#pragma once

#include <google/protobuf/message.h>
#include <rapidcheck.h>

#include <string>
#include <vector>

#include "reference/base/bytes.h"

namespace atrest::wire {

// Small and large values alike, as all byte lengths of a varint matter.
template <typename T = uint64_t>
T AnyNumber() {
  const auto bits = *rc::gen::arbitrary<uint64_t>();
  return static_cast<T>(bits >> *rc::gen::inRange(0, 64));
}

inline std::string AnyAscii() {
  return *rc::gen::container<std::string>(rc::gen::inRange<char>(0, 127));
}

// Gives FIELD of MESSAGE any value.
inline void SetAny(const google::protobuf::FieldDescriptor& field,
                   google::protobuf::Message& message) {
  using google::protobuf::FieldDescriptor;
  const google::protobuf::Reflection& values = *message.GetReflection();
  switch (field.type()) {
    case FieldDescriptor::TYPE_STRING:
      return values.SetString(&message, &field, AnyAscii());
    case FieldDescriptor::TYPE_BYTES:
      return values.SetString(&message, &field, *rc::gen::arbitrary<std::string>());
    case FieldDescriptor::TYPE_BOOL:
      return values.SetBool(&message, &field, *rc::gen::arbitrary<bool>());
    case FieldDescriptor::TYPE_ENUM:
      return values.SetEnumValue(&message, &field, AnyNumber<int32_t>());
    case FieldDescriptor::TYPE_INT32:
      return values.SetInt32(&message, &field, AnyNumber<int32_t>());
    case FieldDescriptor::TYPE_UINT32:
      return values.SetUInt32(&message, &field, AnyNumber<uint32_t>());
    case FieldDescriptor::TYPE_INT64:
      return values.SetInt64(&message, &field, AnyNumber<int64_t>());
    default:
      RC_ASSERT(field.type() == FieldDescriptor::TYPE_UINT64);
      return values.SetUInt64(&message, &field, AnyNumber());
  }
}

// A message of LIBRARY, each field by itself.
template <typename Library>
std::vector<Bytes> AnyFields() {
  std::vector<Bytes> fields;
  for (int i = 0; i < Library::descriptor()->field_count(); ++i) {
    Library library;
    SetAny(*Library::descriptor()->field(i), library);
    fields.push_back(ToBytes(library.SerializeAsString()));
  }
  return fields;
}

template <typename Library>
Bytes AnyEncoded() {
  Bytes encoded;
  for (const Bytes& field : AnyFields<Library>()) Append(encoded, field);
  return encoded;
}

// What the library writes is read, and written again to the same bytes; also where its fields come
// in another order, and behind some of a later version.
template <typename Library, typename Decode, typename Encode>
void ExpectSameAsLibrary(Decode decode, Encode encode) {
  const std::vector<Bytes> fields = AnyFields<Library>();
  Bytes expected;
  for (const Bytes& field : fields) Append(expected, field);
  Bytes reversed = FromHex("980303920307756e6b6e6f776e").value();  // numbers 51 and 50
  for (auto field = fields.rbegin(); field != fields.rend(); ++field) Append(reversed, *field);
  for (const Bytes& from : {expected, reversed}) {
    const auto decoded = decode(from);
    RC_ASSERT(decoded.ok());
    Bytes encoded;
    encode(decoded.value(), encoded);
    RC_ASSERT(encoded == expected);
  }
}

}  // namespace atrest::wire
