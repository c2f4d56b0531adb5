#include "harness/conformance/report/reproduction/inquiry.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/conformance/execute/shell_text.h"
#include "harness/drivers/jetstream/requests.h"
#include "harness/scenario/kinds.h"

namespace atrest::reproduction {
namespace {

using verdict::Bound;
using verdict::Effect;

// The answers must agree with the functions in shell/jetstream.sh.
class Inquiry {
 public:
  Inquiry(const verdict::StreamReading& reading, const verdict::Impact& impact)
      : reading_(reading),
        impact_(impact),
        endpoint_(impact.consumer.empty()
                      ? "STREAM.INFO." + reading.stream
                      : "CONSUMER.INFO." + reading.stream + "." + impact.consumer),
        exchange_{.action = scenario::CheckState{reading.stream}, .shows_failure = true} {}

  Exchange About(const std::string& symptom) {
    const std::string_view changed = verdict::kChangedSetting;
    if (impact_.effect == Effect::kStreamLost) {
      Add({"api", endpoint_}, "error: " + reading_.error);
    } else if (impact_.effect == Effect::kConsumerLost) {
      Add({"api", endpoint_}, "error: consumer not found (10014)");
    } else if (!reading_.error.empty() ||
               !std::ranges::all_of(reading_.replicas, &verdict::ReplicaNumber::is_agreed)) {
      return {};
    } else if (const size_t at = symptom.find(changed); at != std::string::npos) {
      AskForSetting(symptom.substr(at + changed.size()));
    } else if (impact_.effect == Effect::kWrongNumber) {
      impact_.consumer.empty() ? AskForStreamNumber() : AskForConsumerNumber();
    } else if (impact_.effect == Effect::kNone || impact_.effect == Effect::kMessagesUndelivered) {
      Probe();
    } else {
      if (Has(Bound::kOverdue)) exchange_.inquiry = "sleep 5\n";
      Ask("state.messages", reading_.counters.messages);
      Ask("state.last_seq", reading_.counters.last);
    }
    return std::move(exchange_);
  }

 private:
  bool Has(Bound bound) const { return impact_.bounds.contains(bound); }

  void Add(std::vector<std::string> command, std::string answer) {
    exchange_.inquiry += BashCommand(std::move(command));
    exchange_.answer.push_back(std::move(answer));
  }

  void Ask(const std::string& member, const std::string& value, const std::string& request = "") {
    Add({"ask", endpoint_, request, member}, member + " is " + (value.empty() ? "0" : value));
  }
  void Ask(const std::string& member, uint64_t value) { Ask(member, std::to_string(value)); }

  // The script does not parse JSON, so it cannot compare objects or escaped text.
  void AskForSetting(const std::string& name) {
    const auto settings = reading_.settings.find(impact_.consumer);
    if (settings == reading_.settings.end()) return;
    const std::string value = settings->second.contains(name) ? settings->second.at(name) : "";
    const char* const special = value.starts_with('[') ? "{\\<&" : "\"\\<&";
    if (IsPrintableAscii(value) && value.find_first_of(special) == std::string::npos)
      Ask("config." + name, value);
  }

  void AskForStreamNumber() {
    const verdict::StreamCounters& seen = reading_.counters;
    if (Has(Bound::kMessageCount)) Ask("state.messages", seen.messages);
    if (Has(Bound::kByteCount)) Ask("state.bytes", seen.bytes);
    if (Has(Bound::kFirstSequence)) Ask("state.first_seq", seen.first);
    if (Has(Bound::kLastSequence)) Ask("state.last_seq", seen.last);
    if (Has(Bound::kConsumerCount)) Ask("state.consumer_count", reading_.consumer_count);
    if (Has(Bound::kDeletedCount) || Has(Bound::kDeletedList))
      Ask("state.num_deleted", seen.deleted);
    if (Has(Bound::kDeletedList))
      Ask("state.deleted",
          reading_.deleted.empty() ? "" : JsonText(nlohmann::json(reading_.deleted)),
          R"({"deleted_details":true})");
    if (Has(Bound::kSubjectCounts)) {
      Ask("state.num_subjects", seen.subjects);
      if (reading_.is_whole)
        Ask("state.subjects",
            reading_.subjects.empty() ? "" : JsonText(nlohmann::json(reading_.subjects)),
            R"({"subjects_filter":">"})");
    }
    if (Has(Bound::kPendingCount)) AskForCounts();
    if (reading_.messages.empty()) return;
    if (Has(Bound::kFirstTime) && seen.first_time != reading_.messages.front().time)
      Add({"compare_time", reading_.stream, "first"}, "the times differ");
    if (Has(Bound::kLastTime)) Add({"compare_time", reading_.stream, "last"}, "the times differ");
  }

  void AskForCounts() {
    for (const verdict::PendingCount& count : reading_.counts) {
      nlohmann::json request = {{"seq", count.from}, {"batch", 1}};
      if (!count.filters.empty()) request["next_by_subj"] = count.filters.front();
      if (!count.is_direct) {
        request = driver::ConsumerConfig({.stream = reading_.stream,
                                          .consumer = "counter",
                                          .filters = count.filters,
                                          .start_sequence = count.from,
                                          .memory = true,
                                          .ephemeral = true});
      }
      Add({count.is_direct ? "count_directly" : "count_with_consumer", reading_.stream,
           JsonText(request)},
          "num_pending is " + std::to_string(count.count));
    }
  }

  void AskForConsumerNumber() {
    const auto seen =
        std::ranges::find(reading_.consumers, impact_.consumer, &verdict::ConsumerReading::name);
    if (seen == reading_.consumers.end()) return;
    if (Has(Bound::kPendingCount)) {
      exchange_.inquiry = "sleep 1\n";  // The server counts in the background.
      Ask("num_pending", seen->pending);
    }
    if (Has(Bound::kConsumerPosition)) Ask("delivered.stream_seq", seen->delivered);
    if (Has(Bound::kConsumerSequence)) Ask("delivered.consumer_seq", seen->consumer_sequence);
    if (Has(Bound::kAckFloor)) Ask("ack_floor.stream_seq", seen->ack_floor);
    if (Has(Bound::kUnacknowledgedCount)) Ask("num_ack_pending", seen->unacknowledged);
    if (Has(Bound::kRedeliveredCount)) Ask("num_redelivered", seen->redelivered);
  }

  void Probe() {
    const auto failed = std::ranges::find_if(reading_.probes, [&](const verdict::WriteProbe& one) {
      return !one.has_arrived && (one.consumer == impact_.consumer || !one.error.empty());
    });
    if (failed == reading_.probes.end()) return;
    Add({"send_new", failed->subject, reading_.stream, failed->consumer},
        failed->error.empty() ? "the new message does not arrive" : "error: " + failed->error);
  }

  const verdict::StreamReading& reading_;
  const verdict::Impact& impact_;
  const std::string endpoint_;
  Exchange exchange_;
};

}  // namespace

const verdict::StreamReading* ReadingIn(const Exchange& step, const verdict::Impact& impact) {
  if (!step.state) return nullptr;
  const std::string name = impact.stream.substr(impact.stream.find('/') + 1);
  for (const auto* readings : {&step.state->streams, &step.state->outlines}) {
    const auto found = std::ranges::find(*readings, name, &verdict::StreamReading::stream);
    if (found != readings->end()) return &*found;
  }
  return nullptr;
}

bool EndWithInquiry(size_t position, const verdict::Impact& impact, const std::string& symptom,
                    Transcript& transcript) {
  Exchange last = transcript[position];
  if (!last.numbers.empty()) {
    last.answer.insert(last.answer.end(), last.numbers.begin(), last.numbers.end());
    last.shows_numbers = last.shows_failure = true;
  } else {
    const verdict::StreamReading* reading = ReadingIn(transcript[position], impact);
    if (reading == nullptr) return false;
    // Any other step comes after its reading, and may change or repair the numbers.
    if (scenario::Is<scenario::Start, scenario::BackUpStream, scenario::RestoreStream>(last.action))
      ++position;
    last = Inquiry(*reading, impact).About(symptom);
    if (last.answer.empty()) return false;
  }
  transcript.resize(position);
  transcript.push_back(std::move(last));
  return true;
}

}  // namespace atrest::reproduction
