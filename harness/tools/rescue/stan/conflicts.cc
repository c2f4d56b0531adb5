#include "harness/tools/rescue/stan/conflicts.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <span>

#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using inspect::NumberRuns;

uint64_t RecordsIn(const RunCollector& copy, const std::function<bool(RecordState)>& counts) {
  uint64_t records = 0;
  for (const MessageRun& run : copy.runs)
    records += counts(run.state) ? run.last - run.first + 1 : 0;
  return records;
}

class ChannelAccountant {
 public:
  ChannelAccountant(env::FileSystem& files, const ChannelCopies& copies, const Selection& selection)
      : copies_(copies), selection_(selection) {
    for (const std::string& folder : copies.folders) readers_.emplace_back(files, folder);
  }

  Result<ChannelAccount> Run() {
    for (size_t copy = 0; copy < copies_.runs.size(); ++copy) {
      if (copies_.runs[copy] != nullptr) ATREST_TRY(AddCopy(copy));
    }
    // Another copy may supply what no key decrypts in this one.
    const uint64_t locked = std::min(locked_, inspect::CountOf(selection_.left_locked));
    account_.records.set_aside += locked;
    account_.records.duplicates += locked_ - locked;
    ATREST_TRY(account_.records.Check(copies_.name));
    return std::move(account_);
  }

 private:
  Status AddCopy(size_t copy) {
    const RunCollector& runs = *copies_.runs[copy];
    RecordAccount& records = account_.records;
    const uint64_t read = RecordsIn(runs, [](auto it) { return it != RecordState::kDamaged; });
    const uint64_t dropped = RecordsIn(runs, [](auto it) { return it == RecordState::kDropped; });
    const uint64_t locked =
        RecordsIn(runs, [&](auto it) { return it == RecordState::kLocked && runs.has_decrypted; });
    // A server, too, has only one record for each sequence. It has replaced the others.
    const Selection own = SelectMessages({&runs});
    records.read += read;
    records.dropped += dropped;
    records.Remove(stores::Proof::kReplacement,
                   read - dropped - locked - inspect::CountOf(own.kept));
    locked_ += locked;
    for (ChosenRun part : own.chosen) {
      part.copy = copy;
      ATREST_TRY(AddPart(part));
    }
    return {};
  }

  Status AddPart(const ChosenRun& part) {
    NumberRuns chosen;
    const std::vector<ChosenRun>& all = selection_.chosen;
    for (auto it = std::ranges::lower_bound(all, part.first, {}, &ChosenRun::last);
         it != all.end() && it->first <= part.last; ++it) {
      const uint64_t first = std::max(it->first, part.first);
      const uint64_t last = std::min(it->last, part.last);
      inspect::AppendRun(chosen, {0, first, last});
      if (it->run == part.run) {
        account_.records.written += last - first + 1;
      } else {
        ATREST_TRY(Compare({it->copy, it->run, first, last}, {part.copy, part.run, first, last}));
      }
    }
    const NumberRuns rest = inspect::DifferenceOf({{0, part.first, part.last}}, chosen);
    const NumberRuns undropped = inspect::DifferenceOf(rest, selection_.dropped);
    account_.records.dropped += inspect::CountOf(rest) - inspect::CountOf(undropped);
    for (const inspect::NumberRun& run : undropped) {
      if (run.last >= copies_.first) continue;
      if (MayHaveLostBeginning()) {
        account_.records.set_aside += run.last - run.first + 1;
        account_.unproven.push_back({part.copy, part.run, run.first, run.last});
      } else {
        account_.records.Remove(stores::Proof::kLimit, run.last - run.first + 1);
      }
    }
    return {};
  }

  // A snapshot only says where the channel began on its node. A limit seldom ends exactly at the
  // beginning of a file, whereas the loss of the earlier files always does.
  bool MayHaveLostBeginning() const {
    return std::ranges::any_of(std::span(copies_.runs).first(copies_.stores),
                               [&](const RunCollector* copy) {
                                 return copy != nullptr && !copy->runs.empty() &&
                                        copy->runs.front().first == copies_.first;
                               });
  }

  // Only an intact record of a store can show a conflict.
  bool MayDiffer(const ChosenRun& winner, const ChosenRun& loser) const {
    const MessageRun& a = *winner.run;
    const MessageRun& b = *loser.run;
    return loser.copy < copies_.stores &&
           (b.state == RecordState::kIntact || b.state == RecordState::kLocked) &&
           (a.first != b.first || a.last != b.last || a.time_sum != b.time_sum);
  }

  // Both parts have the same sequences.
  Status Compare(const ChosenRun& winner, const ChosenRun& loser) {
    account_.records.duplicates += loser.last - loser.first + 1;
    if (!MayDiffer(winner, loser)) return {};
    std::vector<int64_t> times;
    ATREST_TRY(readers_[winner.copy].Read(winner, [&](const stores::Message& message, ByteView) {
      times.push_back(message.timestamp_ns);
      return Status();
    }));
    return readers_[loser.copy].Read(loser, [&](const stores::Message& message, ByteView) {
      const bool is_empty = message.data.value_or(ByteView()).empty();
      if (!is_empty && times[message.sequence - loser.first] != message.timestamp_ns)
        AddConflict({loser.copy, loser.run, message.sequence, message.sequence});
      return Status();
    });
  }

  void AddConflict(const ChosenRun& record) {
    --account_.records.duplicates;
    ++account_.records.set_aside;
    std::vector<ChosenRun>& all = account_.conflicting;
    if (!all.empty() && all.back().run == record.run && all.back().last + 1 == record.first) {
      all.back().last = record.last;
    } else {
      all.push_back(record);
    }
  }

  const ChannelCopies& copies_;
  const Selection& selection_;
  std::deque<RecordReader> readers_;
  uint64_t locked_ = 0;
  ChannelAccount account_;
};

}  // namespace

Result<ChannelAccount> AccountForChannel(env::FileSystem& files, const ChannelCopies& copies,
                                         const Selection& selection) {
  return ChannelAccountant(files, copies, selection).Run();
}

Status ReadDecrypted(RecordReader& reader, stores::ChannelKeys& keys, const ChosenRun& part,
                     const std::function<Status(stores::FoundMessage&)>& visit) {
  return reader.Read(part, [&](const stores::Message& stored, ByteView) {
    stores::FoundMessage message;
    message.sequence = stored.sequence;
    message.timestamp_ns = stored.timestamp_ns;
    message.subject = stored.subject;
    message.reply = stored.reply;
    message.payload = stored.data.value_or(ByteView());
    size_t by = 0;
    const auto plain = part.run->opened_by.empty() ? std::nullopt : keys.Open(message.payload, by);
    if (plain) {
      message.payload = *plain;
    } else if (part.run->state == RecordState::kLocked || !part.run->opened_by.empty()) {
      message.ciphertext = message.payload;
    }
    return visit(message);
  });
}

}  // namespace atrest::rescue
