#include "harness/tools/inspect/raftlog/text.h"

#include <algorithm>

#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/stores/stan/slice_tally.h"
#include "harness/tools/inspect/paged_table.h"
#include "reference/base/go_quote.h"

namespace atrest::inspect {
namespace {

using std::to_string;
using stores::EntryType;

constexpr int64_t kNsPerSecond = 1'000'000'000;
// Beyond this, nanoseconds do not fit.
constexpr int64_t kSecondsMax = int64_t{1} << 33;

std::string TimeText(const std::optional<stores::EntryTime>& time) {
  if (!time) return "";
  if (time->seconds < 0 || time->seconds > kSecondsMax) return to_string(time->seconds) + " s";
  return Utc(time->seconds * kNsPerSecond + time->nanoseconds);
}

void AddNamed(const char* name, const std::string& value, std::string& text) {
  if (!value.empty()) text += std::string(" ") + name + "=" + GoQuote(value);
}

template <typename Numbers>
void AddNumbers(const char* name, const Numbers& numbers, std::string& text) {
  if (!numbers.empty()) text += std::string(" ") + name + "=" + Joined(numbers);
}

std::string OperationText(const stores::OperationDetails& view) {
  std::string text = view.type;
  AddNamed("channel", view.channel, text);
  if (view.channel_id != 0) text += " id=" + to_string(view.channel_id);
  AddNamed("client", view.client_id, text);
  AddNamed("durable", view.durable_name, text);
  AddNamed("queue", view.queue_group, text);
  AddNumbers("sequences", view.sequences, text);
  AddNumbers("sizes", view.payload_sizes, text);
  AddNumbers("sent", view.sent, text);
  AddNumbers("acked", view.acked, text);
  return text;
}

std::string ContentText(const StoredEntry& entry, bool with_plaintext) {
  std::string text;
  if (entry.type == EntryType::kConfiguration) {
    for (const std::string& server :
         stores::ReadServers(entry.data).value_or(std::vector<std::string>())) {
      text += (text.empty() ? "" : " ") + server.substr(0, server.find(' '));
    }
    return text;
  }
  if (entry.type != EntryType::kCommand) return "";
  if (!entry.plaintext) return "";
  text = entry.operation ? OperationText(*entry.operation) : "INVALID OPERATION";
  if (!with_plaintext) return text;
  if (!entry.operation) return text + " " + ShownPayload(*entry.plaintext);
  const auto operation = stores::ReadOperation(*entry.plaintext);
  if (!operation) return text;
  for (const stores::OperationMessage& message : operation->messages) {
    text += " payload=" + ShownPayload(message.payload);
  }
  return text;
}

std::string HowSealed(const StoredEntry& entry) {
  if (entry.cipher) return stores::NameOf(*entry.cipher);
  return entry.type == EntryType::kCommand ? "PLAIN" : "";
}

std::string OpenedBy(const StoredEntry& entry) {
  if (!entry.cipher) return "";
  return entry.opened_by.empty() ? "no key" : "key " + Joined(entry.opened_by);
}

PagedTable EntryTable(std::ostream& out) {
  return PagedTable({{"index", Align::kRight},
                     {"term", Align::kRight},
                     {"type"},
                     {"time"},
                     {"data", Align::kRight},
                     {"cipher"},
                     {"nonce"},
                     {"decrypted by"},
                     {""}},
                    out);
}

std::vector<std::string> EntryRow(const StoredEntry& it, bool with_plaintext) {
  return {to_string(it.index),
          to_string(it.term),
          stores::TypeName(it.type),
          TimeText(it.appended_at),
          to_string(it.data.size()),
          HowSealed(it),
          it.cipher ? ToHex(it.nonce) : "",
          OpenedBy(it),
          ContentText(it, with_plaintext)};
}

std::string DamageText(const RaftInspection& inspection) {
  std::vector<RaftDamage> damage = inspection.damage;
  for (const StoredSnapshot& snapshot : inspection.snapshots) {
    if (snapshot.crc_ok || !snapshot.state) continue;
    damage.push_back({"snapshots/" + snapshot.name + "/state.bin", std::nullopt,
                      "its checksum does not match the one in meta.json"});
  }
  if (damage.empty()) return "No damage found.\n";
  std::string text = "DAMAGE in " + Counted(damage.size(), "place", "places") + ":\n";
  Table table({{"file"}, {"problem"}});
  for (const RaftDamage& it : damage) table.Add({GoQuote(it.file), it.why});
  return text + table.Print(2);
}

std::string ReuseText(const std::vector<RaftNonceReuse>& reuse) {
  if (reuse.empty()) return "";
  Table table({{"cipher"}, {"nonce"}, {"indexes"}});
  for (const RaftNonceReuse& it : reuse) {
    table.Add({stores::NameOf(it.cipher), ToHex(it.nonce), Joined(it.indexes)});
  }
  return "REUSED NONCES: " + to_string(reuse.size()) + ":\n" + table.Print(2);
}

std::string MetasText(const RaftInspection& inspection) {
  std::string text;
  for (size_t page = 0; page < inspection.metas.size(); ++page) {
    const auto& meta = inspection.metas[page];
    text += "Meta page " + to_string(page) + ": ";
    text += meta.is_whole
                ? "transaction " + to_string(meta.transaction) + ", root " + to_string(meta.root) +
                      ", high-water mark " + to_string(meta.high_water) + ", page size " +
                      to_string(meta.page_size)
                : "DAMAGED";
    text += "\n";
  }
  return text;
}

std::string StableText(const RaftInspection& inspection) {
  std::string text;
  for (const RaftValue& it : inspection.conf) {
    const bool is_number = it.value.size() == 8;
    text += it.name + ": " +
            (is_number ? to_string(LoadBe64(it.value.data())) : GoQuote(AsText(it.value))) + "\n";
  }
  for (const RaftChannelId& it : inspection.channels) {
    text += "Channel " + GoQuote(it.name) + " has ID " + to_string(it.id) + "\n";
  }
  return text;
}

// What lingers: entries, in free pages, that no longer count.
void PrintFreePages(RaftReader& log, std::ostream& out, bool lists_entries) {
  bool has_entries = false;
  NumberRuns plain;
  NumberRuns sealed;
  log.ForEachFreePage([&](const RaftFreePage& page) {
    has_entries = true;
    for (const StoredEntry& entry : page.entries) {
      if (entry.type == EntryType::kCommand)
        AppendRun(entry.cipher ? sealed : plain, {0, entry.index, entry.index});
    }
  });
  if (!has_entries) {
    out << "Free pages hold no entries.\n";
    return;
  }
  out << "Free pages hold " << Counted(CountOf(UnionOf(plain)), "command", "commands")
      << " in PLAINTEXT and " << CountOf(UnionOf(sealed)) << " encrypted.\n";
  if (!lists_entries) return;
  PagedTable table = EntryTable(out);
  log.ForEachFreePage([&](const RaftFreePage& page) {
    out << "Free page " << page.page << ":\n";
    for (const StoredEntry& entry : page.entries)
      table.Add(EntryRow(entry, log.summary().payloads_kept));
    table.Flush();
  });
}

std::string SnapshotText(const StoredSnapshot& snapshot) {
  std::string text = "Snapshot " + GoQuote(snapshot.name) + ": index " +
                     to_string(snapshot.meta.index) + ", term " + to_string(snapshot.meta.term) +
                     (snapshot.crc_ok ? "" : ", WRONG CHECKSUM") + "\n";
  if (!snapshot.state) return text;
  for (const stores::ClientInfo& client : snapshot.state->clients) {
    text += "  client " + GoQuote(client.id) + "\n";
  }
  for (const stores::SnapshotChannel& channel : snapshot.state->channels) {
    text += "  channel " + GoQuote(channel.name) + " id " + to_string(channel.id) + ", " +
            to_string(channel.first) + " to " + to_string(channel.last) + "\n";
    for (const stores::Subscription& it : channel.subscriptions) {
      text += "    subscription " + to_string(it.state.id) + " of " + GoQuote(it.state.client_id);
      AddNamed("durable", it.state.durable_name, text);
      text += " last sent " + to_string(it.state.last_sent);
      AddNumbers("pending", it.pending, text);
      text += "\n";
    }
  }
  return text;
}

// Steps through the entries of one log, and holds one part of it at a time.
class EntryCursor {
 public:
  explicit EntryCursor(RaftReader& log) : log_(log) { Fill(); }

  // Null at the end of the log.
  const StoredEntry* entry() const { return at_ < entries_.size() ? &entries_[at_] : nullptr; }
  bool has_advanced() const { return has_advanced_; }

  void Advance() {
    has_advanced_ = true;
    ++at_;
    Fill();
  }

 private:
  void Fill() {
    while (at_ == entries_.size() && next_part_ < log_.part_count()) {
      entries_ = log_.ReadPart(next_part_++);
      at_ = 0;
    }
  }

  RaftReader& log_;
  std::vector<StoredEntry> entries_;
  size_t at_ = 0;
  size_t next_part_ = 0;
  bool has_advanced_ = false;
};

bool Disagree(const StoredEntry& a, const StoredEntry& b) {
  if (a.term != b.term || a.type != b.type || a.appended_at != b.appended_at) return true;
  if (a.type == EntryType::kConfiguration || !a.plaintext || !b.plaintext) return false;
  return *a.plaintext != *b.plaintext;
}

// Compares the entries with the lowest index, adds to LINES, and advances their cursors. Returns
// false if no entry is left.
bool CompareNextEntries(const std::vector<NamedLog>& nodes, std::vector<EntryCursor>& cursors,
                        std::vector<std::string>& lines) {
  const StoredEntry* lowest = nullptr;
  size_t first = 0;
  for (size_t i = 0; i < cursors.size(); ++i) {
    const StoredEntry* entry = cursors[i].entry();
    if (entry == nullptr || (lowest != nullptr && entry->index >= lowest->index)) continue;
    lowest = entry;
    first = i;
  }
  if (lowest == nullptr) return false;
  const uint64_t index = lowest->index;
  for (size_t i = 0; i < cursors.size(); ++i) {
    const StoredEntry* entry = cursors[i].entry();
    const auto add = [&](const std::string& what) {
      lines.push_back("  index " + to_string(index) + ": " + nodes[i].name + what + "\n");
    };
    if (entry == nullptr) continue;
    if (entry->index != index) {
      if (cursors[i].has_advanced()) add(" does not have this entry");
    } else if (Disagree(*lowest, *entry)) {
      add(" differs from " + nodes[first].name);
    }
  }
  for (EntryCursor& cursor : cursors) {
    if (cursor.entry() != nullptr && cursor.entry()->index == index) cursor.Advance();
  }
  return true;
}

}  // namespace

void PrintRaftText(RaftReader& log, std::ostream& out, bool lists_entries) {
  const RaftInspection& inspection = log.summary();
  out << DamageText(inspection) << ReuseText(inspection.nonce_reuse) << "\n"
      << MetasText(inspection) << StableText(inspection) << "\n"
      << Counted(log.entry_count(), "entry", "entries")
      << (lists_entries ? ".\n" : ". Add --messages to list them.\n");
  if (lists_entries) {
    PagedTable table = EntryTable(out);
    log.ForEachEntry(
        [&](const StoredEntry& entry) { table.Add(EntryRow(entry, inspection.payloads_kept)); });
    table.Flush();
  }
  out << "\n";
  PrintFreePages(log, out, lists_entries);
  for (const StoredSnapshot& snapshot : inspection.snapshots) out << SnapshotText(snapshot);
}

std::string RaftDifferences(std::vector<NamedLog>& nodes) {
  constexpr size_t kDifferencesMax = 1'000;
  std::vector<EntryCursor> cursors;
  cursors.reserve(nodes.size());
  for (NamedLog& node : nodes) cursors.emplace_back(node.log);
  std::vector<std::string> lines;
  bool has_more = true;
  while (has_more && lines.size() < kDifferencesMax)
    has_more = CompareNextEntries(nodes, cursors, lines);
  std::string text;
  for (const std::string& line : lines) text += line;
  return has_more ? text + "  The remaining entries were not compared.\n" : text;
}

}  // namespace atrest::inspect
