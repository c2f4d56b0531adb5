#include "harness/stores/volume_files.h"

#include <algorithm>
#include <array>

namespace atrest::stores {
namespace {

std::string_view LastComponentOf(std::string_view path) { return path.substr(path.rfind('/') + 1); }

}  // namespace

bool IsLostAndFound(std::string_view path) { return LastComponentOf(path) == kLostAndFound; }

bool IsNamedLikeLog(std::string_view path) {
  const std::string_view name = LastComponentOf(path);
  // The Raft log of NATS Streaming holds messages, and so does a copy of it.
  if (name.starts_with("raft.log")) return false;
  return name.ends_with(".log") || name.contains(".log.") || name.contains(".log-");
}

bool IsNamedLikeProcessFile(std::string_view path) {
  return IsNamedLikeLog(path) || path.ends_with("pid") || path.ends_with("pidfile") ||
         path.ends_with(".ports");
}

bool BeginsLikeLogLine(std::string_view text) {
  constexpr size_t kPrefixBytesMax = 48;
  constexpr std::array<std::string_view, 6> kLevels = {"[INF]", "[DBG]", "[TRC]",
                                                       "[WRN]", "[ERR]", "[FTL]"};
  const size_t letter = text.find_first_not_of("[]0123456789/:.- ");
  if (letter == 0 || letter > kPrefixBytesMax) return false;
  return std::ranges::contains(kLevels, text.substr(letter - 1, kLevels[0].size()));
}

bool IsEmptyVolume(env::FileSystem& files, const std::string& directory) {
  const auto entries = files.List(directory);
  return entries.ok() && std::ranges::all_of(entries.value(), [](const env::DirectoryEntry& it) {
           return it.is_directory && it.name == kLostAndFound;
         });
}

Status CheckHasNoUnfinishedOutput(env::FileSystem& files, const std::string& directory) {
  if (!files.Exists(directory + "/" + kUnfinishedInVolume)) return {};
  return {Code::kInvalid,
          directory + " holds the incomplete output of a command that was interrupted or is " +
              "still running. It may contain decrypted messages. Remove " + directory + "/" +
              kUnfinishedInVolume + " and whatever else that command wrote there, then repeat it"};
}

}  // namespace atrest::stores
