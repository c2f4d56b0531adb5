#include "harness/tools/export/file_names.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "reference/base/bytes.h"
#include "reference/base/crc32.h"

namespace atrest::exporting {
namespace {

constexpr size_t kNameSizeMax = 200;

// Devices of Windows, with or without an ending.
constexpr std::string_view kReserved[] = {"con", "prn", "aux", "nul"};

std::string Lower(std::string text) {
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
  return text;
}

bool IsPlain(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
         c == '-' || c == '_';
}

bool IsReserved(const std::string& name) {
  const std::string stem = Lower(name.substr(0, name.find('.')));
  const bool is_port = stem.size() == 4 && (stem.starts_with("com") || stem.starts_with("lpt"));
  return is_port || std::ranges::find(kReserved, stem) != std::end(kReserved);
}

std::string Safe(const std::string& channel) {
  const bool is_reserved = IsReserved(channel);
  std::string name;
  for (size_t i = 0; i < channel.size(); ++i) {
    const bool at_end = i == 0 || i + 1 == channel.size();
    const bool stays =
        IsPlain(channel[i]) && !(at_end && channel[i] == '.') && !(i == 0 && is_reserved);
    name += stays ? std::string(1, channel[i])
                  : "%" + ToHex(AsBytes(std::string_view(channel).substr(i, 1)));
  }
  if (name.size() <= kNameSizeMax) return name;
  const uint32_t checksum = Crc32(Crc32::kIeee).Of(AsBytes(channel));
  return name.substr(0, kNameSizeMax) + "~" + Hex32(checksum).substr(2);
}

}  // namespace

std::map<std::string, std::string> FolderNames(const std::vector<std::string>& channels) {
  std::map<std::string, std::string> names;
  std::set<std::string> taken = {"messages.jsonl", "messages.jsonl.partial"};
  for (const std::string& channel : channels) {
    const std::string safe = Safe(channel);
    std::string name = safe;
    for (int next = 2; !taken.insert(Lower(name)).second; ++next) {
      name = safe + "~" + std::to_string(next);
    }
    names[channel] = name;
  }
  return names;
}

}  // namespace atrest::exporting
