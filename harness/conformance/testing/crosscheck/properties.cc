#include "harness/conformance/testing/crosscheck/properties.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/conformance/testing/crosscheck/copy_behaviour.h"

namespace atrest::crosscheck {
namespace {

using Kind = Disagreement::Kind;
using Effect = Change::Kind;

constexpr int kDoesNotStart = 2;
constexpr int kNoMessages = 3;

// Collects the first disagreement of each kind.
class Judgement {
 public:
  Judgement(const Truth& truth, const Answer& answer) : truth_(truth), answer_(answer) {}

  void Add(Kind kind, const std::string& what) {
    if (std::ranges::find(found_, kind, &Disagreement::kind) != found_.end()) return;
    found_.push_back({kind, "exit " + std::to_string(answer_.exit_code) + "; " + what});
  }

  // Notes an objection of the tool, unless the store gives a reason for it.
  void AddAlarm(const std::string& what) {
    if (truth_.IsServedInFull() && !truth_.before.streams.empty())
      Add(truth_.is_damaged ? Kind::kCaution : Kind::kFalseAlarm, what);
  }

  void CheckExitCode() {
    const auto is_empty = [](const auto& named) { return named.second.messages.empty(); };
    const bool is_rightly_empty =
        answer_.exit_code == kNoMessages && std::ranges::all_of(truth_.before.streams, is_empty);
    if (answer_.exit_code != 0 && !is_rightly_empty) AddAlarm(answer_.text);
  }

  void CheckProvenFaults(const Served& served, const std::string& when) {
    const std::string fault = truth_.ProvenFault(served);
    if (answer_.exit_code == 0 && !fault.empty()) Add(Kind::kFalseSafe, when + fault);
  }

  Disagreements Take() { return std::move(found_); }

 private:
  const Truth& truth_;
  const Answer& answer_;
  Disagreements found_;
};

bool IsLoss(const Change& change) {
  return change.kind == Effect::kLost || change.kind == Effect::kAltered;
}

bool LosesIn(Changes changes, const std::string& stream) {
  std::erase_if(changes, [](const Change& change) { return !IsLoss(change); });
  return Concerns(changes, stream);
}

// Whether the server serves from the store the message that it served before it ended.
bool IsIntact(const Truth& truth, const std::string& stream, uint64_t sequence) {
  const Message* const before = truth.before.Find(stream, sequence);
  const Message* const served = truth.source.first.Find(stream, sequence);
  return before != nullptr && served != nullptr && before->IsSameAs(*served) &&
         !truth.divided.contains(stream);
}

// Whether the server has added to the stream since the store was written.
bool HasGrown(const Truth& truth, const std::string& name) {
  const Stream* const before = truth.before.Find(name);
  const Stream* const served = truth.source.first.Find(name);
  if (before == nullptr || served == nullptr) return false;
  return before->is_moving || served->is_moving ||
         (served->appends && (served->last != before->last || truth.is_damaged));
}

bool WasServed(const Truth& truth, const Exported::Line& line) {
  const Message* const before = truth.before.Find(line.stream, line.sequence);
  return before != nullptr && before->IsSameAs(line.message);
}

bool IsBelowFirst(const Stream* stream, uint64_t sequence) {
  return stream != nullptr && !stream->messages.empty() &&
         sequence < stream->messages.begin()->first;
}

// Returns the messages of `served` that neither the old server nor one on a copy has served.
Changes Returned(const Truth& truth, const Served& served) {
  const Changes source = truth.Since(truth.source.first);
  Changes changes = ChangesBetween(truth.source.first, served);
  std::erase_if(changes, [&](const Change& change) {
    // The old server may have counted the message, but failed to read it.
    const Stream* const old = truth.before.Find(change.stream);
    return change.kind != Effect::kAdded || LosesIn(source, change.stream) ||
           truth.before.Find(change.stream, change.sequence) != nullptr ||
           (old != nullptr && old->undelivered > 0 && change.sequence <= old->last);
  });
  return changes;
}

bool NamesSequence(const Rewritten& report, const Change& change) {
  const auto found = report.named_sequences.find(change.stream);
  return found != report.named_sequences.end() &&
         std::ranges::any_of(found->second, [&](const auto& range) {
           return range.first <= change.sequence && change.sequence <= range.second;
         });
}

// Whether the lost-and-found folder has the message as a server serves it from the source.
bool IsSaved(const Truth& truth, const Rewritten& report, const Change& change) {
  const Message* const message = truth.source.first.Find(change.stream, change.sequence);
  return message != nullptr && std::ranges::any_of(report.saved, [&](const Exported::Line& line) {
           return line.sequence == change.sequence && line.stream == change.stream &&
                  line.message.IsSameAs(*message);
         });
}

// Returns the messages that a server serves from the source, and that are neither in `output` nor
// in the lost-and-found folder. It makes no difference whether they had been removed before.
Changes Dropped(const Truth& truth, const Rewritten& report, const Served& output) {
  const Served& source = truth.source.first;
  Changes changes = ChangesBetween(source, output);
  std::erase_if(changes, [&](const Change& change) {
    if (change.kind != Effect::kLost || change.sequence == 0) return true;
    const Message& message = *source.Find(change.stream, change.sequence);
    // No API shows acknowledgements above the floor, but the old server had removed such a job.
    const bool is_finished = source.Find(change.stream)->is_queue &&
                             truth.before.Find(change.stream, change.sequence) == nullptr;
    if (is_finished && report.is_for_other_server && report.named_streams.contains(change.stream))
      return true;
    // A server may serve a damaged record, which the report then has to name as lost.
    return IsSaved(truth, report, change) || message.is_unneeded ||
           HasGrown(truth, change.stream) || (truth.is_damaged && report.exit_code != 0);
  });
  return changes;
}

// Returns the streams and consumers of `output` that only a stale node still had.
Changes Revived(const Truth& truth, const Served& output) {
  Changes changes;
  if (!truth.has_stale_node) return changes;
  for (const auto& [name, stream] : output.streams) {
    const Stream* const served = truth.source.first.Find(name);
    if (served == nullptr) {
      changes.push_back({Effect::kAdded, name, 0, "the deleted stream is back"});
      continue;
    }
    for (const auto& [consumer, position] : stream.consumers) {
      if (!served->consumers.contains(consumer))
        changes.push_back(
            {Effect::kAdded, name, 0, "the deleted consumer " + consumer + " is back"});
    }
  }
  return changes;
}

// The removed messages that the source serves again, and that the copy has set aside.
MessageIds SavedReturns(const Truth& truth, const Rewritten& report, const Served& output) {
  MessageIds saved = truth.Returned();
  std::erase_if(saved, [&](const auto& id) {
    return output.Find(id.first, id.second) != nullptr ||
           !IsSaved(truth, report, {Effect::kLost, id.first, id.second});
  });
  return saved;
}

// Returns the positions, settings and last sequences of `output` that differ from the source's.
Changes ChangesInState(const Truth& truth, const Served& output) {
  const Changes source = truth.Since(truth.source.first);
  const Changes since_undamaged = ChangesBetween(truth.undamaged, output);
  Changes changes = ChangesBetween(truth.source.first, output);
  std::erase_if(changes, [&](const Change& change) {
    if (truth.undamaged.Find(change.stream) != nullptr && !Concerns(since_undamaged, change.stream))
      return true;
    // Messages that a repair brings back change what the consumers have left to deliver.
    return change.kind != Effect::kMoved || Concerns(source, change.stream);
  });
  for (Change& change : RaisedSequences(truth, output)) changes.push_back(std::move(change));
  return changes;
}

// A repetition is a reason for a warning, but not for one about the `named` other streams.
bool MayWarnOfRepeats(const Truth& truth, const std::set<std::string>& named) {
  return !truth.repeating.empty() && std::ranges::all_of(named, [&](const std::string& it) {
    return truth.repeating.contains(it);
  });
}

std::string PositionsOf(const Stream& stream) {
  std::multiset<std::string> positions;
  for (const auto& [name, position] : stream.consumers) positions.insert("[" + position + "]");
  return Join(positions, " ");
}

}  // namespace

void Truth::CompareReplicas(const std::vector<Served>& replicas) {
  for (const Served& one : replicas) {
    for (const Served& other : replicas) {
      for (const Change& change : ChangesBetween(one, other)) {
        if (change.kind != Effect::kLost || change.sequence == 0) continue;
        // The nodes remove what no consumer needs at their own pace.
        if (one.Find(change.stream, change.sequence)->is_unneeded) continue;
        divided[change.stream] |= before.Find(change.stream, change.sequence) != nullptr;
      }
    }
  }
  SetDividedAside(source);
}

void Truth::SetDividedAside(Starts& starts) const {
  for (auto& [name, stream] : starts.first.streams) stream.is_moving |= divided.contains(name);
  const auto is_divided = [&](const Change& change) {
    return change.sequence != 0 && divided.contains(change.stream);
  };
  std::erase_if(starts.at_second, is_divided);
  std::erase_if(starts.at_third, is_divided);
}

Changes Truth::Since(const Served& served) const {
  Changes changes = ChangesBetween(before, served);
  for (Change& change : changes) {
    if (change.kind != Effect::kLost || change.sequence == 0) continue;
    const Stream& stream = before.streams.at(change.stream);
    const bool is_unwritten = stream.is_async && is_killed;
    // At its start, the server removes what no consumer needs. It keeps the last sequence then.
    const bool is_consumed =
        stream.is_queue && !is_damaged && served.streams.at(change.stream).last >= stream.last;
    const Message* const kept = source.first.Find(change.stream, change.sequence);
    // Dropped() still requires a copy to keep or save a message that had returned.
    if (stream.messages.at(change.sequence).has_returned ||
        (kept == nullptr ? is_unwritten || is_consumed : kept->is_unneeded))
      change.kind = Effect::kUnclear;
  }
  return changes;
}

std::string Truth::Loss() const {
  for (const Changes& changes : {Since(source.first), unserved}) {
    const auto loss = std::ranges::find_if(changes, IsLoss);
    if (loss != changes.end()) return "at the first start, " + loss->Text();
  }
  for (const auto& [name, stream] : source.first.streams) {
    if (stream.undelivered == 0 || stream.is_moving) continue;
    const Stream* const old = before.Find(name);
    if (old == nullptr || old->undelivered == 0)
      return name + ": the server does not deliver " + Counted(stream.undelivered, "message");
  }
  // Deleted messages may return for one run only.
  for (const Change& change : source.at_second) {
    if (IsLoss(change) && (change.sequence == 0 || IsIntact(*this, change.stream, change.sequence)))
      return "at the second start, " + change.Text();
  }
  return "";
}

MessageIds Truth::Returned() const {
  MessageIds returned;
  for (const auto& [name, stream] : source.first.streams) {
    for (const auto& [sequence, message] : stream.messages) {
      const Message* const old = before.Find(name, sequence);
      if (old == nullptr || old->has_returned) returned.emplace(name, sequence);
    }
  }
  return returned;
}

Changes Truth::ProvenReturns(const Served& served) const {
  Changes changes = ChangesBetween(before, served);
  std::erase_if(changes, [&](const Change& change) {
    return change.kind != Effect::kAdded || change.stream != proving || is_damaged ||
           before.streams.at(proving).appends;
  });
  return changes;
}

std::string Truth::ProvenFault(const Served& served) const {
  if (const Changes returned = ProvenReturns(served); !returned.empty())
    return returned.front().Text() + " although it was removed";
  const std::vector<std::string> ahead = served.AheadOfOrigin();
  return ahead.empty() ? "" : ahead.front() + ": it is ahead of its origin";
}

bool Truth::IsServedInFull() const {
  const auto is_sound = [](const auto& named) {
    return named.second.undelivered == 0 && !named.second.has_consumer_ahead &&
           !named.second.hides_subject &&
           std::ranges::none_of(named.second.messages,
                                [](const auto& it) { return it.second.has_returned; });
  };
  return divided.empty() && Since(source.first).empty() && unserved.empty() &&
         source.at_second.empty() && source.at_third.empty() &&
         source.first.AheadOfOrigin().empty() && std::ranges::all_of(before.streams, is_sound) &&
         std::ranges::all_of(source.first.streams, is_sound);
}

Disagreements JudgeDivided(const Truth& truth, const Answer& answer) {
  Judgement judgement(truth, answer);
  for (const auto& [name, has_loss] : truth.divided) {
    if (has_loss && answer.exit_code == 0)
      judgement.Add(Kind::kFalseSafe, name + ": messages are gone when another node leads");
  }
  return judgement.Take();
}

Disagreements JudgeInspect(const Truth& truth, const Answer& answer) {
  Judgement judgement(truth, answer);
  const std::string loss = truth.Loss();
  if (answer.exit_code == 0 && !loss.empty()) judgement.Add(Kind::kFalseSafe, loss);
  judgement.CheckProvenFaults(truth.source.first, "at the first start, ");
  for (const auto& [name, is_certain] : truth.repeating) {
    if (is_certain && answer.exit_code == 0)
      judgement.Add(Kind::kFalseSafe, name + ": it copies messages of a source again");
  }
  if (truth.repeating.empty()) judgement.CheckExitCode();
  return judgement.Take();
}

Disagreements JudgeExport(const Truth& truth, const Exported& exported) {
  Judgement judgement(truth, exported);
  judgement.CheckExitCode();
  const Served& served = truth.source.first;
  const auto place = [](const std::string& stream, uint64_t sequence) {
    return stream + ": message " + std::to_string(sequence);
  };
  std::set<std::pair<std::string, uint64_t>> given;
  // A follower may not know that a message was committed, so one node without doubt is enough.
  std::set<std::pair<std::string, uint64_t>> certain;
  // One node may keep a message that another one deletes at its start, as that one's export says.
  std::set<std::pair<std::string, uint64_t>> doubted;
  for (const Exported::Line& line : exported.lines) {
    if (exported.is_of_cluster)
      (line.has_doubt ? doubted : certain).emplace(line.stream, line.sequence);
  }
  // A damaged node has fewer messages, so its limits also leave it older ones.
  const bool may_lead_damaged = exported.is_of_cluster && truth.is_damaged &&
                                (exported.exit_code != 0 || !served.refusal.empty());
  for (const Exported::Line& line : exported.lines) {
    given.emplace(line.stream, line.sequence);
    if (HasGrown(truth, line.stream)) continue;
    const Message* const message = served.Find(line.stream, line.sequence);
    const std::string where = place(line.stream, line.sequence);
    // A removed message that has returned deserves its doubt, but must still be the served one.
    const bool has_returned =
        message != nullptr && truth.returned_earlier.contains({line.stream, line.sequence});
    if (line.has_doubt && !has_returned) {
      if (message != nullptr && message->expires_s == 0 && message->IsSameAs(line.message) &&
          !certain.contains({line.stream, line.sequence}) &&
          !(exported.is_release_unknown && message->is_unneeded))
        judgement.AddAlarm(where + " is served, but marked with doubt");
    } else if (message != nullptr) {
      if (!message->IsSameAs(line.message))
        judgement.Add(Kind::kWrongMessage, where + " differs from what is served");
    } else if ((may_lead_damaged || doubted.contains({line.stream, line.sequence})) &&
               WasServed(truth, line)) {
      // A cluster serves what its leader has. The damaged node may have been elected, or crashed.
    } else if (!(exported.has_outside_limits || may_lead_damaged) ||
               !IsBelowFirst(served.Find(line.stream), line.sequence)) {
      judgement.Add(Kind::kWrongMessage, where + " is not served, and not marked with doubt");
    }
  }
  for (const auto& [name, stream] : served.streams) {
    if (HasGrown(truth, name)) continue;
    for (const auto& [sequence, message] : stream.messages) {
      if (given.contains({name, sequence}) || served.MayHaveExpired(message)) continue;
      // A server may serve a damaged record that the tool reports as unreadable.
      if (exported.exit_code != 0 && truth.is_damaged && !IsIntact(truth, name, sequence)) continue;
      judgement.Add(exported.exit_code == 0 ? Kind::kFalseSafe : Kind::kWrongMessage,
                    place(name, sequence) + " is served, but not exported");
    }
  }
  for (const Change& change : truth.Since(served)) {
    const bool is_left_out = change.kind == Effect::kLost && change.sequence != 0 &&
                             !given.contains({change.stream, change.sequence});
    if (is_left_out && truth.is_damaged && exported.exit_code == 0)
      judgement.Add(Kind::kFalseSafe, change.Text() + ", and not exported");
  }
  return judgement.Take();
}

Disagreements JudgeRewrite(const Truth& truth, const Rewritten& report, const Starts& output,
                           UseCounts* counts) {
  Judgement judgement(truth, report);
  if (!report.is_written) {
    if (report.exit_code == 0) judgement.Add(Kind::kToolFailed, "no store was written");
    judgement.CheckExitCode();
    return judgement.Take();
  }
  bool has_difference = false;
  const auto require_named = [&](const Change& change, Kind kind, const std::string& when) {
    has_difference = true;
    // What the server itself still serves must be named exactly.
    const bool is_named = report.warns_of_all ||
                          (IsIntact(truth, change.stream, change.sequence)
                               ? NamesSequence(report, change) || IsSaved(truth, report, change)
                               : report.named_streams.contains(change.stream));
    if (report.exit_code == 0 || !is_named) judgement.Add(kind, when + change.Text());
  };
  const std::string at_first = "at the first start on the output, ";
  for (const Change& change : truth.Since(output.first)) {
    if (change.kind == Effect::kLost) require_named(change, Kind::kFalseSafe, at_first);
    if (change.kind == Effect::kAltered) require_named(change, Kind::kWrongMessage, at_first);
  }
  const MessageIds set_aside = SavedReturns(truth, report, output.first);
  const Truth expected = WithoutMessages(truth, set_aside);
  for (const Change& change : ChangesInState(expected, output.first))
    require_named(change, Kind::kWrongMessage, at_first);
  for (const Change& change : Returned(truth, output.first))
    require_named(change, Kind::kWrongMessage, at_first);
  for (const Change& change : Dropped(truth, report, output.first)) {
    judgement.Add(report.exit_code == 0 ? Kind::kFalseSafe : Kind::kWrongMessage,
                  at_first + change.Text() + ", although the source serves it");
  }
  for (const Change& change : Revived(truth, output.first))
    judgement.Add(Kind::kWrongMessage, at_first + change.Text());
  judgement.CheckProvenFaults(output.first, at_first);
  const auto check_restart = [&](const Changes& changes, const Changes& excused, const char* when) {
    for (Change change : changes) {
      has_difference = true;
      if (!IsLoss(change) || LosesIn(excused, change.stream)) continue;
      change.sequence = 0;
      require_named(change, Kind::kFalseSafe, when);
    }
  };
  check_restart(output.at_second, {}, "at the second start on the output, ");
  // Some releases lose what is published to any store of this kind.
  check_restart(output.at_third, truth.source.at_third, "at the third start on the output, ");
  UseCounts uncounted;
  for (const Change& change :
       ChangesInUse(expected, set_aside, output, counts != nullptr ? *counts : uncounted))
    require_named(change, Kind::kFalseSafe, "after two restarts on the output, ");
  // A mirror that catches up displaces messages, which a report may name.
  for (const std::string& name : report.named_streams) {
    const Stream* const before = truth.before.Find(name);
    const Stream* const now = output.first.Find(name);
    if (before == nullptr || now == nullptr || before->messages.empty()) continue;
    has_difference |= now->appends && IsBelowFirst(now, before->messages.begin()->first);
  }
  if (!has_difference && !report.warns_only_of_repeats &&
      !MayWarnOfRepeats(truth, report.named_streams))
    judgement.CheckExitCode();
  return judgement.Take();
}

Disagreements JudgeRehearse(const Truth& truth, const Rehearsed& report, const Starts& changed) {
  Judgement judgement(truth, report);
  const bool starts = changed.first.refusal.empty();
  Changes changes = truth.Since(changed.first);
  changes.insert(changes.end(), changed.at_second.begin(), changed.at_second.end());
  Changes harms = Returned(truth, changed.first);
  for (const Change& change : changes) {
    const bool is_old =
        change.sequence == 0 || truth.before.Find(change.stream, change.sequence) != nullptr;
    if (IsLoss(change) && is_old) harms.push_back(change);
  }
  // A report on a store that the tool can read in full must name every stream that suffers.
  const bool must_name = starts && report.exit_code == 1 && !truth.is_damaged &&
                         !report.named_streams.empty() && truth.IsServedInFull();
  for (const Change& harm : harms) {
    const bool is_unnamed = !harm.stream.empty() && !report.named_streams.contains(harm.stream);
    if (report.exit_code == 0 || (must_name && is_unnamed))
      judgement.Add(Kind::kFalseSafe, "after the real change, " + harm.Text());
  }
  judgement.CheckProvenFaults(changed.first, "after the real change, ");
  const auto has_moved = [](const Change& change) { return change.kind == Effect::kMoved; };
  const bool is_harmless =
      changes.empty() && changed.at_third.empty() &&
      std::ranges::none_of(ChangesBetween(truth.source.first, changed.first), has_moved);
  if (is_harmless && !MayWarnOfRepeats(truth, report.named_streams) &&
      (!report.has_other_reason || report.exit_code == kDoesNotStart))
    judgement.CheckExitCode();
  return judgement.Take();
}

Disagreements JudgeMove(const Truth& truth, const Answer& answer, const Served& moved) {
  Judgement judgement(truth, answer);
  judgement.CheckExitCode();
  const Served& served = truth.source.first;
  for (const auto& [name, stream] : moved.streams) {
    for (const auto& [sequence, message] : stream.messages) {
      // Behind damage, the tool may reach messages that the server no longer delivers.
      const Message* known = truth.before.Find(name, sequence);
      if (known == nullptr) known = served.Find(name, sequence);
      if (known != nullptr ? !known->IsSameAs(message) : served.Find(name) != nullptr)
        judgement.Add(Kind::kWrongMessage,
                      name + ": message " + std::to_string(sequence) + " was never served so");
    }
  }
  if (answer.exit_code != 0) return judgement.Take();
  for (const Served* const source : {&served, &truth.before}) {
    for (const auto& [name, stream] : source->streams) {
      for (const auto& [sequence, message] : stream.messages) {
        if (moved.Find(name, sequence) == nullptr)
          judgement.Add(Kind::kFalseSafe,
                        name + ": message " + std::to_string(sequence) + " was not moved");
      }
    }
  }
  const Changes source = truth.Since(served);
  for (const auto& [name, stream] : served.streams) {
    const Stream* const target = moved.Find(name);
    const std::string positions = target == nullptr ? "" : PositionsOf(*target);
    if (positions != PositionsOf(stream) && !LosesIn(source, name)) {
      judgement.Add(Kind::kWrongMessage, name + ": the consumers deliver " + positions +
                                             " instead of " + PositionsOf(stream));
    }
  }
  return judgement.Take();
}

}  // namespace atrest::crosscheck
