#include "harness/tools/inspect/diagnosis/diagnosis_text.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/paragraphs.h"
#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/tools/analysis/brevity.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/inspect/diagnosis/damage_text.h"
#include "harness/tools/inspect/diagnosis/next_steps.h"
#include "harness/tools/inspect/diagnosis/share.h"
#include "reference/base/go_quote.h"

namespace atrest::diagnosis {
namespace {

using std::to_string;

constexpr size_t kFailuresShown = 5;
constexpr size_t kPathMax = 30;
constexpr char kServer[] = "Server";
constexpr char kKeys[] = "Keys";

std::string SealedShare(uint64_t part, uint64_t whole) {
  return Share(part, whole, "encrypted message", "encrypted messages");
}

void PrintHead(const Diagnosis& diagnosis, Paragraphs& out) {
  const auto& server = diagnosis.summary.found.server;
  std::string what = "is a NATS Streaming file store";
  if (server) what += ", cluster " + GoQuote(server->cluster_id);
  if (server && !server->node_id.empty()) what += ", node " + GoQuote(server->node_id);
  // A path is never broken.
  if (diagnosis.directory.size() > kPathMax) {
    out.AddLine("Store", diagnosis.directory);
    out.Add("Store", what + ".");
  } else {
    out.Add("Store", diagnosis.directory + " " + what + ".");
  }
}

// "2026-11-21 19:09:13", to the second.
std::string Moment(int64_t timestamp_ns) {
  std::string text = inspect::Utc(timestamp_ns).substr(0, 19);
  std::ranges::replace(text, 'T', ' ');
  return text;
}

// Counts the payloads of a store in which only some look encrypted.
std::string SealedOrNot(const Diagnosis& diagnosis) {
  const StoreSummary& summary = diagnosis.summary;
  const uint64_t sealed = summary.sealed();
  const uint64_t clear = summary.in_clear();
  const uint64_t read = summary.stored() - summary.lost();
  const uint64_t empty = read > sealed + clear ? read - sealed - clear : 0;
  if (sealed == 0 || clear == 0) return "";
  if (diagnosis.may_be_in_clear()) {
    return " The payloads appear to be plaintext. Only " + to_string(sealed) +
           " of them could be ciphertext, and binary payloads can look like that by chance.";
  }
  std::string text = " " + Counted(sealed, "payload is", "payloads are") + " encrypted";
  text += ", " + to_string(clear) + " in plaintext";
  if (empty > 0) text += " and " + to_string(empty) + " empty";
  return text + ".";
}

void PrintMessages(const Diagnosis& diagnosis, Paragraphs& out) {
  const StoreSummary& summary = diagnosis.summary;
  int64_t first_ns = 0;
  int64_t last_ns = 0;
  for (const ChannelSummary& channel : summary.channels) {
    if (channel.first_ns != 0 && (first_ns == 0 || channel.first_ns < first_ns)) {
      first_ns = channel.first_ns;
    }
    last_ns = std::max(last_ns, channel.last_ns);
  }
  std::string text = Counted(summary.stored(), "message", "messages") + " in " +
                     Counted(summary.channels.size(), "channel", "channels");
  if (last_ns != 0) {
    const std::string first = Moment(first_ns);
    const std::string last = Moment(last_ns);
    text += ", stored " + (first == last ? first : first + " to " + last) + " UTC";
  }
  out.Add("Messages", text + "." + SealedOrNot(diagnosis));
  for (const analysis::Remark& it : diagnosis.analysis.remarks) out.Add(it.label, it.text);
}

// One key: what it opens, and in which reading more.
void PrintKey(const KeyFinding& key, size_t number, const Diagnosis& diagnosis, Paragraphs& out) {
  const uint64_t sealed = diagnosis.summary.sealed();
  std::string text =
      diagnosis.keys.size() > 1 ? "Key " + to_string(number) : std::string("The key");
  text += " (" + key.source + ")";
  if (key.is_empty) {
    out.Add(kKeys, text + " is empty. A server with encryption enabled rejects an empty key.");
    return;
  }
  if (sealed == 0) {
    out.Add(kKeys, text + " is not needed, because nothing is encrypted.");
    return;
  }
  text += " decrypts " + SealedShare(key.opens, sealed) + ".";
  if (!key.reading.empty()) {
    const std::string opens = key.reading_opens == sealed && sealed > 1
                                  ? "all of them"
                                  : SealedShare(key.reading_opens, sealed);
    text += " The same key " + key.reading + " decrypts " + opens + ".";
  }
  out.Add(kKeys, text);
}

void PrintKeys(const Diagnosis& diagnosis, Paragraphs& out) {
  const uint64_t sealed = diagnosis.summary.sealed();
  for (size_t i = 0; i < diagnosis.keys.size(); ++i) {
    PrintKey(diagnosis.keys[i], i + 1, diagnosis, out);
  }
  if (diagnosis.keys.empty() && sealed > 0 && !diagnosis.may_be_in_clear()) {
    out.Add(kKeys, "No key was given, so " +
                       Counted(sealed, "encrypted message", "encrypted messages") +
                       " could not be decrypted.");
  }
}

// "A server with -encrypt and the key (without its trailing newline)"
std::string ServerSubject(const Diagnosis& diagnosis) {
  std::string text = "A server";
  for (size_t i = 0; i < diagnosis.arguments.size() && !diagnosis.has_arguments; ++i) {
    text += (i == 0 ? " with " : " ") + diagnosis.arguments[i];
  }
  if (diagnosis.has_arguments) text += " with the given options";
  if (!diagnosis.used_key || diagnosis.has_key_in_arguments) {
    return diagnosis.has_arguments || diagnosis.summary.sealed() == 0
               ? text
               : text + (diagnosis.arguments.empty() ? "" : " and") + " without -encrypt";
  }
  const KeyFinding& key = diagnosis.keys[*diagnosis.used_key];
  text +=
      diagnosis.keys.size() > 1 ? " and key " + to_string(*diagnosis.used_key + 1) : " and the key";
  return key.reading.empty() ? text : text + " " + key.reading;
}

void PrintFailures(const Diagnosis& diagnosis, Paragraphs& out) {
  size_t shown = 0;
  std::string first;
  for (const forecast::ChannelForecast& channel : diagnosis.forecast.channels) {
    for (const forecast::Failures& failures : channel.failures) {
      std::string at =
          "channel " + GoQuote(channel.name) + ", sequence " + to_string(failures.from);
      if (first.empty()) first = at;
      if (failures.to != failures.from) at += " to " + to_string(failures.to);
      if (++shown <= kFailuresShown) out.Add(kServer, "  " + at + ": " + failures.why);
    }
  }
  if (shown > kFailuresShown) out.Add(kServer, "  and more (use --messages to list each message)");
  if (!first.empty()) {
    out.Add(kServer,
            "A subscription that reaches an unreadable message stalls there permanently. The first "
            "such message is " +
                first + ". A subscription can skip it by starting at a later sequence.");
  }
}

void PrintServer(const Diagnosis& diagnosis, Paragraphs& out) {
  const forecast::Forecast& forecast = diagnosis.forecast;
  const uint64_t stored = diagnosis.stored();
  const std::string subject = ServerSubject(diagnosis);
  const auto share = [&](uint64_t part) { return Share(part, stored, "message", "messages"); };
  if (!forecast.starts) {
    out.Add(kServer, subject + " would fail to start with this error:");
    out.Add(kServer, "  " + forecast.refusal);
  } else if (stored == 0) {
    out.Add(kServer, subject + " would start.");
  } else if (forecast.given_sealed() > 0 && !diagnosis.may_be_in_clear()) {
    out.Add(kServer, subject + " would start and deliver " + share(forecast.given()) + ", but " +
                         to_string(forecast.given_sealed()) + " of them as ciphertext.");
  } else {
    const char* but =
        diagnosis.gives_all() ? " would start and deliver " : " would start, but would deliver ";
    out.Add(kServer, subject + but + share(forecast.given()) + ".");
  }
  PrintFailures(diagnosis, out);
  const uint64_t limited = diagnosis.removed_by_limits();
  if (limited > 0)
    out.Add(kServer, "Its limits discard " + Counted(limited, "message", "messages") + ".");
  const uint64_t known = forecast.given() + forecast.failed() + limited;
  if (forecast.starts && known < stored) {
    out.Add(kServer, "It would overlook " +
                         Counted(stored - known, "stored message", "stored messages") +
                         " without logging an error.");
  }
}

// The findings that the other paragraphs do not describe.
analysis::Findings FurtherFindings(const Diagnosis& diagnosis) {
  analysis::Findings findings = diagnosis.analysis.findings;
  std::erase_if(findings,
                [](const analysis::Finding& it) { return Has(it, analysis::kInStanReport); });
  return findings;
}

// Whether the store opens, but the Raft log or the connection to NATS prevents the start.
bool FailsBeyondStore(const Diagnosis& diagnosis) {
  return diagnosis.forecast.starts && analysis::PreventsFirstStart(diagnosis.analysis.findings);
}

std::string ChannelsText(const Diagnosis& diagnosis, bool is_verbose) {
  using inspect::Align;
  std::map<std::string, uint64_t> given;
  for (const auto& channel : diagnosis.forecast.channels) given[channel.name] = channel.given;
  for (const analysis::StreamOutcome& stream : diagnosis.analysis.streams) {
    if (stream.served_at_first_start == 0U) given[stream.name] = 0;
  }
  const bool starts = diagnosis.forecast.starts && !FailsBeyondStore(diagnosis);
  inspect::Table table({{"channel"},
                        {"messages", Align::kRight},
                        {"sequences"},
                        {"encrypted", Align::kRight},
                        {"decrypted", Align::kRight},
                        {"deliverable", Align::kRight},
                        {"subscriptions", Align::kRight}});
  const std::set<std::string> listed = StreamsToList(diagnosis.analysis);
  size_t unlisted = diagnosis.summary.channels.size();
  const bool lists_all = is_verbose || unlisted <= analysis::kBriefRowsMax;
  for (const ChannelSummary& it : diagnosis.summary.channels) {
    if (!lists_all && !listed.contains(it.name)) continue;
    --unlisted;
    const std::string sequences =
        it.stored == 0 ? "" : to_string(it.first) + " to " + to_string(it.last);
    table.Add({GoQuote(it.name), to_string(it.stored), sequences, to_string(it.sealed),
               to_string(it.opened), starts ? to_string(given[it.name]) : "-",
               to_string(it.subscriptions)});
  }
  return (table.empty() ? "" : "\n" + table.PrintFitted(0)) +
         (unlisted == 0 ? "" : analysis::UnlistedText(unlisted, "channel") + "\n");
}

}  // namespace

std::string PrintDiagnosis(const Diagnosis& diagnosis, bool is_verbose) {
  Paragraphs out;
  PrintHead(diagnosis, out);
  PrintMessages(diagnosis, out);
  PrintKeys(diagnosis, out);
  Paragraphs causes;
  for (const std::string& line : DamageLines(diagnosis.summary)) causes.Add("Damage", line);
  // The dry run opens only the store, so its success says nothing about what clients reach.
  const bool is_misleading =
      diagnosis.gives_all() && AnyHas(diagnosis.analysis.findings, analysis::kHidesChannel);
  if (!FailsBeyondStore(diagnosis) && !is_misleading) PrintServer(diagnosis, causes);
  const std::string remedy = LesserRemedyText(diagnosis);
  if (!remedy.empty()) causes.Add("Remedy", remedy);
  return analysis::AnswerText(diagnosis.analysis) + causes.text() +
         analysis::FindingsWithin(FurtherFindings(diagnosis), is_verbose) +
         analysis::AssumptionsText(diagnosis.analysis.assumptions) + out.text() +
         ChannelsText(diagnosis, is_verbose);
}

}  // namespace atrest::diagnosis
