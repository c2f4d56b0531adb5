#include "harness/scenario/describe_tampering.h"

#include <cstdlib>
#include <format>
#include <variant>

#include "harness/base/text.h"
#include "reference/base/bytes.h"

namespace atrest::scenario {
namespace {

std::string ByteAt(int64_t offset) {
  return offset < 0 ? std::format("byte {} from the end", std::abs(offset))
                    : std::format("the byte at offset {}", offset);
}

std::string ShownBytes(const std::string& bytes) {
  constexpr size_t kShownBytesMax = 32;
  return Counted(bytes.size(), "byte") + " (hex " +
         ToHex(AsBytes(bytes.substr(0, kShownBytesMax))) +
         (bytes.size() > kShownBytesMax ? "...)" : ")");
}

struct TamperingDescriber {
  std::string operator()(const FlipByte& s) const {
    return std::format("XOR {} of {} with {:#04x}", ByteAt(s.at), s.file, s.mask);
  }
  std::string operator()(const Truncate& s) const {
    return "truncate " + s.file + (s.size ? " to " : " by ") +
           Counted(s.size.value_or(s.by.value_or(0)), "byte");
  }
  std::string operator()(const AppendBytes& s) const {
    return "append " + ShownBytes(s.bytes) + " to " + s.file;
  }
  std::string operator()(const RemoveFile& s) const { return "remove " + s.file; }
  std::string operator()(const RenameFile& s) const { return "rename " + s.file + " to " + s.to; }
  std::string operator()(const MakeDirectory& s) const { return "create the directory " + s.file; }
  std::string operator()(const ChangeRecord& s) const {
    return std::format("{} {} of the {} of record {} in {} {} {:#04x}{}", s.set ? "set" : "XOR",
                       ByteAt(s.offset), s.from_data ? "message data" : "payload", s.record, s.file,
                       s.set ? "to" : "with", s.set.value_or(s.flip.value_or(0)),
                       s.repair_crc ? ", and repair its checksum" : "");
  }
  std::string operator()(const SwapData& s) const {
    return std::format("swap the message data of records {} and {} in {}", s.a, s.b, s.file);
  }
  std::string operator()(const CopyData& s) const {
    return std::format("copy the message data of record {} to record {} in {}", s.a, s.b, s.file);
  }
  std::string operator()(const FillData& s) const {
    return std::format("fill the message data of record {} in {} with {}", s.record, s.file,
                       ShownBytes(s.bytes));
  }
  std::string operator()(const RemoveRecord& s) const {
    return std::format("remove record {} from {}", s.record, s.file);
  }
  std::string operator()(const SwapRecords& s) const {
    return std::format("swap records {} and {} in {}", s.a, s.b, s.file);
  }
  std::string operator()(const EmptyBucket& s) const {
    return "empty the bucket " + s.bucket + " of " + s.file;
  }
  std::string operator()(const SaveCopy& s) const {
    return "save a copy of " + s.file + " as " + s.name;
  }
  std::string operator()(const RestoreCopy& s) const {
    return "replace " + s.file + " by the copy " + s.name +
           (s.node.empty() ? "" : " of node " + s.node);
  }
  std::string operator()(const ChangeRows& s) const { return "execute " + s.statement; }
  std::string operator()(const AddNextBlock& s) const {
    return "add an empty block after the last one in " + s.file;
  }
};

}  // namespace

std::string DescribeTampering(const TamperOperation& operation) {
  return std::visit(TamperingDescriber{}, operation);
}

}  // namespace atrest::scenario
