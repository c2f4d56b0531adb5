#include "harness/conformance/oracles/peer/disk_facts.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "harness/stores/field_walk.h"
#include "harness/stores/stan/frames.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::compare {
namespace {

constexpr size_t kIndexCovered = 28;  // of a record, by its checksum

// Which fields of a payload hold something random.
struct Schema {
  uint64_t nuid = 0;     // N1
  uint64_t time = 0;     // N2
  uint64_t payload = 0;  // N3, N4
};
constexpr Schema kMessage{0, 5, 4};
constexpr Schema kClient{3, 0, 0};
constexpr Schema kPlain{};

// nullopt for what is not made of varints and byte strings: no record of a store has others.
std::optional<std::vector<stores::Field>> FieldsOf(ByteView payload) {
  std::vector<stores::Field> fields;
  stores::FieldWalk walk(payload);
  while (const auto field = walk.Next()) {
    if (!field->is_varint() && !field->is_bytes()) return std::nullopt;
    fields.push_back(*field);
  }
  if (walk.failed()) return std::nullopt;
  return fields;
}

class Reader {
 public:
  Reader(const std::vector<uint32_t>& polynomials, Normaliser& normaliser)
      : normaliser_(normaliser) {
    for (const uint32_t polynomial : polynomials) sums_.emplace_back(polynomial);
  }

  Facts Read(const Tree& tree) {
    for (const std::string& path : tree.directories) Say("disk " + path, "a directory");
    for (const auto& [path, bytes] : tree.files) ReadFile(path, bytes, tree);
    return std::move(facts_);
  }

 private:
  struct Record {
    stores::Frame frame;
    bool sum_right = false;
  };

  void Say(std::string field, std::string text) {
    facts_.push_back({std::move(field), std::move(text)});
  }

  bool SumIsRight(uint32_t stored, ByteView bytes) const {
    for (const stores::Checksum& sum : sums_) {
      if (sum(bytes) == stored) return true;
    }
    return false;
  }

  void ReadFile(const std::string& path, ByteView bytes, const Tree& tree) {
    const size_t slash = path.rfind('/');
    const std::string channel = slash == std::string::npos ? "" : path.substr(0, slash);
    const std::string name = path.substr(slash == std::string::npos ? 0 : slash + 1);
    if (channel.empty() && name == stores::kServerFile) {
      ReadRecords(path, "", bytes, kPlain);
    } else if (channel.empty() && name == stores::kClientsFile) {
      ReadJournal(path, bytes, kClient);
    } else if (name == stores::kSubscriptionsFile) {
      ReadJournal(path, bytes, kPlain);
    } else if (name.ends_with(".dat")) {
      ReadRecords(path, channel, bytes, kMessage);
    } else if (name.ends_with(".idx")) {
      const auto data = tree.files.find(path.substr(0, path.size() - 4) + ".dat");
      ReadIndex(path, bytes, data == tree.files.end() ? ByteView() : ByteView(data->second));
    } else {
      Say("disk " + path + " contents", Show(bytes));
    }
    Say("disk " + path + " size", std::to_string(bytes.size()));
  }

  void SayVersion(const std::string& path, ByteView bytes) {
    const size_t size = std::min<size_t>(bytes.size(), stores::kFirstOffset);
    Say("disk " + path + " version", Show(bytes.first(size)));
  }

  // The records of a file, its other bytes said as facts.
  std::vector<Record> Split(const std::string& path, ByteView bytes, stores::Framing framing) {
    std::vector<Record> records;
    SayVersion(path, bytes);
    bool all_right = true;
    stores::MemorySource file(bytes);
    size_t at = stores::kFirstOffset;
    while (at < bytes.size()) {
      const auto frame = stores::FrameAt(file, at, framing, sums_.front());
      if (!frame) break;
      records.push_back({*frame, SumIsRight(frame->stored, frame->payload)});
      all_right = all_right && records.back().sum_right;
      at = frame->end();
    }
    if (at < bytes.size() && all_right) {
      const ByteView rest = bytes.subspan(at);
      // A cut record: its bytes may be random, its length is not.
      const bool zeros = std::ranges::all_of(rest, [](uint8_t byte) { return byte == 0; });
      Say("disk " + path + " rest",
          std::to_string(rest.size()) + (zeros ? " zeros" : " bytes at " + std::to_string(at)));
    }
    return records;
  }

  std::string Text(const stores::Field& field, ByteView payload, const Schema& schema,
                   const std::string& channel, int64_t& previous_time) {
    const std::string number = std::to_string(field.number) + ": ";
    if (field.is_varint()) {
      if (field.number != schema.time) return number + std::to_string(field.value);
      return number + Time(static_cast<int64_t>(field.value), previous_time);
    }
    const ByteView bytes = field.In(payload);
    const std::string_view text = AsText(bytes);
    if (field.number == schema.payload) return number + normaliser_.Payload(channel, bytes);
    if (field.number == schema.nuid) return number + normaliser_.Identifier(text);
    return number + Show(AsBytes(normaliser_.Text(std::string(text))));
  }

  std::string Text(const Record& record, const Schema& schema, const std::string& channel,
                   int64_t& previous_time) {
    std::string text = "type " + std::to_string(record.frame.type) + ", " +
                       std::to_string(record.frame.payload.size()) + " bytes, checksum " +
                       Checksum(record.sum_right);
    if (!record.sum_right) return text;
    const auto fields = FieldsOf(record.frame.payload);
    if (!fields) return text + ", " + Show(record.frame.payload);
    for (const stores::Field& field : *fields)
      text += ", " + Text(field, record.frame.payload, schema, channel, previous_time);
    return text;
  }

  void ReadRecords(const std::string& path, const std::string& channel, ByteView bytes,
                   const Schema& schema) {
    int64_t previous_time = 0;
    size_t number = 0;
    for (const Record& record : Split(path, bytes, stores::Framing::kUntyped)) {
      Say("disk " + path + " record " + std::to_string(++number),
          Text(record, schema, channel, previous_time));
    }
  }

  // Of clients.dat or subs.dat, whose records begin with the client's or the subscription's id.
  void ReadJournal(const std::string& path, ByteView bytes, const Schema& schema) {
    std::vector<Record> records = Split(path, bytes, stores::Framing::kTyped);
    // Before identifiers are numbered: those of two clients may stand in either order.
    std::ranges::stable_sort(records, {}, OwnerOf);
    std::vector<JournalRecord> journal;
    int64_t no_time = 0;
    for (const Record& record : records) {
      JournalRecord entry{OwnerOf(record), JournalRecord::Kind::kState,
                          Text(record, schema, "", no_time)};
      if (&schema == &kPlain && record.frame.type == 5) entry.kind = JournalRecord::Kind::kSent;
      if (&schema == &kPlain && record.frame.type == 4) entry.kind = JournalRecord::Kind::kAcked;
      journal.push_back(std::move(entry));
    }
    size_t number = 0;
    for (const JournalRecord& entry : Ordered(std::move(journal)))
      Say("disk " + path + " record " + std::to_string(++number), entry.text);
  }

  static std::string OwnerOf(const Record& record) {
    const auto fields = FieldsOf(record.frame.payload);
    if (!fields || fields->empty() || fields->front().number != 1) return "";
    const stores::Field& id = fields->front();
    return id.is_varint() ? std::to_string(id.value)
                          : std::string(AsText(id.In(record.frame.payload)));
  }

  void ReadIndex(const std::string& path, ByteView bytes, ByteView data) {
    const std::string disk = "disk " + path;
    SayVersion(path, bytes);
    size_t number = 0;
    size_t at = stores::kFirstOffset;
    for (; at + stores::kIndexRecordBytes <= bytes.size(); at += stores::kIndexRecordBytes) {
      const ByteView entry = bytes.subspan(at, stores::kIndexRecordBytes);
      const bool right = SumIsRight(LoadLe32(&entry[kIndexCovered]), entry.first(kIndexCovered));
      const auto own_time = static_cast<int64_t>(LoadLe64(&entry[16]));
      const uint64_t offset = LoadLe64(&entry[8]);
      Say(disk + " record " + std::to_string(++number),
          "sequence " + std::to_string(LoadLe64(&entry[0])) + ", offset " + std::to_string(offset) +
              ", size " + std::to_string(LoadLe32(&entry[24])) + ", time " +
              (own_time == TimeAt(data, offset) ? "as in the record" : "of its own") +
              ", checksum " + Checksum(right));
    }
    if (at < bytes.size()) Say(disk + " rest", std::to_string(bytes.size() - at) + " bytes");
  }

  int64_t TimeAt(ByteView data, uint64_t offset) const {
    stores::MemorySource file(data);
    if (offset > data.size()) return 0;
    const auto record = stores::FrameAt(file, offset, stores::Framing::kUntyped, sums_.front());
    if (!record) return 0;
    const auto fields = FieldsOf(record->payload);
    for (const stores::Field& field : fields.value_or(std::vector<stores::Field>{})) {
      if (field.number == kMessage.time && field.is_varint())
        return static_cast<int64_t>(field.value);
    }
    return 0;
  }

  Normaliser& normaliser_;
  std::vector<stores::Checksum> sums_;
  Facts facts_;
};

}  // namespace

Result<Tree> ReadTree(env::FileSystem& files, const std::string& directory) {
  constexpr uint64_t kFileMax = 1u << 30;
  ATREST_ASSIGN(auto contents, env::ContentsOf(files, directory));
  Tree tree{std::move(contents.directories), {}};
  for (const std::string& path : contents.files) {
    ATREST_ASSIGN(tree.files[path], env::ReadWhole(files, directory + "/" + path, kFileMax));
  }
  return tree;
}

Facts DiskFacts(const Tree& tree, const std::vector<uint32_t>& polynomials,
                Normaliser& normaliser) {
  return Reader(polynomials, normaliser).Read(tree);
}

}  // namespace atrest::compare
