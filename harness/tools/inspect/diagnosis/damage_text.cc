#include "harness/tools/inspect/diagnosis/damage_text.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/base/text_parts.h"
#include "reference/base/go_quote.h"

namespace atrest::diagnosis {
namespace {

using inspect::DamageKind;

constexpr size_t kLinesMax = 12;

// COUNT damages of one KIND in one file; WHY is that of the first.
std::string Worded(DamageKind kind, uint64_t count, const std::string& why) {
  switch (kind) {
    case DamageKind::kVersion:
      return "has an invalid header: " + why;
    case DamageKind::kTruncated:
      return count == 1 ? "has a truncated record: " + why
                        : "has " + std::to_string(count) + " truncated records";
    case DamageKind::kCrc:
      return "has " + Counted(count, "record", "records") + " with a wrong checksum";
    case DamageKind::kUndecodable:
      return "has " + Counted(count, "record", "records") + " that cannot be decoded";
    case DamageKind::kType:
      return "has " + Counted(count, "record", "records") + " of an unknown type";
    case DamageKind::kIndex:
      return count == 1 ? "has an entry that is damaged or refers to a message that is not in the "
                          "data file"
                        : "has " + std::to_string(count) +
                              " entries that are damaged or refer to messages that are not in the "
                              "data file";
    case DamageKind::kTrailing:
      return "has unexpected data after its record";
  }
  return "";
}

void AddDamage(const inspect::Inspection& found, std::vector<std::string>& lines) {
  struct Group {
    uint64_t count = 0;
    std::string why;
  };
  std::map<std::pair<std::string, DamageKind>, Group> groups;
  for (const inspect::Damage& damage : found.damage) {
    Group& group = groups[{damage.file, damage.kind}];
    if (++group.count == 1) group.why = damage.why;
  }
  for (const auto& [key, group] : groups) {
    lines.push_back(PrintableFile(key.first) + " " + Worded(key.second, group.count, group.why) +
                    ".");
  }
}

bool HasDamage(const StoreSummary& summary, const std::string& file) {
  return std::ranges::find(summary.found.damage, file, &inspect::Damage::file) !=
         summary.found.damage.end();
}

void AddMissing(const StoreSummary& summary, std::vector<std::string>& lines) {
  if (!summary.found.server && !HasDamage(summary, stores::kServerFile)) {
    lines.push_back(
        "server.dat is missing or empty. A server recreates it with its own cluster ID and keeps "
        "the channels.");
  }
  for (const std::string& file : summary.missing_data) {
    lines.push_back(PrintableFile(file) +
                    " is missing, so the messages listed in its index are lost.");
  }
  for (const std::string& name : summary.empty_channels) {
    lines.push_back("Channel " + GoQuote(name) +
                    " has no files. A server never leaves a channel directory empty.");
  }
  for (const ChannelSummary& channel : summary.channels) {
    for (const std::string& file : channel.missing_indexes) {
      lines.push_back(PrintableFile(file) + " is missing. A server rebuilds this index.");
    }
    for (const std::string& file : channel.short_indexes) {
      if (HasDamage(summary, file)) continue;
      lines.push_back(PrintableFile(file) + " does not list every message in its data file.");
    }
    for (const Range& gap : channel.gaps) {
      lines.push_back("Channel " + GoQuote(channel.name) + " is missing " +
                      (gap.from == gap.to ? "sequence " + std::to_string(gap.from)
                                          : "sequences " + std::to_string(gap.from) + " to " +
                                                std::to_string(gap.to)) +
                      ".");
    }
  }
}

void AddReuse(const inspect::Inspection& found, std::vector<std::string>& lines) {
  uint64_t copies = 0;
  uint64_t leaks = 0;
  for (const inspect::NonceReuse& reuse : found.nonce_reuse) ++(reuse.same_bytes ? copies : leaks);
  if (leaks > 0) {
    lines.push_back(Counted(leaks, "nonce was", "nonces were") +
                    " used for more than one message with the same key. Anyone who has these files "
                    "can recover information about those payloads. Use --messages to list them.");
  }
  if (copies > 0) {
    lines.push_back(Counted(copies, "encrypted payload is", "encrypted payloads are") +
                    " stored more than once, byte for byte.");
  }
}

}  // namespace

std::string PrintableFile(const std::string& file) {
  const std::string quoted = GoQuote(file);
  const bool is_plain = quoted.size() == file.size() + 2 && file.find(' ') == std::string::npos;
  return is_plain ? file : quoted;
}

std::string WithoutIt(const std::string& file) {
  if (file.ends_with(stores::kIndexSuffix)) return "  (the server rebuilds this index)";
  if (file == stores::kServerFile) return "  (the server recreates it with its own cluster ID)";
  if (file == stores::kClientsFile) return "  (clients must reconnect)";
  if (file.ends_with(stores::kSubscriptionsFile)) {
    return "  (durable subscriptions lose their positions)";
  }
  return "  (a server cannot read its messages)";
}

std::vector<std::string> DamageLines(const StoreSummary& summary) {
  std::vector<std::string> lines;
  AddDamage(summary.found, lines);
  AddMissing(summary, lines);
  AddReuse(summary.found, lines);
  if (lines.empty()) return {"None found."};
  if (lines.size() > kLinesMax) {
    const size_t more = lines.size() - kLinesMax;
    lines.resize(kLinesMax);
    lines.push_back("There are " + std::to_string(more) +
                    " more problems. Use --messages for the details.");
  }
  return lines;
}

}  // namespace atrest::diagnosis
