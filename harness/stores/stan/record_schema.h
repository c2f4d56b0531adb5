// The protobuf fields that a server writes in each kind of record (standalone.md 1.3 to 1.6 and
// cluster.md 1.5 and 2). Readers skip all other fields, so those could hold anything.
// Errors: none. Threads: pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/stores/stan/store_files.h"

namespace atrest::stores {

struct RecordSchema {
  // One character for each field number from 1 on: v is a varint, t text, p a payload, s a packed
  // set of sequences, z zeros, and - an unused number. The digits 0 to 5 stand for a record of
  // NESTED, and A and B for any number of records of its first and second schema.
  std::string_view fields;
  std::array<const RecordSchema*, 6> nested = {};
};

extern const RecordSchema kMessageSchema;
extern const RecordSchema kServerSchema;
extern const RecordSchema kClientSchema;
extern const RecordSchema kSubscriptionSchema;
extern const RecordSchema kOperationSchema;
extern const RecordSchema kSnapshotSchema;

// Returns null for a type that the journal does not have.
const RecordSchema* SchemaOf(Journal journal, uint8_t type);

// Each byte of a record is in exactly one member. The views refer to the record.
struct RecordParts {
  uint64_t structure = 0;
  uint64_t text = 0;
  std::vector<ByteView> payloads = {};
  std::vector<ByteView> foreign = {};  // Unknown and repeated fields, and undecodable bytes.
};

// Replaces the contents of PARTS, whose memory is reused.
void SplitRecord(ByteView record, const RecordSchema& schema, RecordParts& parts);

// Returns RECORD without unknown fields. Of a repeated field it keeps the last value, as readers
// do.
Bytes WithoutForeignFields(ByteView record, const RecordSchema& schema);

}  // namespace atrest::stores
