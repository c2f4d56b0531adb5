#include "harness/conformance/cases/rounds/damage.h"

#include <iterator>

#include "harness/conformance/cases/random/jetstream/thresholds.h"
#include "harness/conformance/cases/rounds/arguments.h"

namespace atrest::compare {

RoundDamage::RoundDamage(uint64_t seed, const scenario::Settings& settings,
                         generate::Release release)
    : random_(seed),
      streams_("jetstream/" +
               (settings.accounts.empty() ? scenario::kGlobalAccount : settings.accounts.front()) +
               "/streams/"),
      release_(release) {}

RoundDamage::History::Actions RoundDamage::Inflict(History& history, bool converts) {
  History::Actions actions;
  for (const auto& [stream, consumer, has_schedules] : history.StoredStreams()) {
    const std::string folder = streams_ + stream;
    // The records of an object store have random names and times.
    if (stream.starts_with("OBJ_")) continue;
    if (const auto saved = saved_.extract(stream)) {
      // A file or a folder from before the last run returns.
      actions.emplace_back(scenario::Tamper{{scenario::RestoreCopy{saved.mapped(), stream}}});
    } else if (has_schedules && OneIn(2)) {
      // The cut leaves the number of schedules, and less than the first of them.
      constexpr uint64_t kHeaderBytes = 17;
      actions.emplace_back(scenario::Tamper{
          {scenario::Truncate{folder + "/msgs/sched.db", kHeaderBytes + random_.Below(3), {}}}});
    } else if (OneIn(12)) {
      constexpr const char* kParts[] = {"/msgs/index.db", "/msgs/index.db", "/msgs", "/obs", ""};
      saved_[stream] = folder + kParts[random_.Below(std::size(kParts))];
      actions.emplace_back(scenario::Tamper{{scenario::SaveCopy{saved_[stream], stream}}});
    } else if (OneIn(3)) {
      actions.emplace_back(scenario::Tamper{
          {OneIn(3) ? DamageOfFolder(folder, consumer, converts) : DamageOfMessages(folder)}});
    }
  }
  if (!actions.empty()) history.NoteFault();
  return actions;
}

// Before 2.10, each block has an index of its own.
RoundDamage::History::Actions RoundDamage::RemoveIndexes(const History& history) const {
  const char* const indexes = release_.minor >= 10 ? "/msgs/*.db" : "/msgs/*.idx";
  History::Actions actions;
  for (const History::StoredStream& stream : history.StoredStreams())
    actions.emplace_back(
        scenario::Tamper{{scenario::RemoveFile{streams_ + stream.name + indexes}}});
  return actions;
}

scenario::TamperOperation RoundDamage::DamageOfMessages(const std::string& folder) {
  uint64_t position = 1 + random_.Below(kPositions);
  if (OneIn(3)) position = OneIn(2) ? 1 : kPositions;
  const std::string file = FilePosition(folder, position);
  const uint64_t at = random_.Below(OneIn(3) ? generate::history::kEmptyRecordBytes
                                             : generate::history::kSmallBlockBytes);
  if (OneIn(5)) return scenario::RemoveFile{file};
  if (OneIn(8)) return scenario::RenameFile{file, folder + "/msgs/1.blk.tmp"};
  if (OneIn(6)) return scenario::AppendBytes{file, std::string(1 + random_.Below(64), '\0')};
  if (OneIn(5)) return scenario::Truncate{file, {}, 1 + random_.Below(30)};
  if (OneIn(3)) return scenario::Truncate{file, OneIn(4) ? 0 : at, {}};
  return scenario::FlipByte{file, static_cast<int64_t>(at), 1};
}

// The state of a consumer has times of varying length, so a position in it would mean different
// things on the two servers.
scenario::TamperOperation RoundDamage::DamageOfFolder(const std::string& folder,
                                                      const std::string& consumer, bool converts) {
  if (OneIn(3)) return scenario::AddNextBlock{folder + "/msgs"};
  // A purge that is killed leaves one of these behind.
  if (OneIn(4)) return scenario::MakeDirectory{folder + (OneIn(2) ? "/__msgs__" : "/__new_msgs__")};
  const bool is_of_consumer = !consumer.empty() && !OneIn(3);
  const std::string owner = is_of_consumer ? folder + "/obs/" + consumer : folder;
  constexpr const char* kFiles[] = {"/meta.inf", "/meta.sum", "/meta.key", "/o.dat", "/o.dat"};
  const std::string file = owner + kFiles[random_.Below(is_of_consumer ? 5 : 3)];
  // The conversion of an empty state crashes every release, which would end the round.
  if (file.ends_with(".key") || (converts && file.ends_with(".dat")) || OneIn(2))
    return scenario::RemoveFile{file};
  return scenario::Truncate{file, 0, {}};
}

}  // namespace atrest::compare
