#include "harness/tools/rescue/report.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/paragraphs.h"
#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/stores/keys/key_readings.h"
#include "harness/stores/keys/known_key.h"
#include "harness/tools/analysis/brevity.h"
#include "harness/tools/analysis/finding_ids.h"

namespace atrest::rescue {
namespace {

// A brief report begins no further stream once a part of it has this many lines.
constexpr ptrdiff_t kBriefPartLines = 12;

bool IsFull(const diagnosis::Paragraphs& part, bool is_verbose) {
  return !is_verbose && std::ranges::count(part.text(), '\n') >= kBriefPartLines;
}

void AddLines(diagnosis::Paragraphs& text, const std::string& label,
              const std::vector<std::string>& lines, bool is_verbose, bool lists_all = false) {
  const size_t shown =
      is_verbose || lists_all ? lines.size() : std::min(lines.size(), analysis::kBriefRowsMax);
  for (size_t i = 0; i < shown; ++i)
    text.Add("", "  " + label + (is_verbose ? lines[i] : analysis::WithShortLists(lines[i])) + ".");
  if (shown < lines.size())
    text.Add("", "  " + analysis::UnlistedText(lines.size() - shown, "more line"));
}

std::string ProblemsText(const Report& report, const char* label,
                         std::vector<std::string> Rescued::*problems, bool is_verbose) {
  diagnosis::Paragraphs text;
  std::vector<std::string> others;
  // The warnings of a merge differ from stream to stream, and each calls for its own decision.
  const bool lists_all = is_verbose || report.merge.has_differences();
  for (const Rescued& stream : report.streams) {
    if ((stream.*problems).empty()) continue;
    if (IsFull(text, lists_all)) {
      others.push_back(stream.name);
      continue;
    }
    text.Add(label, stream.name + ":");
    AddLines(text, "", stream.*problems, is_verbose, lists_all && problems == &Rescued::to_check);
  }
  if (others.empty()) return text.text();
  const size_t count = others.size();
  others.resize(std::min(count, analysis::kBriefRowsMax));
  text.Add(label, "Also in " + Counted(count, "more stream") + ": " + Join(others) +
                      (others.size() < count ? " and others" : "") +
                      ". Add --verbose or --json to see all.");
  return text.text();
}

// Whether TEXT begins with the cause of a finding about the new store, which is printed anyway.
bool RepeatsOutputFinding(const Report& report, const std::string& text) {
  const auto& output = report.judgement.output;
  return output && std::ranges::any_of(output->findings, [&](const analysis::Finding& it) {
           return !IsSafe(it.effect) && !it.cause.empty() && text.starts_with(it.cause);
         });
}

bool HasLoss(const Report& report) {
  return report.locked > 0 ||
         std::ranges::any_of(report.streams, [](const Rescued& it) { return !it.lost.empty(); });
}

bool NeedsChecking(const Report& report) {
  const auto is_whole = [](const Rescued& stream) {
    return stream.is_written && stream.lost.empty() && stream.to_check.empty();
  };
  return !report.to_check.empty() || !report.cluster.to_check.empty() ||
         !report.judgement.is_safe() || !std::ranges::all_of(report.streams, is_whole);
}

std::string Position(const stores::FoundConsumer& consumer) {
  if (consumer.remark == kStartsOver)
    return consumer.name + ": starts again from its initial position";
  if (!consumer.remark.empty()) return consumer.name + ": " + consumer.remark;
  return consumer.name + ": acknowledged up to " + std::to_string(consumer.acknowledged) +
         ", delivered up to " + std::to_string(consumer.delivered) + ", " +
         std::to_string(consumer.pending) + " pending";
}

void AddStream(diagnosis::Paragraphs& text, const Rescued& stream, bool is_verbose) {
  text.Add("Stream", stream.name + ": " +
                         (stream.is_written ? Counted(stream.messages, "message", "messages") + "."
                                            : std::string("not recovered.")));
  if (stream.dropped > 0)
    AddLines(text, "dropped: ", {Counted(stream.dropped, "message") + ", by the selection"},
             is_verbose);
  AddLines(text, "repaired: ", stream.mended, is_verbose);
  AddLines(text, "note: ", stream.notes, is_verbose);
  std::vector<std::string> consumers;
  for (const stores::FoundConsumer& consumer : stream.consumers)
    consumers.push_back(Position(consumer));
  AddLines(text, "consumer ", consumers, is_verbose);
}

bool IsNotable(const Rescued& stream) {
  return stream.had_finding || !stream.lost.empty() || !stream.to_check.empty() ||
         stream.dropped > 0 || (stream.records && stream.records->set_aside > 0);
}

std::string StreamsText(const Report& report, bool is_verbose) {
  const bool lists_healthy = is_verbose || report.streams.size() <= analysis::kBriefRowsMax;
  diagnosis::Paragraphs text;
  size_t unlisted = report.streams.size();
  for (const bool is_notable : {true, false}) {
    for (const Rescued& stream : report.streams) {
      if (IsNotable(stream) != is_notable || !(is_notable || lists_healthy) ||
          IsFull(text, is_verbose))
        continue;
      AddStream(text, stream, is_verbose);
      --unlisted;
    }
  }
  if (unlisted > 0) text.Add("Stream", analysis::UnlistedText(unlisted, "stream"));
  return text.text();
}

}  // namespace

uint64_t Report::messages() const {
  uint64_t sum = 0;
  for (const Rescued& stream : streams) sum += stream.messages;
  return sum;
}

std::optional<RecordAccount> Report::records() const {
  std::optional<RecordAccount> sum;
  for (const Rescued& stream : streams) {
    if (stream.records) sum = sum.value_or(RecordAccount()) += *stream.records;
  }
  for (const auto& [name, own] : deleted_streams) sum = sum.value_or(RecordAccount()) += own;
  return sum;
}

bool Report::has_any() const {
  return is_node_without_streams || std::ranges::any_of(streams, &Rescued::is_written);
}

bool Report::is_all() const {
  return doubts.empty() && !has_undeleted_nothing && !NeedsChecking(*this);
}

Status CheckNewKey(const stores::NamedKey& key) {
  const Status secret = keys::CheckIsSecret(key.key);
  return secret.ok() ? secret : Status(Code::kUnsupported, key.name + ": " + secret.message());
}

Status KeyMustBeChosen(const std::string& cause) {
  return {Code::kUnsupported,
          cause +
              " something in the input. Choose the key of the new store with --new-key-file, or "
              "give the server's configuration with --config"};
}

std::vector<KeyUse> UsesOf(const stores::NamedKeys& keys,
                           const std::map<std::string, uint64_t>& opened) {
  std::vector<KeyUse> uses;
  for (const stores::NamedKey& key : keys) {
    // Of equal keys, only the first is tried.
    const auto found = opened.find(std::ranges::find(keys, key.key, &stores::NamedKey::key)->name);
    const bool is_useful = found != opened.end() && found->second > 0;
    const std::vector<keys::KeyReading> readings = keys::OtherReadings(key.key);
    const bool has_reading = std::ranges::any_of(keys, [&](const stores::NamedKey& other) {
      const auto count = opened.find(other.name);
      return !other.is_exact && count != opened.end() && count->second > 0 &&
             std::ranges::count(readings, other.key, &keys::KeyReading::key) > 0;
    });
    if (is_useful) {
      uses.push_back({key.name, found->second});
    } else if (key.is_exact && !has_reading) {
      uses.push_back({key.name, 0});
    }
  }
  return uses;
}

bool IsUnknown(const Report& report) {
  return !HasLoss(report) && std::ranges::count(report.judgement.carried_over,
                                                analysis::ids::kChangedWhileRead,
                                                &analysis::Finding::id) > 0;
}

Conclusion ConclusionOf(const Report& report) {
  Conclusion conclusion{.words = kCopyWords};
  if (IsUnknown(report)) {
    conclusion.doubts.emplace_back("the store changed while it was read");
  } else if (!report.has_any()) {
    conclusion.nothing = "nothing could be recovered";
  } else if (report.has_undeleted_nothing && !HasLoss(report)) {
    conclusion.nothing = "nothing was undeleted";
  } else if (NeedsChecking(report)) {
    conclusion.failures.emplace_back(HasLoss(report) ? "something was lost; see LOST"
                                                     : "see CHECK");
    if (!HasLoss(report)) conclusion.words.bad = kNeedsChecking;
  } else if (!report.doubts.empty()) {
    conclusion.doubts.emplace_back("something could not be checked; see CHECK");
  }
  if (report.has_any()) {
    conclusion.scope = Counted(report.messages(), "message") + " in " +
                       Counted(report.streams.size(), "stream") + " recovered";
  }
  return conclusion;
}

std::string VerdictOf(const Report& report) { return Conclude(ConclusionOf(report)).word + ". "; }

std::string PrintReport(const Report& report, const std::string& out, bool is_verbose) {
  diagnosis::Paragraphs text;
  if (!report.has_any()) {
    text.Add("Answer", VerdictOf(report) + "Nothing could be recovered, and nothing was written.");
    return text.text() + PrintDetails(report, is_verbose);
  }
  const bool has_dropped =
      std::ranges::any_of(report.streams, [](const Rescued& it) { return it.dropped > 0; });
  const char* all = "All data in the store's files was recovered.";
  if (report.records().value_or(RecordAccount()).set_aside > 0)
    all = "Only messages that their stream no longer had were set aside.";
  if (report.records().value_or(RecordAccount()).removed() > 0)
    all = "Only messages that their stream no longer had were left out.";
  if (has_dropped) all = "Only what the selection leaves out is missing.";
  const char* rest = report.has_undeleted_nothing ? "Nothing was undeleted." : "See CHECK below.";
  if (HasLoss(report)) rest = "Something was lost; see LOST and CHECK below.";
  text.Add("Answer", VerdictOf(report) + (report.is_all() ? all : rest));
  text.Add("Answer", "Recovered " + Counted(report.messages(), "message") + " in " +
                         Counted(report.streams.size(), "stream") + " from " + report.what + ".");
  text.Add("Answer", "New store: " + out);
  return text.text() + PrintDetails(report, is_verbose);
}

std::string PrintDetails(const Report& report, bool is_verbose) {
  diagnosis::Paragraphs problems;
  if (const std::string older = report.merge.Summary(); !older.empty()) problems.Add("", older);
  for (const std::string& doubt : report.to_check) problems.Add("CHECK", doubt);
  for (const std::string& doubt : report.doubts) problems.Add("CHECK", doubt);
  const std::string head = std::exchange(problems, {}).text() +
                           ProblemsText(report, "LOST", &Rescued::lost, is_verbose) +
                           ProblemsText(report, "CHECK", &Rescued::to_check, is_verbose);
  for (const std::string& problem : report.cluster.to_check) {
    if (!RepeatsOutputFinding(report, problem + "."))
      problems.Add("CHECK", "The cluster: " + problem + ".");
  }
  diagnosis::Paragraphs text;
  const auto opened = [&](uint64_t count) {
    return Counted(count, report.opened, report.opened + "s");
  };
  for (const KeyUse& key : report.keys) {
    const std::string name = key.name.starts_with('k') ? "K" + key.name.substr(1) : key.name;
    text.Add("Keys", name + " decrypts " + opened(key.opened) + ".");
  }
  if (report.locked > 0 && report.keys.empty()) {
    text.Add("Keys", "A key is needed to decrypt " + opened(report.locked) +
                         ". Pass it with --key-file FILE.");
  } else if (report.locked > 0) {
    text.Add("Keys", opened(report.locked) + " could not be decrypted with any of the given keys.");
  }
  for (const std::string& cause : report.causes) {
    if (!RepeatsOutputFinding(report, cause) && !IsFull(text, is_verbose))
      text.Add("Before", cause);
  }
  const std::string middle = std::exchange(text, {}).text() + StreamsText(report, is_verbose);
  if (const auto records = report.records()) text.Add("Records", records->Text());
  for (const std::string& repair : report.cluster.repaired)
    text.Add("Cluster", "repaired: " + repair + ".");
  for (const std::string& note : report.notes) text.Add("Note", note);
  for (const std::string& next : report.next) text.Add("Next", next);
  return head + problems.text() + report.judgement.Text(is_verbose) +
         report.merge.Text(is_verbose) + middle + text.text();
}

std::string ReportJson(const Report& report, const std::string& out) {
  using Json = nlohmann::ordered_json;
  Json json = {{"rescued_from", report.what},
               {"out", report.has_any() ? Json(out) : Json(nullptr)},
               {"complete", report.is_all()},
               {"messages", report.messages()}};
  if (const auto records = report.records()) records->AddTo(json);
  json["keys"] = Json::array();
  for (const KeyUse& key : report.keys)
    json["keys"].push_back({{"key", key.name}, {"opened", key.opened}});
  json["locked"] = report.locked;
  json["streams"] = Json::array();
  for (const Rescued& stream : report.streams) {
    Json consumers = Json::array();
    for (const stores::FoundConsumer& consumer : stream.consumers) {
      Json one = {{"name", consumer.name}};
      if (consumer.remark.empty()) {
        one["acknowledged"] = consumer.acknowledged;
        one["delivered"] = consumer.delivered;
        one["pending"] = consumer.pending;
      } else {
        one["remark"] = consumer.remark;
      }
      consumers.push_back(std::move(one));
    }
    json["streams"].push_back({{"name", stream.name},
                               {"written", stream.is_written},
                               {"messages", stream.messages},
                               {"dropped", stream.dropped},
                               {"mended", stream.mended},
                               {"to_check", stream.to_check},
                               {"lost", stream.lost},
                               {"notes", stream.notes},
                               {"consumers", std::move(consumers)}});
    if (stream.records) stream.records->AddTo(json["streams"].back());
  }
  report.merge.AddTo(json);
  json["cluster"] = {{"mended", report.cluster.repaired}, {"to_check", report.cluster.to_check}};
  json["lost_and_found"] = report.lost_and_found.empty() ? Json() : Json(report.lost_and_found);
  json["to_check"] = report.to_check;
  for (const std::string& doubt : report.doubts) json["to_check"].push_back(doubt);
  json["notes"] = report.notes;
  json["next"] = report.next;
  report.judgement.AddTo(json);
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::rescue
