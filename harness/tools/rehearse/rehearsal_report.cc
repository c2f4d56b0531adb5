#include "harness/tools/rehearse/rehearsal_report.h"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>

#include "harness/base/paragraphs.h"
#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/next_step.h"
#include "harness/tools/analysis/report.h"

namespace atrest::rehearse {
namespace {

using diagnosis::Paragraphs;
using std::to_string;

constexpr size_t kLinesMax = 20;  // of one kind; JSON has all

class Lines {
 public:
  Lines(Paragraphs& text, const char* label) : text_(text), label_(label) {}
  ~Lines() {
    if (count_ > kLinesMax)
      text_.Add(label_,
                "and " + to_string(count_ - kLinesMax) + " more; use --json to list them all.");
  }
  Lines(const Lines&) = delete;
  Lines& operator=(const Lines&) = delete;
  void Add(const std::string& line) {
    if (++count_ <= kLinesMax) text_.Add(label_, line);
  }

 private:
  Paragraphs& text_;
  const char* label_;
  size_t count_ = 0;
};

std::string Ordinal(size_t start) { return start == 2 ? "second" : "third"; }

// The values of cause.setting are fixed in the JSON report. Two of them read better otherwise.
std::string DescribeSetting(const std::string& setting) {
  if (setting == kKeyOnPlaintextStore) return "adding a key to a plaintext store";
  if (setting == kKeyOnPlaintextMessages) return "using a key while plaintext messages remain";
  return setting;
}

// "the first start", from which on something is so; "" where it is so from the beginning.
std::string Since(size_t start) {
  if (start < 2) return "";
  return " (first seen when the server was started for the " + Ordinal(start) + " time)";
}

std::string WhatIsLost(const Difference& difference) {
  std::string text;
  const bool is_all = difference.lost.count == difference.stored;
  if (difference.lost.count > 0) {
    text =
        (is_all ? "all " : "") + Counted(difference.lost.count, "message") +
        (is_all ? "" : " of " + to_string(difference.stored) + " (" + difference.lost.Text() + ")");
  }
  if (difference.is_absent) {
    return (text.empty() ? "the stream" : text) +
           (difference.trouble.empty() ? "; the server does not list the stream"
                                       : "; the server answers: " + difference.trouble);
  }
  if (!difference.lost_consumers.empty()) {
    const size_t count = difference.lost_consumers.size();
    text += (text.empty() ? "" : "; ") +
            std::string(count == 1 ? "the consumer " : "the consumers ") +
            Join(difference.lost_consumers);
  }
  return text;
}

void AddDifferences(const Outcome& outcome, Paragraphs& text) {
  const auto each = [&](const char* label, const auto& say) {
    Lines lines(text, label);
    for (size_t i = 0; i < outcome.differences.size(); ++i) {
      const Difference& difference = outcome.differences[i];
      const auto add = [&](const std::string& what) {
        lines.Add(difference.stream + ": " + what + Since(outcome.since[i]) + ".");
      };
      say(difference, add);
    }
  };
  each("LOST", [](const Difference& difference, const auto& add) {
    if (difference.HasLoss()) add(WhatIsLost(difference));
    if (difference.stalls_at > 0) {
      add("a subscriber that starts at the beginning would stall at message " +
          to_string(difference.stalls_at) + " and receive nothing after it");
    }
  });
  each("UNKNOWN", [](const Difference& difference, const auto& add) {
    if (difference.is_unanswered) add("the server did not answer requests about it in time");
  });
  each("WRONG", [](const Difference& difference, const auto& add) {
    if (difference.returned.count > 0) {
      add(Counted(difference.returned.count, "deleted message") + " (" +
          difference.returned.Text() + ") would be delivered again");
    }
    if (difference.repeated.count > 0) {
      add(Counted(difference.repeated.count, "message") + " (" + difference.repeated.Text() +
          ") would be copied from a source a second time");
    }
    if (difference.more > 0) {
      add(Counted(difference.more, "message") +
          " would appear with sequence numbers that were never published");
    }
    if (difference.sealed.count > 0) {
      add(Counted(difference.sealed.count, "message") + " (" + difference.sealed.Text() +
          ") would be delivered still encrypted, which no client can read");
    }
    if (difference.changed.count > 0) {
      add(Counted(difference.changed.count, "message") + " (" + difference.changed.Text() +
          ") would be delivered with different contents");
    }
    for (const std::string& consumer : difference.wrong_consumers) add("consumer " + consumer);
  });
}

void AddUse(const Use& use, Paragraphs& text) {
  Lines lines(text, "PLAINTEXT");
  for (const std::string& what : use.in_clear)
    lines.Add("Readable on disk without a key: " + what + ".");
}

// Skipped probes are listed by their reason, because many consumers may share one.
void AddProbes(const Rehearsal& rehearsal, Paragraphs& text) {
  constexpr size_t kNamesMax = 5;
  const Use& use = rehearsal.use;
  uint64_t streams = 0;
  uint64_t consumers = 0;
  std::map<std::string, std::vector<std::string>> skipped;
  for (const auto& [place, probe] : use.probes) {
    const auto& [stream, consumer] = place;
    if (probe.result == Probe::Result::kPassed) ++(consumer.empty() ? streams : consumers);
    if (probe.result == Probe::Result::kSkipped)
      skipped[probe.reason].push_back(consumer.empty() ? stream
                                                       : "consumer " + consumer + " of " + stream);
  }
  uint64_t all_consumers = 0;
  for (const auto& [name, stream] : rehearsal.stored) all_consumers += stream.consumers.size();
  std::string summary = "No test messages were published.";
  if (!use.probes.empty()) {
    summary = "Test messages passed through " + to_string(streams) + " of " +
              Counted(rehearsal.stored.size(), "stream") +
              (all_consumers == 0
                   ? ""
                   : " and " + to_string(consumers) + " of " + Counted(all_consumers, "consumer")) +
              ".";
  }
  text.Add("Probed", summary + (use.is_audited ? " The copy was then audited for plaintext." : ""));
  Lines lines(text, "Skipped");
  for (auto& [reason, names] : skipped) {
    const size_t more = names.size() - std::min(names.size(), kNamesMax);
    names.resize(names.size() - more);
    lines.Add(Join(names) + (more > 0 ? " and " + to_string(more) + " more" : "") + ": " + reason +
              ".");
  }
}

nlohmann::ordered_json ProbesJson(const Use& use) {
  constexpr std::array kResults = {"skipped", "passed", "failed"};
  nlohmann::ordered_json probes = nlohmann::ordered_json::array();
  for (const auto& [place, probe] : use.probes) {
    probes.push_back({{"stream", place.first},
                      {"consumer", place.second},
                      {"result", kResults.at(static_cast<size_t>(probe.result))},
                      {"why", probe.reason}});
  }
  return probes;
}

// Whether the analysis or the server itself has said what is wrong.
bool HasOtherCause(const Rehearsal& rehearsal) {
  const auto is_offline = [](const Difference& difference) {
    return difference.is_absent && !difference.trouble.empty();
  };
  return !rehearsal.outcome.refusal.empty() ||
         analysis::AnswerOf(rehearsal.findings) != analysis::Answer::kSafe ||
         std::ranges::any_of(rehearsal.outcome.differences, is_offline);
}

void AddCause(const Rehearsal& rehearsal, Paragraphs& text) {
  const Cause& cause = *rehearsal.cause;
  if (!cause.setting.empty()) {
    text.Add("Cause", "The cause is " + DescribeSetting(cause.setting) +
                          ". When the rehearsal was repeated " + cause.instead + ", " +
                          (cause.is_whole ? "none of these problems occurred."
                                          : "only some of these problems occurred."));
  } else if (!cause.evidence.blames_key && !HasOtherCause(rehearsal)) {
    text.Add("Cause",
             "Neither the key nor the cipher is the cause. It may be another setting, the state of "
             "the store, or " +
                 rehearsal.server + " itself.");
  }
  if (!cause.evidence.text.empty()) text.Add("Cause", cause.evidence.text);
  Lines lines(text, "Log");
  for (const std::string& line : rehearsal.outcome.log) lines.Add(line);
}

std::string PreservedText(const Rehearsal& rehearsal) {
  uint64_t removed = 0;
  for (const Difference& difference : rehearsal.outcome.differences)
    removed += difference.passed.count;
  const bool has_consumers = std::ranges::any_of(
      rehearsal.stored, [](const auto& stream) { return !stream.second.consumers.empty(); });
  const std::string preserved = std::string(has_consumers ? " and consumers" : "") +
                                " are preserved (" +
                                Counted(rehearsal.messages() - removed, "message") + " in " +
                                Counted(rehearsal.stored.size(), "stream") + ")";
  if (removed == 0) return "All messages" + preserved;
  return "The server REMOVES " + Counted(removed, "message") +
         " by the streams' own rules, such as max_age. All other messages" + preserved;
}

std::string ResultOf(const Rehearsal& rehearsal) {
  const Outcome& outcome = rehearsal.outcome;
  if (!outcome.refusal.empty()) {
    return "NOT SAFE: THE SERVER DOES NOT START" +
           (outcome.refused_at < 2 ? std::string()
                                   : " the " + Ordinal(outcome.refused_at) + " time") +
           ": " + outcome.refusal;
  }
  if (!rehearsal.Starts()) return "NOT SAFE: THE SERVER DOES NOT START, as described below.";
  const bool has_loss = std::ranges::any_of(outcome.differences, &Difference::HasLoss);
  if (has_loss) return "NOT SAFE: messages or consumers would be lost.";
  if (outcome.IsBad()) return "NOT SAFE: clients would receive the wrong messages.";
  if (!rehearsal.use.destroyed.empty()) return "NOT SAFE: the server could delete messages.";
  const analysis::Answer found = analysis::AnswerOf(rehearsal.findings);
  if (found == analysis::Answer::kNotSafe && AnyHas(rehearsal.findings, analysis::kHidesChannel))
    return "NOT SAFE: clients could not use all channels, as described below.";
  const auto loses_nothing = [](const analysis::Finding& it) {
    return IsSafe(it.effect) || it.effect == analysis::Effect::kExposed;
  };
  if (found == analysis::Answer::kNotSafe && std::ranges::all_of(rehearsal.findings, loses_nothing))
    return "NOT SAFE: encryption would not protect the data, as described below.";
  if (found == analysis::Answer::kNotSafe)
    return "NOT SAFE: data is missing from the store or at risk, as described below.";
  if (rehearsal.unread() > 0 && rehearsal.use.in_clear.empty()) {
    return "UNKNOWN: parts of the store could not be read before the rehearsal, so atrest cannot "
           "tell whether all messages are preserved.";
  }
  if (rehearsal.unread() > 0) return "NOT SAFE: some data would be stored in PLAINTEXT.";
  if (!rehearsal.use.in_clear.empty())
    return "NOT SAFE. " + PreservedText(rehearsal) +
           ", but some data would be stored in PLAINTEXT.";
  if (!rehearsal.IsSafe())
    return "UNKNOWN: the rehearsal could not test everything that matters, as described below.";
  return "SAFE. " + PreservedText(rehearsal) + ".";
}

// Harmless leftovers are of no interest here; `inspect` lists them.
analysis::Findings FindingsToShow(const Rehearsal& rehearsal) {
  analysis::Findings findings = rehearsal.findings;
  std::erase_if(findings, [](const analysis::Finding& finding) {
    return finding.effect == analysis::Effect::kHarmless;
  });
  return findings;
}

analysis::NextStep StepAfter(const Rehearsal& rehearsal, const analysis::Commands& commands) {
  std::string reseal_options = rehearsal.cause ? rehearsal.cause->reseal_options : "";
  if (!rehearsal.cause && !rehearsal.use.in_clear.empty())
    reseal_options = rehearsal.use.reseal_options;
  if (!reseal_options.empty()) {
    return {
        "Let atrest make this change instead of the server, and then rehearse on the result. In a "
        "cluster, reseal every node.",
        commands.Of("reseal", reseal_options + " --out DIR")};
  }
  if (rehearsal.IsSafe()) return {"Keep a copy of the store, and make the change."};
  if (auto step = analysis::NextStepOf(FindingsToShow(rehearsal))) return *std::move(step);
  return {"Do not make this change to the real store. Correct the plan, and rehearse again."};
}

analysis::Assumptions AssumptionsOf(const Rehearsal& rehearsal, const Context& context) {
  return {
      "Your server gets the same key as in this rehearsal, from its configuration, options "
      "and environment.",
      "Your server is also " + rehearsal.server + ".",
      context.stores == 1 ? "Only this store was seen. If it belongs to a cluster, no other "
                            "node is ahead of it."
                          : "The cluster consists of the " + Counted(context.stores, "node") +
                                " whose stores were given.",
      "Settings that contact other servers, run a script or write outside the copy were left "
      "out. The report names those that could affect the result."};
}

void AddNotes(const Rehearsal& rehearsal, Paragraphs& text) {
  Lines notes(text, "Note");
  for (const auto& [name, stream] : rehearsal.stored) {
    if (stream.unread > 0) {
      notes.Add(name + ": " + Counted(stream.unread, "part") + " could not be read. " +
                stream.unread_why + ".");
    }
  }
  for (const Difference& difference : rehearsal.outcome.differences) {
    if (difference.passed.count > 0) {
      notes.Add(
          difference.stream + ": the stream's own retention rules, such as max_age, removed " +
          Counted(difference.passed.count, "message") + ". The planned change did not cause this.");
    }
    if (difference.added.count > 0) {
      notes.Add(difference.stream + ": the server itself added " +
                Counted(difference.added.count, "message") +
                ", for example from a schedule, a source or its Raft log.");
    }
  }
  for (const std::string& note : rehearsal.use.notes) notes.Add(note);
  for (const std::string& note : rehearsal.notes) notes.Add(note);
}

nlohmann::ordered_json DifferenceJson(const Difference& difference, size_t since) {
  const auto sequences = [](const Sequences& some) {
    return nlohmann::ordered_json{{"count", some.count}, {"sequences", some.Text()}};
  };
  return {{"name", difference.stream},
          {"messages", difference.stored},
          {"shown", !difference.is_absent},
          {"since_start", since},
          {"lost", sequences(difference.lost)},
          {"returned", sequences(difference.returned)},
          {"changed", sequences(difference.changed)},
          {"invented", difference.more},
          {"delivered_sealed", sequences(difference.sealed)},
          {"removed_by_its_rules", sequences(difference.passed)},
          {"added", sequences(difference.added)},
          {"repeated", sequences(difference.repeated)},
          {"answered", !difference.is_unanswered},
          {"lost_consumers", difference.lost_consumers},
          {"wrong_consumers", difference.wrong_consumers}};
}

}  // namespace

std::string PrintReport(const Rehearsal& rehearsal, const Context& context) {
  Paragraphs text;
  text.Add("Answer", ResultOf(rehearsal));
  AddDifferences(rehearsal.outcome, text);
  for (const std::string& stream : rehearsal.use.destroyed) {
    text.Add("LOST", stream +
                         ": if a client creates this stream, as many applications do at startup, "
                         "the server DELETES its messages from disk.");
  }
  AddUse(rehearsal.use, text);
  if (rehearsal.cause) AddCause(rehearsal, text);
  Paragraphs rest;
  rest.Add(
      "Rehearsed",
      rehearsal.was_started
          ? rehearsal.server + " was tested on a copy of the store. The original was not modified."
          : rehearsal.server + " was not started, because the plan cannot be reproduced.");
  if (rehearsal.was_started && rehearsal.outcome.refusal.empty()) AddProbes(rehearsal, rest);
  AddNotes(rehearsal, rest);
  return text.text() + analysis::FindingsText(FindingsToShow(rehearsal), false) +
         analysis::AssumptionsText(AssumptionsOf(rehearsal, context)) + rest.text() +
         analysis::NextStepText(StepAfter(rehearsal, context.commands));
}

std::string ReportJson(const Rehearsal& rehearsal, const Context& context) {
  nlohmann::ordered_json json = {
      {"server", rehearsal.server},       {"safe", rehearsal.IsSafe()},
      {"starts", rehearsal.Starts()},     {"refusal", rehearsal.outcome.refusal},
      {"messages", rehearsal.messages()}, {"unread", rehearsal.unread()}};
  json["streams"] = nlohmann::ordered_json::array();
  for (size_t i = 0; i < rehearsal.outcome.differences.size(); ++i)
    json["streams"].push_back(
        DifferenceJson(rehearsal.outcome.differences[i], rehearsal.outcome.since[i]));
  json["probes"] = ProbesJson(rehearsal.use);
  json["audited"] = rehearsal.use.is_audited;
  json["in_clear"] = rehearsal.use.in_clear;
  json["destroyed_when_created"] = rehearsal.use.destroyed;
  json["cause"] = nullptr;
  if (rehearsal.cause) {
    json["cause"] = {{"setting", rehearsal.cause->setting},
                     {"instead", rehearsal.cause->instead},
                     {"explains_all", rehearsal.cause->is_whole},
                     {"evidence", rehearsal.cause->evidence.text}};
  }
  json["answer"] = analysis::NameOf(rehearsal.answer());
  json["findings"] = analysis::FindingsJson(rehearsal.findings);
  json["assumptions"] = analysis::AssumptionsJson(AssumptionsOf(rehearsal, context));
  json["next_step"] = analysis::NextStepJson(StepAfter(rehearsal, context.commands));
  json["log"] = rehearsal.outcome.log;
  json["notes"] = rehearsal.notes;
  for (const std::string& note : rehearsal.use.notes) json["notes"].push_back(note);
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::rehearse
