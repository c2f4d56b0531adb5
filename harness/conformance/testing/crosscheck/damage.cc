#include "harness/conformance/testing/crosscheck/damage.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <utility>

namespace atrest::crosscheck {
namespace {

// Less than the smallest record of any format, so that a cut never ends at a record's boundary.
constexpr uint64_t kCutMax = 7;

// Whether the store shows that it should have the contents of this file.
bool WouldBeMissed(const std::filesystem::path& file, bool is_killed) {
  if (file.extension() == ".blk") return !is_killed;
  return file.filename() != "o.dat" && file.filename() != "subs.dat" &&
         file.filename() != "clients.dat";
}

// Returns the message file with the highest number in the directory of `file`.
std::string NewestBeside(std::string file, const std::map<std::string, uint64_t>& sizes) {
  const std::string directory = file.substr(0, file.rfind('/') + 1);
  for (const auto& [other, size] : sizes) {
    if (other.starts_with(directory) &&
        std::pair(other.size(), other) > std::pair(file.size(), file))
      file = other;
  }
  return file;
}

}  // namespace

scenario::Tamper ChooseDamage(const std::string& store, bool is_killed, Random& random) {
  namespace fs = std::filesystem;
  // Message files are as likely as all others together.
  const bool wants_messages = random.Below(2) == 0;
  std::map<std::string, uint64_t> sizes;
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(store, ignored)) {
    const std::string name = entry.path().filename().string();
    const bool has_messages =
        name.ends_with(".blk") || (name.starts_with("msgs.") && name.ends_with(".dat"));
    if (has_messages == wants_messages && entry.is_regular_file() && entry.file_size() > 0)
      sizes[entry.path().lexically_relative(store).string()] = entry.file_size();
  }
  if (sizes.empty()) return {};
  const auto chosen = static_cast<std::ptrdiff_t>(random.Below(sizes.size()));
  const auto& [file, size] = *std::next(sizes.begin(), chosen);
  // A power loss or an interrupted copy most often truncates the newest messages.
  if (wants_messages && random.Below(3) == 0) {
    const std::string newest = NewestBeside(file, sizes);
    return {{scenario::Truncate{newest, {}, 1 + random.Below(std::min(sizes[newest], kCutMax))}}};
  }
  switch (random.Below(WouldBeMissed(file, is_killed) ? 6 : 4)) {
    case 0:
      return {{scenario::Truncate{file, {}, 1 + random.Below(std::min(size, kCutMax))}}};
    case 4:
      return {{scenario::Truncate{file, 0, {}}}};
    case 5:
      return {{scenario::RemoveFile{file}}};
    default:
      return {{scenario::FlipByte{file, static_cast<int64_t>(random.Below(size)),
                                  static_cast<uint8_t>(1U << random.Below(8))}}};
  }
}

}  // namespace atrest::crosscheck
