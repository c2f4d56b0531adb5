// Protobuf messages as tables, in which each field stands once, for writing and reading alike:
//     constexpr auto kPing = ProtoSchema("Ping", Field(1, "ConnID", &StanPing::conn_id));
//     kPing.Encode(ping, to);
//     return kPing.Decode<StanPing>(encoded);
// Names are those of the upstream schema, as they appear in error texts; numbers ascend. For the
// .cc file that owns a message: its header has plain functions, so that few files compile
// templates.
// Errors: kCorrupt with the texts of proto.h. What was read before an error is set.
// Threads: constants and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "reference/wire/proto.h"

namespace atrest::wire {

// Fields that hold a value, a list of numbers or bytes. A view borrows from the encoded bytes.
struct ValueForm {
  static void Write(uint32_t field, std::string_view value, ProtoWriter& to) {
    to.String(field, value);
  }
  static void Write(uint32_t field, const Bytes& value, ProtoWriter& to) { to.Blob(field, value); }
  static void Write(uint32_t field, const std::optional<Bytes>& value, ProtoWriter& to) {
    if (value) to.Blob(field, *value);
  }
  static void Write(uint32_t field, ByteView value, ProtoWriter& to) { to.Blob(field, value); }
  static void Write(uint32_t field, const std::optional<ByteView>& value, ProtoWriter& to) {
    if (value) to.Blob(field, *value);
  }
  static void Write(uint32_t field, const std::vector<uint64_t>& values, ProtoWriter& to) {
    to.Packed(field, values);
  }
  template <typename T>
  requires std::is_arithmetic_v<T> || std::is_enum_v<T>
  static void Write(uint32_t field, T value, ProtoWriter& to) {
    to.Int64(field, static_cast<int64_t>(value));
  }

  static void Read(ProtoReader& from, std::string_view name, std::string& value) {
    value = AsText(from.Blob(name));
  }
  static void Read(ProtoReader& from, std::string_view name, Bytes& value) {
    const ByteView blob = from.Blob(name);
    value.assign(blob.begin(), blob.end());
  }
  static void Read(ProtoReader& from, std::string_view name, std::optional<Bytes>& value) {
    Read(from, name, value.emplace());
  }
  static void Read(ProtoReader& from, std::string_view name, std::string_view& value) {
    value = AsText(from.Blob(name));
  }
  static void Read(ProtoReader& from, std::string_view name, ByteView& value) {
    value = from.Blob(name);
  }
  static void Read(ProtoReader& from, std::string_view name, std::optional<ByteView>& value) {
    value = from.Blob(name);
  }
  static void Read(ProtoReader& from, std::string_view name, std::vector<uint64_t>& values) {
    from.Packed(name, values);
  }
  static void Read(ProtoReader& from, std::string_view name, bool& value) {
    value = from.Bool(name);
  }
  template <typename T>
  requires std::is_arithmetic_v<T> || std::is_enum_v<T>
  static void Read(ProtoReader& from, std::string_view name, T& value) {
    value = static_cast<T>(from.Uint64(name));
  }
};

// Fields that hold messages: one, perhaps one, or any number. CODEC is the schema of these, or has
// the same Encode and DecodeInto. A message that is there is written even if it is empty.
template <typename Codec>
struct MessageForm {
  constexpr explicit MessageForm(Codec codec_ = {}) : codec(codec_) {}

  template <typename M>
  void Write(uint32_t field, const M& message, ProtoWriter& to) const {
    Bytes encoded;
    codec.Encode(message, encoded);
    to.Message(field, encoded);
  }
  template <typename M>
  void Write(uint32_t field, const std::optional<M>& message, ProtoWriter& to) const {
    if (message) Write(field, *message, to);
  }
  template <typename M>
  void Write(uint32_t field, const std::vector<M>& messages, ProtoWriter& to) const {
    for (const M& message : messages) Write(field, message, to);
  }

  template <typename M>
  void Read(ProtoReader& from, std::string_view name, M& message) const {
    from.Check(codec.DecodeInto(from.Blob(name), message));
  }
  template <typename M>
  void Read(ProtoReader& from, std::string_view name, std::optional<M>& message) const {
    Read(from, name, message.emplace());
  }
  template <typename M>
  void Read(ProtoReader& from, std::string_view name, std::vector<M>& messages) const {
    Read(from, name, messages.emplace_back());
  }

  Codec codec;
};

template <typename M, typename T, typename Form = ValueForm>
struct Field {
  constexpr Field(uint32_t number_, std::string_view name_, T M::*member_, Form form_ = {})
      : number(number_), name(name_), member(member_), form(form_) {}

  void Write(const M& message, ProtoWriter& to) const { form.Write(number, message.*member, to); }
  // Reads the reader's field if it is this one.
  bool ReadIf(ProtoReader& from, M& message) const {
    if (from.field() != number) return false;
    form.Read(from, name, message.*member);
    return true;
  }

  uint32_t number;
  std::string_view name;
  T M::*member;
  Form form;
};

template <typename... Fields>
class ProtoSchema {
 public:
  constexpr explicit ProtoSchema(std::string_view name, Fields... fields)
      : name_(name), fields_(fields...) {}

  template <typename M>
  void Encode(const M& message, Bytes& to) const {
    ProtoWriter writer(to);
    std::apply([&](const auto&... field) { (field.Write(message, writer), ...); }, fields_);
  }

  template <typename M>
  Status DecodeInto(ByteView encoded, M& message) const {
    ProtoReader reader(name_, encoded);
    while (reader.Next()) {
      const bool is_known = std::apply(
          [&](const auto&... field) { return (field.ReadIf(reader, message) || ...); }, fields_);
      if (!is_known) reader.Skip();
    }
    return reader.status();
  }

  template <typename M>
  Result<M> Decode(ByteView encoded) const {
    M message;
    ATREST_TRY(DecodeInto(encoded, message));
    return message;
  }

 private:
  std::string_view name_;
  std::tuple<Fields...> fields_;
};

}  // namespace atrest::wire
