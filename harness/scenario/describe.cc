#include "harness/scenario/jetstream/describe.h"

#include "harness/base/text.h"
#include "harness/scenario/describe_tampering.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/settings.h"

namespace atrest::scenario {
namespace {

std::string Describe(const Settings& settings) {
  std::string text;
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  for (const Setting& setting : AllSettings()) {
    const auto value = ValueOf(settings, setting);
    switch (setting.form) {
      case Setting::Form::kKey: {
        const std::string how = setting.has_option   ? "key"
                                : *setting.need != 0 ? "previous key"
                                                     : "key in the environment";
        if (value) add(how + "=<" + TextOf(*value) + ">");
        break;
      }
      case Setting::Form::kTextWithKeys:
        if (value) add(std::string(setting.name) + " <" + TextOf(*value) + ">");
        break;
      case Setting::Form::kArguments:
        for (const std::string& argument : settings.arguments) add(argument);
        break;
      case Setting::Form::kAccounts:
        for (const std::string& account : settings.accounts) add("account " + account);
        break;
      case Setting::Form::kChannels:
        if (!settings.channels.empty())
          add("limits of " + std::to_string(settings.channels.size()) + " channels");
        break;
      default:
        if (value) add(std::string(setting.name) + "=" + TextOf(*value));
    }
  }
  return text.empty() ? "no options" : text;
}

std::string Position(From from, uint64_t sequence, int64_t ago_ms = 0) {
  if (from == From::kSequence) return std::to_string(sequence);
  return from == From::kTimeDelta ? std::to_string(ago_ms) + " ms ago" : NameOf(from);
}

struct ClientDescriber {
  std::string operator()(const Connect& s) const { return "client " + s.client + " connects"; }
  std::string operator()(const Disconnect& s) const { return "client " + s.client + " closes"; }
  std::string operator()(const Vanish& s) const { return "client " + s.client + " vanishes"; }
  std::string operator()(const Subscribe& s) const {
    std::string text = "client " + s.client + " subscribes to " + s.channel + " as " + s.name +
                       " from " + Position(s.from, s.sequence, s.time_delta_ms);
    if (!s.durable.empty()) text += ", durable " + s.durable;
    if (!s.queue.empty()) text += ", queue " + s.queue;
    text += ", max in flight " + std::to_string(s.max_in_flight);
    if (s.manual_acks) text += ", acks by hand";
    return text;
  }
  std::string operator()(const Receive& s) const { return s.subscription + " receives"; }
  std::string operator()(const Ack& s) const {
    std::string text = s.subscription + " acks";
    for (const uint64_t sequence : s.sequences) text += " " + std::to_string(sequence);
    return text;
  }
  std::string operator()(const CloseSubscription& s) const { return "close " + s.subscription; }
  std::string operator()(const Unsubscribe& s) const { return "unsubscribe " + s.subscription; }
  std::string operator()(const Request& s) const {
    return "request " + s.subject + " with " + std::to_string(s.payload.size()) + " bytes";
  }
  std::string operator()(const Raw& s) const {
    return "send " + std::to_string(s.bytes.size()) + " raw bytes";
  }
};

struct Describer {
  std::string operator()(const UseGolden& s) const { return "golden store " + s.name; }
  std::string operator()(const Start& s) const { return "start with " + Describe(s.settings); }
  std::string operator()(const Publish& s) const {
    const size_t count = s.payloads.size();
    const std::string what = count == 1 ? std::to_string(s.payloads[0].size()) + " bytes"
                                        : std::to_string(count) + " messages";
    const std::string who = s.client.empty() ? "" : "client " + s.client + ": ";
    constexpr const char* kAsBatch[] = {"", ", as an atomic batch", ", as an uncommitted batch",
                                        ", as a fast batch"};
    std::string how = s.explicit_empty ? ", empty ones explicitly" : "";
    for (const auto& [name, unused] : s.headers) how += ", with " + name;
    how += kAsBatch[static_cast<size_t>(s.batch)];
    return who + "publish " + what + " to " + s.channel + how;
  }
  std::string operator()(const Read& s) const {
    return "read " + s.channel + " from " + Position(s.from, s.sequence);
  }
  std::string operator()(const Stop&) const { return "stop"; }
  std::string operator()(const Kill& s) const { return s.power ? "cut the power" : "kill"; }
  std::string operator()(const Wait& s) const { return "wait " + std::to_string(s.ms) + " ms"; }
  std::string operator()(const Interrupt& s) const {
    const std::string at = s.at == Interrupt::At::kWrite ? "write" : "sync";
    const std::string how = s.how == Interrupt::How::kKill ? "kill at " : "disk full at ";
    const std::string room = s.writes == 0 ? "" : " for " + std::to_string(s.writes) + " writes";
    return how + at + " " + std::to_string(s.count) + (s.file.empty() ? "" : " of " + s.file) +
           room;
  }
  std::string operator()(const Tamper& s) const {
    std::vector<std::string> changes;
    changes.reserve(s.operations.size());
    for (const TamperOperation& operation : s.operations)
      changes.push_back(DescribeTampering(operation));
    return Join(changes, "; ");
  }
  std::string operator()(const Inspect&) const { return "inspect the disk"; }
  std::string operator()(const Elect&) const { return "make lead"; }
  std::string operator()(const Pause&) const { return "pause"; }
  std::string operator()(const Resume&) const { return "resume"; }
  std::string operator()(const CheckReplicas& s) const {
    return "read through each node as leader" +
           (s.starts == 1 ? "" : ", at " + std::to_string(s.starts) + " starts");
  }
  std::string operator()(const Await& await) const {
    return std::string("wait for what the leader has") + (await.snapshot ? ", and a snapshot" : "");
  }
  std::string operator()(const Database& s) const {
    constexpr const char* kVerbs[] = {"", "stop", "kill", "freeze", "start"};
    return s.does == Database::Does::kExecute
               ? "execute " + s.sql
               : kVerbs[static_cast<size_t>(s.does)] + std::string(" the database");
  }
  std::string operator()(const Overlap& s) const { return DescribeOverlap(s); }
  std::string operator()(const JetstreamStep& s) const { return DescribeJetstream(s); }
  std::string operator()(const ClientStep& s) const { return std::visit(ClientDescriber{}, s); }
};

}  // namespace

std::string Describe(const Action& action) { return std::visit(Describer{}, action); }

const char* OracleOf(verdict::Suite suite) {
  switch (suite) {
    case verdict::Suite::kConformance:
      return "model";
    case verdict::Suite::kCompatibility:
      return "reference";
    case verdict::Suite::kHardening:
      return "ideal";
  }
  return "";
}

}  // namespace atrest::scenario
