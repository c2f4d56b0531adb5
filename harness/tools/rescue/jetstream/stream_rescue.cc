#include "harness/tools/rescue/jetstream/stream_rescue.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/tools/rescue/jetstream/consumer_rescue.h"

namespace atrest::rescue {
namespace {

using stores::FoundMessage;
using stores::jetstream::KeyFile;
using stores::jetstream::StreamIndex;

constexpr uint64_t kGapListedMax = 1 << 20;
constexpr size_t kRangesMax = 10;  // that are named
constexpr size_t kPlacesMax = 50;

bool IsDamaged(const StreamCopy& copy) {
  return !copy.unread.empty() || !copy.wrong.empty() || copy.lacking > 0;
}

// The version that knows what the stream has.
uint8_t IndexVersionFor(const std::string& json) {
  if (json.find("\"allow_msg_schedules\":true") != std::string::npos) return 3;
  return json.find("\"allow_msg_ttl\":true") != std::string::npos ? 2 : 1;
}

std::optional<stores::Cipher> CipherOf(const StreamCopy& copy) {
  if (copy.files.meta.key && copy.files.meta.key->cipher) return copy.files.meta.key->cipher;
  for (const auto& [number, key] : copy.files.block_keys) {
    if (key.cipher) return key.cipher;
  }
  return std::nullopt;
}

}  // namespace

StreamRescue::StreamRescue(OutFolder& out, const std::vector<const StreamCopy*>& copies,
                           Options options)
    : out_(out), copies_(copies), first_(*copies.front()), options_(std::move(options)) {
  place_.account = first_.folder.account.empty() ? "$G" : first_.folder.account;
  place_.stream = first_.folder.stream;
  place_.folder = "jetstream/" + place_.account + "/streams/" + place_.stream + "/";
  outcome_.name = place_.account + "/" + place_.stream;
  for (auto copy = copies_.rbegin(); copy != copies_.rend(); ++copy)
    cipher_ = CipherOf(**copy).value_or(cipher_);
  is_sealed_ = std::ranges::any_of(copies_, [](const auto* copy) { return copy->is_sealed(); });
  is_damaged_ = std::ranges::all_of(copies_, [](const auto* copy) { return IsDamaged(*copy); });
}

// Whether neither messages nor a configuration can be read.
bool StreamRescue::IsLocked() const {
  return is_sealed_ && std::ranges::none_of(copies_, [](const StreamCopy* copy) {
           const bool has_block = std::ranges::any_of(copy->files.block_keys, [](const auto& key) {
             return key.second.opened.has_value();
           });
           return has_block || !copy->files.meta.json.empty() || copy->live.count() > 0;
         });
}

void StreamRescue::SayWhyLocked() {
  for (const StreamCopy* copy : copies_) {
    for (const stores::Unread& unread : copy->unread)
      outcome_.lost.push_back(unread.file + ": " + unread.why);
  }
  if (outcome_.lost.empty()) outcome_.lost.push_back("none of the given keys decrypts this stream");
}

uint64_t StreamRescue::LostLength() const {
  constexpr uint64_t kTag = 16;
  for (const StreamCopy* copy : copies_) {
    const auto* file = copy->folder.Find("meta.inf");
    const uint64_t around =
        copy->is_sealed() ? stores::jetstream::NonceSize(CipherOf(*copy).value_or(cipher_)) + kTag
                          : 0;
    if (file != nullptr && file->size > around) return file->size - around;
  }
  return 0;
}

KnownOfStream StreamRescue::Known() const {
  KnownOfStream known;
  known.name = place_.stream;
  known.length = LostLength();
  known.taken = options_.taken;
  std::map<std::string, uint64_t> subjects;
  for (const StreamCopy* copy : copies_) {
    CopyCursor cursor(*copy);
    while (cursor.Next()) {
      const FoundMessage& message = cursor.message();
      if (known.first_ns == 0) known.first_ns = message.timestamp_ns;
      if (copy == &first_ && !IsDeleted(message.sequence)) {
        known.most_of_subject = std::max(known.most_of_subject, ++subjects[message.subject]);
      } else {
        subjects[message.subject];
      }
      if (subjects.size() >= stores::jetstream::kSubjectsMax) break;
    }
  }
  for (const auto& [subject, count] : subjects) known.subjects.push_back(subject);
  return known;
}

std::string StreamRescue::Configuration() {
  for (const StreamCopy* copy : copies_) {
    if (copy->files.meta.json.empty()) continue;
    const std::string& json = copy->files.meta.json;
    if (copy != &first_)
      outcome_.mended.push_back("took the stream configuration from " + copy->store_name);
    return options_.is_single_server ? ForSingleServer(json) : json;
  }
  std::optional<GivenConfiguration> given;
  for (const GivenConfiguration& one : options_.configurations) {
    if (one.stream == place_.stream) given = one;
  }
  const NewConfiguration made = MakeConfiguration(Known(), given);
  (made.is_guess ? outcome_.to_check : outcome_.mended).push_back(made.remark);
  return options_.is_single_server ? ForSingleServer(made.json) : made.json;
}

Status StreamRescue::WriteMeta(const std::string& json, const std::optional<Seed>& seed) {
  if (!seed) return PutMetafile(out_, place_.folder, place_.stream, AsBytes(json));
  ATREST_TRY(out_.Put(place_.folder + "meta.key",
                      options_.sealer->NewKeyFile(*seed, place_.account, place_.stream)));
  return PutMetafile(out_, place_.folder, place_.stream,
                     options_.sealer->Seal(*seed, AsBytes(json)));
}

Result<Rescued> StreamRescue::Run() {
  if (IsLocked() || (is_sealed_ && options_.sealer == nullptr)) {
    SayWhyLocked();
    return outcome_;
  }
  for (const StreamCopy* copy : copies_) {
    for (const std::string& path : copy->repaired)
      outcome_.mended.push_back("corrected a flipped bit in " + path);
  }
  // Servers delete the first blocks when their messages are gone, and an index can be older.
  const auto fewest = std::ranges::min(copies_, {}, &StreamCopy::dropped)->dropped;
  if (fewest > 0) {
    outcome_.to_check.push_back("no file contains the first " +
                                Counted(fewest, "message", "messages") +
                                " that the index lists. Either the server deleted them to enforce "
                                "a limit, or the oldest block files are missing");
  }
  const std::string json = Configuration();
  const bool is_kept = copies_.size() == 1 && first_.IsWhole();
  std::optional<Seed> seed;
  if (is_sealed_)
    seed = is_kept ? first_.files.meta.key->opened->seed : options_.sealer->NewSeed(cipher_);
  ATREST_TRY(WriteMeta(json, seed));
  ATREST_TRY(is_kept ? KeepBlocks() : WriteAnew(json, seed));
  ConsumerRescue consumers(out_, copies_,
                           {options_.sealer, cipher_, is_sealed_, options_.is_single_server,
                            place_.account, place_.stream, place_.folder});
  ATREST_TRY(consumers.Run(outcome_));
  outcome_.is_written = true;
  outcome_.messages = written_.count();
  return outcome_;
}

// All that belongs to the messages as it is, under the one key.
Status StreamRescue::KeepBlocks() {
  written_ = first_.live;
  uint64_t resealed = 0;
  const auto count = [&](const KeyFile& key) {
    resealed += key.opened && !(key.opened->by->key == options_.standing->key) ? 1 : 0;
  };
  if (first_.files.meta.key) count(*first_.files.meta.key);
  for (const auto& [path, entry] : first_.folder.files) {
    const bool is_of_messages = path.starts_with("msgs/");
    if (!is_of_messages && path != "sources.db") continue;
    if (!path.ends_with(".key")) {
      ATREST_TRY(out_.Copy(first_.store->tree, entry, place_.folder + path));
      continue;
    }
    const std::string number = path.substr(5, path.size() - 5 - 4);
    const KeyFile& key = first_.files.block_keys.at(std::stoull(number));
    count(key);
    // The block is encrypted with the nonce of its key file.
    ATREST_TRY(out_.Put(
        place_.folder + path,
        options_.sealer->KeyFile(key.opened->seed, place_.account, place_.stream + ":" + number)));
  }
  if (resealed > 0) {
    outcome_.mended.push_back("re-encrypted " + Counted(resealed, "key file", "key files") +
                              " with the key of the new store");
  }
  return Status();
}

bool StreamRescue::IsDeleted(uint64_t sequence) const {
  return std::ranges::any_of(copies_, [&](const auto* copy) { return copy->IsDeleted(sequence); });
}

void StreamRescue::CountMissing(uint64_t from, uint64_t to) {
  if (!is_damaged_ || from >= to) return;
  for (uint64_t at = from; at < to && at - from < kGapListedMax; ++at) {
    if (IsDeleted(at)) continue;
    ++missing_count_;
    if (!missing_.empty() && missing_.back().second + 1 == at) {
      missing_.back().second = at;
    } else {
      missing_.emplace_back(at, at);
    }
  }
}

// What at least one copy has, in order.
Status StreamRescue::Merge(StreamWriter& writer) {
  std::vector<CopyCursor> cursors;
  std::vector<bool> has;
  for (const StreamCopy* copy : copies_) cursors.emplace_back(*copy);
  for (CopyCursor& cursor : cursors) has.push_back(cursor.Next());
  uint64_t next = 0;  // 0: not known yet
  for (const StreamCopy* copy : copies_) {
    const auto begin = [&](uint64_t first) { next = next == 0 ? first : std::min(next, first); };
    if (copy->files.index) begin(copy->files.index->first.sequence);
    for (const auto& [number, index] : copy->files.block_indexes) begin(index.first.sequence);
  }
  uint64_t different = 0;
  while (true) {
    const CopyCursor* best = nullptr;
    for (size_t i = 0; i < cursors.size(); ++i) {
      if (has[i] && (best == nullptr || cursors[i].message().sequence < best->message().sequence))
        best = &cursors[i];
    }
    if (best == nullptr) break;
    const FoundMessage& message = best->message();
    const uint64_t sequence = message.sequence;
    if (next != 0) CountMissing(next, sequence);
    next = std::max(next, sequence + 1);
    if (!IsDeleted(sequence)) {
      ATREST_TRY(writer.Add(message));
      written_.Add(message);
    }
    for (size_t i = 0; i < cursors.size(); ++i) {
      if (!has[i] || cursors[i].message().sequence != sequence) continue;
      if (&cursors[i] == best) continue;
      if (!Equal(cursors[i].message().payload, message.payload)) ++different;
      has[i] = cursors[i].Next();
    }
    const auto at = static_cast<size_t>(best - cursors.data());
    has[at] = cursors[at].Next();
  }
  uint64_t last = 0;
  for (const StreamCopy* copy : copies_) last = std::max(last, copy->last.sequence);
  if (next != 0) CountMissing(next, last + 1);
  if (different > 0) {
    outcome_.lost.push_back("the stores disagree on the contents of " +
                            Counted(different, "message", "messages") +
                            "; the version in the store that was listed first was kept");
  }
  return Status();
}

void StreamRescue::SayDamage() {
  std::vector<std::string> places;
  for (const StreamCopy* copy : copies_) {
    const std::string in = copies_.size() > 1 ? copy->store_name + ": " : "";
    if (copy->lacking > 0 && copy->unread.empty() && copy->wrong.empty()) {
      places.push_back(in + "the block files lack " +
                       Counted(copy->lacking, "message", "messages") + " that the index lists");
    }
    for (const stores::Unread& unread : copy->unread) {
      places.push_back(in + unread.file + " at byte " + std::to_string(unread.offset) + ": " +
                       unread.why);
    }
    for (const uint64_t sequence : copy->wrong) {
      places.push_back(in + "message " + std::to_string(sequence) + ": its checksum is wrong");
    }
  }
  if (missing_count_ > 0) {
    std::string text = Counted(missing_count_, "message", "messages") + ", sequence ";
    for (size_t i = 0; i < std::min(missing_.size(), kRangesMax); ++i) {
      const auto [first, last] = missing_[i];
      text += (i == 0 ? "" : ", ") + std::to_string(first) +
              (last > first ? " to " + std::to_string(last) : "");
    }
    if (missing_.size() > kRangesMax) text += " and more";
    outcome_.lost.push_back(text);
  }
  const bool is_lost = is_damaged_ && (missing_count_ > 0 || copies_.size() == 1);
  std::vector<std::string>& said = is_lost ? outcome_.lost : outcome_.mended;
  const size_t shown = std::min(places.size(), kPlacesMax);
  said.insert(said.end(), places.begin(), places.begin() + static_cast<std::ptrdiff_t>(shown));
  if (places.size() > shown) {
    said.push_back("damage in " + std::to_string(places.size() - shown) + " more places");
  }
}

Status StreamRescue::WriteAnew(const std::string& json, const std::optional<Seed>& meta) {
  StreamWriter writer(out_, place_, is_sealed_ ? options_.sealer : nullptr, cipher_,
                      IndexVersionFor(json));
  ATREST_TRY(Merge(writer));
  stores::jetstream::Place last;
  for (const StreamCopy* copy : copies_) {
    if (copy->last.sequence > last.sequence) last = copy->last;
  }
  ATREST_TRY(writer.Finish(last, meta));
  SayDamage();
  const bool had_index = std::ranges::any_of(copies_, [](const auto* copy) {
    return copy->files.index || !copy->files.block_indexes.empty();
  });
  outcome_.mended.push_back(had_index ? "rewrote the message blocks and the index"
                                      : "rebuilt the index, which was missing or damaged");
  // Records tell of single messages that were deleted, not of all that were purged.
  if (!had_index && written_.count() > 0) {
    outcome_.to_check.push_back(
        "only the index records which messages were purged, so purged messages may have "
        "reappeared");
  }
  return Status();
}

}  // namespace atrest::rescue
