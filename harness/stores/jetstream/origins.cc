#include "harness/stores/jetstream/origins.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/headers.h"
#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"
#include "harness/stores/encode.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/cursor.h"

namespace atrest::stores::jetstream {
namespace {

// The hash with which a server abbreviates a text.
std::string ShortHash(const std::string& text) {
  constexpr std::string_view kAlphabet =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  constexpr size_t kLetters = 8;
  const Digest32 digest = Sha256({AsBytes(text)});
  std::string hash;
  for (size_t i = 0; i < kLetters; ++i) hash += kAlphabet[digest[i] % kAlphabet.size()];
  return hash;
}

std::string FiltersOf(const nlohmann::json& entry) {
  const auto subject = [](const nlohmann::json& object, const char* name) {
    const std::string text = nats::TextOf(object, name);
    return text.empty() ? ">" : text;
  };
  std::vector<std::string> from;
  std::vector<std::string> to;
  for (const nlohmann::json& transform : nats::PartOf(entry, "subject_transforms")) {
    from.push_back(subject(transform, "src"));
    to.push_back(subject(transform, "dest"));
  }
  if (from.empty()) return subject(entry, "filter_subject") + " >";
  return Join(from, "\f") + " " + Join(to, "\f");
}

Origin OriginIn(const nlohmann::json& entry, bool is_mirrored) {
  const nlohmann::json& external = nats::PartOf(entry, "external");
  const nlohmann::json& consumer = nats::PartOf(entry, "consumer");
  Origin origin{nats::TextOf(entry, "name"), nats::TextOf(external, "api"), is_mirrored,
                nats::NumberOf(entry, "opt_start_seq")};
  origin.label = origin.stream;
  if (external.is_object()) origin.label += ":" + ShortHash(origin.api);
  if (consumer.is_object()) origin.label += ":C=" + ShortHash(nats::TextOf(consumer, "name"));
  origin.filters = FiltersOf(entry);
  return origin;
}

// The words of the header Nats-Stream-Source. nats-server 2.9 writes only the first two.
enum SourceWord : size_t { kLabel, kSequence, kFilter, kTransform, kSubject, kIdentity, kWords };

std::array<std::string_view, kWords> SourceWordsOf(const FoundMessage& message) {
  std::array<std::string_view, kWords> words;
  std::string_view rest = nats::HeaderValue(message.header, "Nats-Stream-Source");
  for (std::string_view& word : words) {
    word = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
  }
  return words;
}

// sources.db also remembers the messages that the stream has removed since.
void AddSavedPositions(const StreamBlocks& blocks, std::vector<Origin>& origins) {
  const TreeEntry* entry = blocks.folder.Find("sources.db");
  if (entry == nullptr || !blocks.files.side_files.contains("sources.db")) return;
  const Result<Bytes> bytes = blocks.tree.Read(*entry, 0);
  if (!bytes.ok()) return;
  Cursor from(bytes.value());
  from.Take(1);  // The version, which ReadSideFile has checked.
  uint64_t left = from.Le(8);
  from.Le(8);  // The last sequence that the file covers.
  for (; left > 0 && !from.failed(); --left) {
    const std::string_view name = AsText(from.Take(from.Uvarint()));
    const uint64_t position = from.Uvarint();
    const std::string_view identity = AsText(from.Take(from.Uvarint()));
    for (Origin& origin : origins) {
      const bool is_later =
          position > origin.position && (origin.position == 0 || identity == origin.identity);
      if (from.failed() || !is_later || name != origin.label + " " + origin.filters) continue;
      origin.position = position;
      origin.identity = identity;
    }
  }
}

}  // namespace

uint64_t Origin::SequenceOf(const FoundMessage& message) const {
  if (is_mirrored) return message.sequence;
  const auto words = SourceWordsOf(message);
  if (words[kLabel] != label) return 0;
  if (!words[kFilter].empty() &&
      Join(std::array{words[kFilter], words[kTransform]}, " ") != filters)
    return 0;
  uint64_t sequence = 0;
  const std::string_view digits = words[kSequence];
  std::from_chars(digits.data(), digits.data() + digits.size(), sequence);
  // No stream gets this far, because the highest bits of a record's sequence are flags.
  return sequence < uint64_t{1} << 62 ? sequence : 0;
}

void Origin::NoteCopied(const FoundMessage& message) {
  const uint64_t sequence = SequenceOf(message);
  if (sequence == 0) return;
  position = sequence;
  copied_ns = message.timestamp_ns;
  identity = SourceWordsOf(message)[kIdentity];
}

void Origin::NoteEndOfMirror(const Place& last) {
  // A mirror skips to its start sequence even if the origin is not there yet.
  position = last.sequence < start ? 0 : last.sequence;
  copied_ns = last.timestamp_ns;
}

bool Origin::IsReplacedBy(const std::string& created) const {
  return !identity.empty() && !created.empty() && identity != ShortHash(created);
}

std::vector<Origin> OriginsOf(const std::string& configuration) {
  const nats::StreamSettings stream(configuration);
  if (stream.is_mirror()) return {OriginIn(stream.mirror(), true)};
  std::vector<Origin> origins;
  for (const nlohmann::json& source : stream.sources()) origins.push_back(OriginIn(source, false));
  return origins;
}

Bytes EncodeSourcesState(const std::vector<Origin>& origins, uint64_t last) {
  const auto has_copied = [](const Origin& origin) { return origin.position > 0; };
  Bytes file(1 + 2 * sizeof(uint64_t));
  file[0] = 1;  // The version.
  StoreLe64(&file[1], static_cast<uint64_t>(std::ranges::count_if(origins, has_copied)));
  StoreLe64(&file[1 + sizeof(uint64_t)], last + 1);
  const auto append_text = [&](const std::string& text) {
    AppendVarint(file, text.size());
    Append(file, AsBytes(text));
  };
  for (const Origin& origin : origins) {
    if (!has_copied(origin)) continue;
    append_text(origin.label + " " + origin.filters);
    AppendVarint(file, origin.position);
    append_text(origin.identity);
  }
  return file;
}

void StreamBlocks::Read(uint64_t number,
                        const std::function<void(const FoundMessage&)>& visit) const {
  const KeyFile* key = files.KeyOfBlock(number);
  if (key != nullptr && !key->opened) return;
  BlockFile file(tree, folder, files, number);
  BlockWalk walk(file.records(), folder.stream, number);
  std::optional<FoundMessage> message;
  std::optional<Unread> unread;
  while (walk.Next(message, unread) && file.status().ok()) {
    if (message && message->is_right && message->kind == FoundKind::kMessage) visit(*message);
  }
}

void FindPositions(const StreamBlocks& blocks, const LogTail* tail, const Sequences& held,
                   const Place& last, std::vector<Origin>& origins) {
  if (origins.empty()) return;
  if (origins.front().is_mirrored) return origins.front().NoteEndOfMirror(last);
  // The origins for which no later block has a message.
  std::vector<Origin*> open;
  open.reserve(origins.size());
  for (Origin& origin : origins) open.push_back(&origin);
  const auto note = [&](const FoundMessage& message) {
    if (!held.Contains(message.sequence)) return;
    for (Origin* origin : open) origin->NoteCopied(message);
  };
  if (tail != nullptr && tail->group != nullptr) {
    for (LogCursor cursor(*tail); cursor.Next();) note(cursor.message());
  }
  const auto& numbers = blocks.folder.blocks;
  for (auto number = numbers.rbegin(); number != numbers.rend(); ++number) {
    std::erase_if(open, [](const Origin* origin) { return origin->position > 0; });
    if (open.empty()) break;
    blocks.Read(*number, note);
  }
  AddSavedPositions(blocks, origins);
}

}  // namespace atrest::stores::jetstream
