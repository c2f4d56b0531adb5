#include "harness/tools/inspect/raftlog/text.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/table.h"
#include "harness/base/text_parts.h"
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

std::string EntriesText(const std::vector<StoredEntry>& entries, bool with_plaintext) {
  Table table({{"index", Align::kRight},
               {"term", Align::kRight},
               {"type"},
               {"time"},
               {"data", Align::kRight},
               {"cipher"},
               {"nonce"},
               {"decrypted by"},
               {""}});
  for (const StoredEntry& it : entries) {
    table.Add({to_string(it.index), to_string(it.term), stores::TypeName(it.type),
               TimeText(it.appended_at), to_string(it.data.size()), HowSealed(it),
               it.cipher ? ToHex(it.nonce) : "", OpenedBy(it), ContentText(it, with_plaintext)});
  }
  return table.empty() ? "" : table.Print(2);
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
std::string FreePagesText(const std::vector<RaftFreePage>& pages, bool with_plaintext) {
  if (pages.empty()) return "Free pages hold no entries.\n";
  std::set<uint64_t> plain;
  std::set<uint64_t> sealed;
  std::string text;
  for (const RaftFreePage& page : pages) {
    for (const StoredEntry& entry : page.entries) {
      if (entry.type == EntryType::kCommand) {
        (entry.cipher ? sealed : plain).insert(entry.index);
      }
    }
    text += "Free page " + to_string(page.page) + ":\n" + EntriesText(page.entries, with_plaintext);
  }
  return "Free pages hold " + Counted(plain.size(), "command", "commands") + " in PLAINTEXT and " +
         to_string(sealed.size()) + " encrypted.\n" + text;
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

// The entries of one index, by node.
using OfNodes = std::vector<const StoredEntry*>;

bool Disagree(const StoredEntry& a, const StoredEntry& b) {
  if (a.term != b.term || a.type != b.type || a.appended_at != b.appended_at) return true;
  if (a.type == EntryType::kConfiguration || !a.plaintext || !b.plaintext) return false;
  return *a.plaintext != *b.plaintext;
}

std::string DifferenceOf(uint64_t index, const OfNodes& entries,
                         const std::vector<NamedInspection>& nodes) {
  const auto present = std::ranges::find_if(entries, [](auto* entry) { return entry != nullptr; });
  const auto first = static_cast<size_t>(present - entries.begin());
  std::string text;
  for (size_t i = 0; i < entries.size(); ++i) {
    const std::vector<StoredEntry>& own = nodes[i].inspection.entries;
    const bool is_within = !own.empty() && index >= own.front().index && index <= own.back().index;
    const std::string where = "  index " + to_string(index) + ": " + nodes[i].name;
    if (entries[i] == nullptr) {
      if (is_within) text += where + " does not have this entry\n";
    } else if (Disagree(*entries[first], *entries[i])) {
      text += where + " differs from " + nodes[first].name + "\n";
    }
  }
  return text;
}

}  // namespace

std::string PrintRaftText(const RaftInspection& inspection) {
  const bool with_plaintext = inspection.payloads_kept;
  std::string text = DamageText(inspection) + ReuseText(inspection.nonce_reuse) + "\n" +
                     MetasText(inspection) + StableText(inspection) + "\n" +
                     Counted(inspection.entries.size(), "entry", "entries") + ".\n" +
                     EntriesText(inspection.entries, with_plaintext) + "\n" +
                     FreePagesText(inspection.free_pages, with_plaintext);
  for (const StoredSnapshot& snapshot : inspection.snapshots) text += SnapshotText(snapshot);
  return text;
}

std::string PrintRaftDifferences(const std::vector<NamedInspection>& nodes) {
  std::map<uint64_t, OfNodes> by_index;
  for (size_t i = 0; i < nodes.size(); ++i) {
    for (const StoredEntry& entry : nodes[i].inspection.entries) {
      OfNodes& entries = by_index[entry.index];
      entries.resize(nodes.size());
      entries[i] = &entry;
    }
  }
  std::string text;
  for (const auto& [index, entries] : by_index) text += DifferenceOf(index, entries, nodes);
  return text.empty() ? "The nodes' logs agree.\n" : "The nodes' logs DIFFER:\n" + text;
}

}  // namespace atrest::inspect
