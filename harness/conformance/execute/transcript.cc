#include "harness/conformance/execute/transcript.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/conformance/execute/shell_text.h"
#include "harness/scenario/kinds.h"
#include "harness/stores/sealing.h"
#include "reference/base/bytes.h"

namespace atrest::reproduction {
namespace {

// This must agree with `describe` in shell/server.sh.
std::string DescribeDelivery(const verdict::Delivery& message) {
  const std::string& payload = message.payload;
  const std::string head =
      "message " + std::to_string(message.sequence) + " on " + message.subject + ": ";
  const std::string hash = ShownHashOf(payload);
  if (hash.empty()) return head + '"' + payload + '"';
  return head + std::to_string(payload.size()) + " bytes, SHA-256 " + hash;
}

std::vector<std::string> AnswerLines(const verdict::Outcome& outcome) {
  std::vector<std::string> lines;
  std::string error;
  if (const auto* started = std::get_if<verdict::Started>(&outcome)) {
    if (!started->ok) return {"refused: " + started->refusal};
  } else if (const auto* crashed = std::get_if<verdict::Crashed>(&outcome)) {
    return {"crashed: " + crashed->how};
  } else if (const auto* published = std::get_if<verdict::Published>(&outcome)) {
    for (const uint64_t sequence : published->sequences)
      lines.push_back("acknowledged as message " + std::to_string(sequence));
    lines.resize(published->acked, "acknowledged");
    error = published->error;
  } else if (const auto* read = std::get_if<verdict::Read>(&outcome)) {
    for (const verdict::Delivery& each : read->deliveries) lines.push_back(DescribeDelivery(each));
    error = read->error;
    if (lines.empty() && error.empty()) return {"no messages"};
  } else if (const auto* answered = std::get_if<verdict::Answered>(&outcome)) {
    error = answered->error;
  } else if (const auto* replicas = std::get_if<verdict::Replicas>(&outcome)) {
    for (size_t i = 0; i < replicas->starts.size(); ++i) {
      for (const verdict::ReplicaReading& each : replicas->starts[i])
        lines.push_back("start " + std::to_string(i + 1) + ": " + verdict::Describe(each));
    }
  } else if (const auto* overlapped = std::get_if<verdict::Overlapped>(&outcome)) {
    return {verdict::Describe(*overlapped)};
  } else if (const auto* reply = std::get_if<verdict::Reply>(&outcome)) {
    return {reply->answered ? "reply: " + reply->bytes : "no answer"};
  } else if (!std::holds_alternative<verdict::Done>(outcome) &&
             !std::holds_alternative<verdict::Disk>(outcome)) {
    return {"no answer"};
  }
  if (!error.empty()) lines.push_back("error: " + error);
  if (lines.empty()) lines.emplace_back("ok");
  return lines;
}

// This must agree with `fetch` and `get_directly` in shell/jetstream.sh.
std::vector<std::string> NumberLines(const verdict::Read& read, bool is_fetch) {
  using std::to_string;
  std::vector<std::string> lines;
  const auto add = [&](const std::optional<verdict::DeliveryNumbers>& numbers) {
    if (!numbers) return;
    lines.push_back(to_string(numbers->pending) + " pending, " +
                    (is_fetch ? "delivery " + to_string(numbers->count) + ", consumer sequence " +
                                    to_string(numbers->consumer_sequence)
                              : "after " + to_string(numbers->previous)));
  };
  for (const verdict::Delivery& each : read.deliveries) add(each.numbers);
  add(read.batch_end);
  return lines;
}

}  // namespace

std::string ShownHashOf(const std::string& payload) {
  constexpr size_t kTextMax = 60;
  constexpr size_t kHashDigits = 12;
  if (payload.size() <= kTextMax && IsPrintableAscii(payload)) return "";
  return ToHex(stores::Sha256({AsBytes(payload)})).substr(0, kHashDigits);
}

Exchange ExchangeOf(const scenario::Action& action, const std::vector<verdict::Observation>& seen) {
  Exchange exchange{action};
  for (const verdict::Observation& one : seen) {
    if (!one.node.empty()) exchange.nodes.push_back(one.node);
    for (const verdict::LogLine& line : one.log) {
      if (line.level == "WRN" || line.level == "ERR" || line.level == "FTL")
        exchange.has_warned = true;
    }
    if (exchange.has_ended) continue;
    const auto* started = std::get_if<verdict::Started>(&one.outcome);
    exchange.has_ended = std::holds_alternative<verdict::Crashed>(one.outcome) ||
                         (started != nullptr && !started->ok);
    exchange.answer = AnswerLines(one.outcome);
    exchange.state = one.state;
    if (const auto* published = std::get_if<verdict::Published>(&one.outcome))
      exchange.published = *published;
    if (const auto* read = std::get_if<verdict::Read>(&one.outcome))
      exchange.numbers = NumberLines(*read, scenario::Is<scenario::Fetch>(action));
  }
  return exchange;
}

bool IsStartInQuestion(const scenario::Scenario& scenario, const std::string& label) {
  const auto& expectations = scenario.expectations;
  const auto last = std::find_if(scenario.steps.rbegin(), scenario.steps.rend(), [&](auto& step) {
    return std::ranges::contains(expectations, step.label, &scenario::Expectation::step);
  });
  return last != scenario.steps.rend() && last->label == label &&
         std::ranges::any_of(expectations, [&](const scenario::Expectation& wanted) {
           return wanted.step == label && wanted.started == true;
         });
}

std::string DescribeStep(const Exchange& exchange) {
  const char* const on = exchange.nodes.size() == 1 ? ", on node " : ", on nodes ";
  return scenario::Describe(exchange.action) +
         (exchange.nodes.empty() ? "" : on + Join(exchange.nodes));
}

}  // namespace atrest::reproduction
