// No copying command drops a message that a server would serve, and each accounts for every record.
// The histories are played on a model of the server that shares no code with the commands.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "harness/stores/jetstream/testing/made_stream.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "harness/tools/copies/jetstream/testing/stream_history.h"
#include "harness/tools/tasks/backup.h"
#include "harness/tools/tasks/export.h"
#include "harness/tools/tasks/rescue.h"
#include "harness/tools/tasks/reseal.h"
#include "reference/env/temporary_directory.h"

namespace atrest::tasks {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using stores::jetstream::MadeStream;

// Each message has a header with a name that no other message has.
using Names = std::set<std::string>;

struct HistoryStep {
  enum class Kind { kPublish, kRollUp, kDelete, kPurge, kLimit, kLimitPerSubject };
  Kind kind = Kind::kPublish;
  size_t value = 0;  // Chooses a subject, a message or a limit.
};

void showValue(const HistoryStep& step, std::ostream& out) {  // NOLINT: RapidCheck's name
  out << static_cast<int>(step.kind) << ":" << step.value;
}

std::vector<HistoryStep> AnyHistory() {
  using enum HistoryStep::Kind;
  const auto kind = rc::gen::weightedElement<HistoryStep::Kind>({{14, kPublish},
                                                                 {1, kRollUp},
                                                                 {3, kDelete},
                                                                 {1, kPurge},
                                                                 {1, kLimit},
                                                                 {1, kLimitPerSubject}});
  const auto step = rc::gen::build<HistoryStep>(
      rc::gen::set(&HistoryStep::kind, kind),
      rc::gen::set(&HistoryStep::value,
                   rc::gen::resize(rc::kNominalSize, rc::gen::inRange<size_t>(0, 12))));
  return *rc::gen::scale(0.4, rc::gen::container<std::vector<HistoryStep>>(step));
}

// A stream whose server is killed before it writes an index.
class KilledStream {
 public:
  explicit KilledStream(bool is_queue) : is_queue_(is_queue) {}

  void Play(const std::vector<HistoryStep>& history, const std::string& prefix) {
    for (const HistoryStep& step : history) Take(step, prefix);
  }

  // What clients saw before the kill, and what they see after the next start.
  Names Live() const { return NamesOf(live_); }
  Names Served() const {
    Messages rebuilt;
    for (const Record& record : records_) {
      if (record.name.empty()) {
        rebuilt.erase(record.sequence);
      } else {
        rebuilt[record.sequence] = record;
      }
    }
    ApplyLimit(rebuilt);
    ApplyLimitPerSubject(rebuilt);
    return NamesOf(rebuilt);
  }
  uint64_t published() const { return last_; }

  // A copy without the times of the files is what `cp -r` makes.
  void Write(const fs::path& store, bool keeps_times) const {
    MadeStream stream(R"("Created":"2023-01-01T00:00:00Z","subjects":["a","b","c"],)"
                      R"("storage":"file","discard":"old","allow_rollup_hdrs":true,"retention":")" +
                      std::string(is_queue_ ? "workqueue" : "limits") + R"(","max_msgs":)" +
                      std::to_string(limit_) + R"(,"max_msgs_per_subject":)" +
                      std::to_string(limit_per_subject_) + ",");
    stream.Block(1);
    for (const Record& it : records_) {
      if (it.name.empty()) {
        stream.Delete(1, it.sequence);
      } else {
        stream.Publish(1, it.sequence, it.sequence, it.subject,
                       "NATS/1.0\r\nName: " + it.name +
                           (it.rolls_up ? "\r\nNats-Rollup: sub" : "") + "\r\n\r\n");
      }
    }
    const fs::path folder = store / "jetstream/$G/streams/S";
    fs::create_directories(folder / "msgs");
    for (const auto& [path, bytes] : stream.files) std::ofstream(folder / path) << AsText(bytes);
    const timespec configured = {
        MadeStream::kBegin / MadeStream::kSecond + static_cast<int64_t>(configured_after_), 1};
    const std::array times = {configured, configured};
    if (keeps_times)
      RC_ASSERT(::utimensat(AT_FDCWD, (folder / "meta.inf").c_str(), times.data(), 0) == 0);
  }

 private:
  struct Record {
    uint64_t sequence = 0;
    std::string name = {};  // Empty in a tombstone.
    std::string subject = {};
    bool rolls_up = false;
  };
  using Messages = std::map<uint64_t, Record>;

  static Names NamesOf(const Messages& messages) {
    Names names;
    for (const auto& [sequence, record] : messages) names.insert(record.name);
    return names;
  }

  void ApplyLimit(Messages& messages) const {
    while (limit_ > 0 && messages.size() > limit_) messages.erase(messages.begin());
  }
  void ApplyLimitPerSubject(Messages& messages) const {
    std::map<std::string, size_t> counts;
    for (const auto& [sequence, record] : messages) ++counts[record.subject];
    std::erase_if(messages, [&](const auto& it) {
      return limit_per_subject_ > 0 && counts[it.second.subject]-- > limit_per_subject_;
    });
  }

  void Delete(uint64_t sequence) {
    live_.erase(sequence);
    records_.push_back({sequence});
  }

  void Take(const HistoryStep& step, const std::string& prefix) {
    using enum HistoryStep::Kind;
    const std::string subject(1, static_cast<char>('a' + step.value % 3));
    if (step.kind == kRollUp)
      std::erase_if(live_, [&](const auto& it) { return it.second.subject == subject; });
    if (step.kind == kPublish || step.kind == kRollUp) {
      ++last_;
      live_[last_] = records_.emplace_back(
          Record{last_, prefix + std::to_string(last_), subject, step.kind == kRollUp});
    } else if (step.kind == kDelete && !live_.empty()) {
      Delete(std::next(live_.begin(), static_cast<int>(step.value % live_.size()))->first);
    } else if (step.kind == kPurge) {
      for (const auto& [sequence, record] : Messages(live_)) {
        if (record.subject == subject) Delete(sequence);
      }
    } else if (step.kind != kDelete) {
      (step.kind == kLimit ? limit_ : limit_per_subject_) = step.value % 6;
      configured_after_ = last_;
    }
    ApplyLimitPerSubject(live_);
    ApplyLimit(live_);
  }

  bool is_queue_;
  std::vector<Record> records_;
  Messages live_;
  uint64_t last_ = 0;
  uint64_t configured_after_ = 0;
  size_t limit_ = 0;
  size_t limit_per_subject_ = 0;
};

struct Lines {
  Names all;
  Names doubted;
  uint64_t count = 0;

  void Read(const fs::path& file) {
    std::ifstream lines(file);
    for (std::string text; std::getline(lines, text); ++count) {
      const json line = json::parse(text);
      if (line.contains("error")) continue;
      const std::string header = line.value("header", "Name: " + line.at("sequence").dump());
      const size_t begin = header.find("Name: ") + 6;
      const std::string name = header.substr(begin, header.find('\r', begin) - begin);
      all.insert(name);
      // A mere update is no sign of a removal, and a server serves the messages from before it.
      if (line.contains("doubt") && !line.value("doubt", "").starts_with("the stream's settings"))
        doubted.insert(name);
    }
  }
};

// NOLINTNEXTLINE(bugprone-exception-escape): making an empty JSON value cannot throw
struct CopyResult {
  bool is_complete = false;
  json records = {};
  Lines output = {};
  Lines saved = {};
};

class CopyBench {
 public:
  fs::path operator/(const std::string& name) const { return fs::path(folder_.path()) / name; }

  Lines Exported(const std::string& store) {
    const fs::path file = *this / (store + ".jsonl");
    const Ending ending = Export({{{*this / store}}, file}, {report_, report_});
    RC_ASSERT(ending.error == "");
    Lines lines;
    lines.Read(file);
    return lines;
  }

  CopyResult Copy(const std::string& verb, const std::vector<std::string>& stores) {
    for (const char* suffix : {"", ".lost+found", ".jsonl"})
      fs::remove_all(*this / (verb + suffix));
    source::Request source;
    for (const std::string& store : stores) source.paths.push_back(*this / store);
    const NewStore output{.path = *this / verb, .has_json_report = true};
    report_.str("");
    const Console console{report_, report_};
    const Ending ending = verb == "rescue"   ? Rescue({source, output}, console)
                          : verb == "reseal" ? Reseal({source, output}, console)
                                             : BackUp({source}, output, console);
    RC_LOG() << verb << ": " << ending.error << report_.str();
    RC_ASSERT(ending.error == "");
    CopyResult result{ending.is_complete(), json::parse(report_.str()).at("records")};
    result.output = Exported(verb);
    std::ifstream index(*this / (verb + ".lost+found/index.jsonl"));
    for (std::string line; std::getline(index, line);) {
      const json entry = json::parse(line);
      if (entry.contains("messages"))
        result.saved.Read(*this / (verb + ".lost+found") / entry.at("saved_as"));
    }
    return result;
  }

 private:
  env::TemporaryDirectory folder_;
  std::ostringstream report_;
};

Names Lacking(Names wanted, const Names& found) {
  std::erase_if(wanted, [&](const std::string& name) { return found.contains(name); });
  return wanted;
}

void CheckAccount(const CopyResult& copy, uint64_t published) {
  const auto count = [&](const char* member) { return copy.records.at(member).get<uint64_t>(); };
  RC_ASSERT(count("read") == published);
  RC_ASSERT(count("written") + count("duplicates") + count("removed") + count("set_aside") ==
            published);
  RC_ASSERT(count("set_aside") == copy.saved.count);
}

RC_GTEST_PROP(ConservationTest, EveryRecordOfAKilledStoreIsAccountedFor,
              (bool is_queue, bool keeps_times)) {
  KilledStream stream(is_queue);
  stream.Play(AnyHistory(), "m");
  CopyBench bench;
  stream.Write(bench / "store", keeps_times);
  const Names served = stream.Served();
  RC_CLASSIFY(!Lacking(served, stream.Live()).empty(), "messages return");

  const Lines exported = bench.Exported("store");
  RC_ASSERT(Lacking(served, exported.all).empty());
  RC_ASSERT(Lacking(Lacking(exported.all, exported.doubted), served).empty());
  for (const std::string verb : {"reseal", "backup", "rescue"}) {
    const CopyResult copy = bench.Copy(verb, {"store"});
    CheckAccount(copy, stream.published());
    RC_ASSERT(copy.records.at("written") == copy.output.count);
    RC_ASSERT(Lacking(Lacking(served, copy.output.all), copy.saved.all).empty());
    RC_ASSERT(verb == "rescue" || copy.saved.count == 0);
    // With the true times, no inference is wrong. Without them, none is made.
    RC_ASSERT(Lacking(stream.Live(), copy.saved.all) == stream.Live());
    if (verb != "rescue" && !Lacking(exported.doubted, Lacking(exported.doubted, served)).empty())
      RC_ASSERT(!copy.is_complete);
  }
}

RC_GTEST_PROP(ConservationTest, NoMessageIsLostInAConflictBetweenCopies, (bool is_queue)) {
  KilledStream first(is_queue);
  first.Play(AnyHistory(), "both");
  KilledStream second = first;
  first.Play(AnyHistory(), "first");
  second.Play(AnyHistory(), "second");
  CopyBench bench;
  first.Write(bench / "first", true);
  second.Write(bench / "second", true);
  Names served = first.Served();
  served.merge(second.Served());
  // Either copy may have removed a message for good, unless the other has another in its place.
  std::erase_if(served, [&](const std::string& name) {
    return name.starts_with("both") &&
           !(first.Live().contains(name) && second.Live().contains(name));
  });

  const CopyResult copy = bench.Copy("rescue", {"first", "second"});
  CheckAccount(copy, first.published() + second.published());
  RC_ASSERT(Lacking(Lacking(served, copy.output.all), copy.saved.all).empty());
  const bool has_own_messages = std::ranges::any_of(
      copy.saved.all, [](const std::string& name) { return name.starts_with("second"); });
  RC_CLASSIFY(has_own_messages, "a message of the second copy is set aside");

  const CopyResult backup = bench.Copy("backup", {"first", "second"});
  CheckAccount(backup, first.published() + second.published());
  RC_ASSERT(Lacking(Lacking(served, backup.output.all), backup.saved.all).empty());
  for (const std::string& name : backup.saved.all)
    RC_ASSERT(name.starts_with("both") || !backup.is_complete);
}

uint64_t Between(uint64_t first, uint64_t last) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(first, last + 1));
}

// Three replicas or backups from any moments of one history. All but one may have lost messages.
class DamagedCopies {
 public:
  DamagedCopies() : is_cluster(Between(0, 2) > 0) {
    using enum rescue::StreamEvent;
    std::vector moments = {rescue::StreamMoment({is_cluster, is_cluster, Between(0, 2) == 2})};
    for (size_t i = 0; i < 4; ++i) moments.back().Apply(kPublish, i);
    for (uint64_t left = Between(1, 12); left > 0; --left) {
      moments.push_back(moments.back());
      const auto event = *rc::gen::element(kPublish, kPublish, kPublish, kDeliver, kAck, kDelete);
      moments.back().Apply(event, Between(0, 11));
    }
    for (const std::string& name : names) {
      rescue::StreamMoment copy = moments[Between(0, moments.size() - 1)];
      if (name != names.front() && Between(0, 3) > 0) {
        const uint64_t first = Between(2, copy.last() - 1);
        copy.CutOff(first, Between(first, copy.last() - 1));
      }
      for (const uint64_t sequence : copy.messages()) {
        if (moments.back().messages().contains(sequence)) live.insert(std::to_string(sequence));
      }
      Write(copy, bench / name / "jetstream");
    }
  }

  const bool is_cluster;
  std::vector<std::string> names = {"all/a", "all/b", "all/c"};
  CopyBench bench;
  Names live;  // Some copy has these, and nobody ever removed them.

  static void Write(const rescue::StreamMoment& copy, const fs::path& folder) {
    stores::MemoryTree tree;
    copy.WriteTo(tree);
    const std::vector<stores::TreeEntry> files = tree.List().value();
    for (const stores::TreeEntry& file : files) {
      if (file.kind != stores::TreeEntry::Kind::kStored) continue;
      fs::create_directories((folder / file.path).parent_path());
      std::ofstream(folder / file.path) << AsText(tree.Read(file, 0).value());
    }
  }
};

RC_GTEST_PROP(ConservationTest, AbsenceFromAnotherCopyRemovesNoMessage, ()) {
  DamagedCopies copies;
  const CopyResult copy = copies.bench.Copy(Between(0, 1) == 0 ? "rescue" : "backup", copies.names);
  RC_ASSERT(Lacking(copies.live, copy.output.all) == Names());
  RC_ASSERT(copy.records.at("written") == copy.output.count);
  RC_ASSERT(copy.records.at("set_aside") == copy.saved.count);
  if (copies.is_cluster)
    RC_ASSERT(Lacking(copies.live, copies.bench.Exported("all").all) == Names());
}

// What `restore` uploads.
Names Restored(const fs::path& input) {
  RecoveredSource source({{{input}}});
  RC_ASSERT(source.Open().ok() && source.Recover().is_complete());
  Names names;
  for (rescue::MergedCursor cursor(source.streams().at(0).copies, source.workers()); cursor.Next();)
    names.insert(std::to_string(cursor.message().sequence));
  return names;
}

RC_GTEST_PROP(ConservationTest, AllCommandsGiveAMessageOfAnOlderCopyTheSameFate,
              (bool is_cluster, bool is_queue)) {
  using enum rescue::StreamEvent;
  rescue::StreamMoment now({is_cluster, is_cluster, is_queue});
  for (size_t i = 0; i < 8; ++i) now.Apply(kPublish, i);
  const rescue::StreamMoment older = now;
  for (uint64_t left = Between(0, 6); left > 0; --left)
    now.Apply(*rc::gen::element(kDeliver, kAck, kDelete), Between(0, 11));
  Names wanted;
  for (const uint64_t sequence : now.messages()) wanted.insert(std::to_string(sequence));
  // The model's purge leaves tombstones, which only a log tells from those of acknowledgements.
  const bool is_purged = (is_cluster || !is_queue) && Between(0, 1) == 1;
  if (is_purged) now.Apply(kPurge, 0);
  now.Apply(kPublish, 0);
  wanted.insert(std::to_string(now.last()));
  CopyBench bench;
  for (int node = is_cluster ? 3 : 1; node > 0; --node) {
    DamagedCopies::Write(now, bench / "all/now" / std::to_string(node) / "jetstream");
    DamagedCopies::Write(older, bench / "all/older" / std::to_string(node) / "jetstream");
  }
  const CopyResult rescued = bench.Copy("rescue", {"all/now", "all/older"});
  const CopyResult backup = bench.Copy("backup", {"all/older", "all/now"});
  RC_ASSERT(backup.output.all == rescued.output.all);
  RC_ASSERT(backup.saved.all == rescued.saved.all);
  RC_ASSERT(Restored(bench / "all") == rescued.output.all);
  // An export has no consumer, so it also has the purged jobs that one has passed.
  Names exported = rescued.output.all;
  const Names found = bench.Exported("all").all;
  if (is_queue && is_purged) exported.merge(Lacking(found, Lacking(found, rescued.saved.all)));
  RC_ASSERT(found == exported);
  RC_ASSERT(Lacking(Lacking(wanted, rescued.output.all), rescued.saved.all) == Names());
  if (is_purged) RC_ASSERT(!rescued.is_complete && !backup.is_complete);
  if (!is_purged) RC_ASSERT(rescued.output.all == wanted);
}

RC_GTEST_PROP(ConservationTest, AFurtherInputLosesNoLiveMessage, ()) {
  DamagedCopies copies;
  std::vector<std::string> fewer = copies.names;
  fewer.erase(fewer.begin() + static_cast<ptrdiff_t>(Between(0, 2)));
  const Names before = copies.bench.Copy("rescue", fewer).output.all;
  const Names gone = Lacking(before, copies.bench.Copy("rescue", copies.names).output.all);
  RC_ASSERT(Lacking(gone, copies.live) == gone);
}

RC_GTEST_PROP(ConservationTest, TheOrderOfTheInputsDoesNotMatter, ()) {
  KilledStream first(false);
  first.Play(AnyHistory(), "both");
  KilledStream second = first;
  first.Play(AnyHistory(), "first");
  second.Play(AnyHistory(), "second");
  CopyBench bench;
  first.Write(bench / "first", true);
  second.Write(bench / "second", true);
  const CopyResult one = bench.Copy("rescue", {"first", "second"});
  const CopyResult other = bench.Copy("rescue", {"second", "first"});
  RC_ASSERT(one.output.all == other.output.all);
  RC_ASSERT(one.saved.all == other.saved.all);
  RC_ASSERT(one.is_complete == other.is_complete);
}

RC_GTEST_PROP(ConservationTest, AnOlderCopyHidesNoUnreadableEnd, ()) {
  const uint64_t copied = Between(1, 9);
  const uint64_t last = copied + Between(0, 3);
  CopyBench bench;
  MadeStream stream(R"("Created":"2023-01-01T00:00:00Z","storage":"file",)");
  const auto write = [&](const char* store) {
    const fs::path folder = bench / store / "jetstream/$G/streams/S";
    fs::create_directories(folder / "msgs");
    for (const auto& [path, bytes] : stream.files) std::ofstream(folder / path) << AsText(bytes);
  };
  stream.Publish(1, 1, copied);
  stream.Index({{1, 1, copied}});
  write("older");
  stream.Publish(1, copied + 1, last);
  const auto intact = static_cast<ptrdiff_t>(Between(0, copied - 1) * MadeStream::kRecordBytes);
  std::fill(stream.Block(1).begin() + intact, stream.Block(1).end(), uint8_t{0xee});
  write("store");
  const CopyResult copy = bench.Copy("rescue", {"store", "older"});
  RC_ASSERT(copy.output.count == copied);
  RC_ASSERT(copy.is_complete == (last == copied));
}

}  // namespace
}  // namespace atrest::tasks
