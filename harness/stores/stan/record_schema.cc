#include "harness/stores/stan/record_schema.h"

#include <algorithm>
#include <set>

#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"

namespace atrest::stores {
namespace {

constexpr RecordSchema kNameSchema{"t"};
constexpr RecordSchema kIdSchema{"v"};
constexpr RecordSchema kDeliverySchema{"vv"};
constexpr RecordSchema kBatchSchema{"A", {&kMessageSchema}};
constexpr RecordSchema kSubscribeRequestSchema{"ttttvvt--vvv"};
constexpr RecordSchema kSubscribeSchema{"0tv", {&kSubscribeRequestSchema}};
constexpr RecordSchema kUnsubscribeSchema{"tttt"};
constexpr RecordSchema kSentAndAckedSchema{"ttss"};
constexpr RecordSchema kConnectRequestSchema{"ttvtvv"};
constexpr RecordSchema kConnectSchema{"0v", {&kConnectRequestSchema}};
constexpr RecordSchema kSnapshotSubscriptionSchema{"0s", {&kSubscriptionSchema}};
constexpr RecordSchema kSnapshotChannelSchema{"tvvAvv", {&kSnapshotSubscriptionSchema}};

// Any ASCII text is also a list of varints, but it repeats its characters.
bool IsSequenceSet(ByteView packed) {
  constexpr size_t kSequenceBytesMax = 10;
  std::set<std::string_view> seen;
  size_t begin = 0;
  for (size_t at = 0; at < packed.size(); ++at) {
    if (packed[at] >= 0x80) continue;
    const std::string_view sequence = AsText(packed.subspan(begin, at + 1 - begin));
    if (sequence.size() > kSequenceBytesMax || !seen.insert(sequence).second) return false;
    begin = at + 1;
  }
  return begin == packed.size();
}

// Returns the character of FIELD in SCHEMA, or '-' if the schema has no such field.
char FieldKindIn(const RecordSchema& schema, const Field& field) {
  if (field.number > schema.fields.size()) return '-';
  const char kind = schema.fields[field.number - 1];
  if (kind == 'v' ? !field.is_varint() : !field.is_bytes()) return '-';
  return kind;
}

bool IsRepeatable(char kind) { return kind == 'A' || kind == 'B'; }

const RecordSchema* NestedSchema(const RecordSchema& schema, char kind) {
  if (IsRepeatable(kind)) return schema.nested.at(static_cast<size_t>(kind - 'A'));
  return kind >= '0' && kind <= '9' ? schema.nested.at(static_cast<size_t>(kind - '0')) : nullptr;
}

void AddRecordParts(ByteView record, const RecordSchema& schema, RecordParts& parts) {
  FieldWalk walk(record);
  uint64_t seen = 0;
  size_t end = 0;
  while (const auto field = walk.Next()) {
    end = field->end;
    const char kind = FieldKindIn(schema, *field);
    const ByteView value = field->In(record);
    const bool is_foreign =
        kind == '-' || (seen >> field->number & 1) != 0 || (kind == 's' && !IsSequenceSet(value)) ||
        (kind == 'z' && AsText(value).find_first_not_of('\0') != std::string_view::npos);
    if (kind == 'p') parts.payloads.push_back(value);
    if (is_foreign) {
      parts.foreign.push_back(
          record.first(kind == 'p' ? field->bytes_begin : end).subspan(field->begin));
      continue;
    }
    if (!IsRepeatable(kind)) seen |= uint64_t{1} << field->number;
    parts.structure += field->bytes_begin - field->begin;
    if (const RecordSchema* nested = NestedSchema(schema, kind)) {
      AddRecordParts(value, *nested, parts);
    } else if (kind != 'p') {
      (kind == 't' ? parts.text : parts.structure) += value.size();
    }
  }
  if (end < record.size()) parts.foreign.push_back(record.subspan(end));
}

}  // namespace

const RecordSchema kMessageSchema{"vttpvvv--v"};
const RecordSchema kServerSchema{"ttttttttt"};
const RecordSchema kClientSchema{"tttvvv"};
const RecordSchema kSubscriptionSchema{"vttttvvtvvv"};
const RecordSchema kOperationSchema{"v0123-45tv",
                                    {&kBatchSchema, &kSubscribeSchema, &kUnsubscribeSchema,
                                     &kSentAndAckedSchema, &kConnectSchema, &kNameSchema}};
const RecordSchema kSnapshotSchema{"ABz", {&kClientSchema, &kSnapshotChannelSchema}};

const RecordSchema* SchemaOf(Journal journal, uint8_t type) {
  if (journal == Journal::kServer) return &kServerSchema;
  if (journal == Journal::kClients)
    return type == 1 ? &kClientSchema : type == 2 ? &kNameSchema : nullptr;
  if (type == 1 || type == 2) return &kSubscriptionSchema;
  if (type == 3) return &kIdSchema;
  return type == 4 || type == 5 ? &kDeliverySchema : nullptr;
}

void SplitRecord(ByteView record, const RecordSchema& schema, RecordParts& parts) {
  parts.structure = parts.text = 0;
  parts.payloads.clear();
  parts.foreign.clear();
  AddRecordParts(record, schema, parts);
}

Bytes WithoutForeignFields(ByteView record, const RecordSchema& schema) {
  std::vector<Bytes> by_number(schema.fields.size());
  FieldWalk walk(record);
  while (const auto field = walk.Next()) {
    const char kind = FieldKindIn(schema, *field);
    if (kind == '-') continue;
    Bytes& kept = by_number[field->number - 1];
    if (!IsRepeatable(kind) && kind != 's') kept.clear();
    if (const RecordSchema* nested = NestedSchema(schema, kind)) {
      AppendBytesField(kept, static_cast<unsigned>(field->number),
                       WithoutForeignFields(field->In(record), *nested));
    } else if (kind == 'z') {
      AppendBytesField(kept, static_cast<unsigned>(field->number), Bytes(field->In(record).size()));
    } else {
      Append(kept, record.first(field->end).subspan(field->begin));
    }
  }
  Bytes result;
  for (const Bytes& kept : by_number) Append(result, kept);
  return result;
}

}  // namespace atrest::stores
