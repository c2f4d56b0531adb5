// The damage that a round does to the files of a stream.
#include <set>
#include <utility>

#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/conformance/cases/rounds/stream_script.h"

namespace atrest::compare {

std::string StreamScript::FolderOf(const std::string& stream) const {
  return "jetstream/" + server_.account + "/streams/" + stream;
}

StreamScript::Actions StreamScript::Damage() {
  if (!config_.memory) DamageOwnStream();
  for (auto& [name, drawn] : drawn_streams_) {
    if (!OneIn(2)) continue;
    drawn.ForgetSequences();
    Add(scenario::Tamper{{DamageOfMessages(FolderOf(name))}});
  }
  return std::exchange(actions_, {});
}

// Before 2.10, each block has an index of its own.
StreamScript::Actions StreamScript::RemoveIndexes() {
  std::set<std::string> streams = side_streams_;
  if (!config_.memory) streams.insert(config_.stream);
  const char* const indexes = minor_ >= 10 ? "/msgs/*.db" : "/msgs/*.idx";
  for (const std::string& stream : streams)
    Add(scenario::Tamper{{scenario::RemoveFile{FolderOf(stream) + indexes}}});
  return std::exchange(actions_, {});
}

void StreamScript::DamageOwnStream() {
  const std::string folder = FolderOf(config_.stream);
  // A file or a folder from before the last run returns.
  if (!saved_.empty()) {
    is_damaged_ = true;
    Add(scenario::Tamper{{scenario::RestoreCopy{std::exchange(saved_, ""), config_.stream}}});
  } else if (OneIn(12)) {
    constexpr const char* kParts[] = {"/msgs/index.db", "/msgs/index.db", "/msgs", "/obs", ""};
    saved_ = folder + kParts[random_.Below(std::size(kParts))];
    Add(scenario::Tamper{{scenario::SaveCopy{saved_, config_.stream}}});
  } else if (OneIn(3)) {
    is_damaged_ = true;
    Add(scenario::Tamper{{OneIn(3) ? DamageOfFolder(folder) : DamageOfMessages(folder)}});
  }
}

scenario::TamperOperation StreamScript::DamageOfMessages(const std::string& folder) {
  const std::string file = FilePosition(folder, Position());
  const uint64_t at = OneIn(3) ? random_.Below(30) : random_.Below(kTinyBlockBytes);
  if (OneIn(5)) return scenario::RemoveFile{file};
  if (OneIn(8)) return scenario::RenameFile{file, folder + "/msgs/1.blk.tmp"};
  if (OneIn(6)) return scenario::AppendBytes{file, std::string(Between(1, 64), '\0')};
  if (OneIn(5)) return scenario::Truncate{file, {}, Between(1, 30)};
  if (OneIn(3)) return scenario::Truncate{file, OneIn(4) ? 0 : at, {}};
  return scenario::FlipByte{file, static_cast<int64_t>(at), 1};
}

// The state of a consumer has times of varying length, so a position in it would mean different
// things on the two servers.
scenario::TamperOperation StreamScript::DamageOfFolder(const std::string& folder) {
  if (OneIn(3)) return scenario::AddNextBlock{folder + "/msgs"};
  // A purge that is killed leaves one of these behind.
  if (OneIn(4)) return scenario::MakeDirectory{folder + (OneIn(2) ? "/__msgs__" : "/__new_msgs__")};
  const bool is_of_consumer = !consumers_.empty() && !OneIn(3);
  const std::string owner = is_of_consumer ? folder + "/obs/" + consumers_.front() : folder;
  constexpr const char* kFiles[] = {"/meta.inf", "/meta.sum", "/meta.key", "/o.dat", "/o.dat"};
  const std::string file = owner + kFiles[random_.Below(is_of_consumer ? 5 : 3)];
  if (file.ends_with(".key") || OneIn(2)) return scenario::RemoveFile{file};
  return scenario::Truncate{file, 0, {}};
}

}  // namespace atrest::compare
