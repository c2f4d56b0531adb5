#include "harness/conformance/testing/crosscheck/jetstream/stream_use.h"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/conformance/testing/crosscheck/deployment.h"
#include "harness/drivers/client/jetstream/api.h"
#include "reference/base/assign.h"

namespace atrest::crosscheck {
namespace {

constexpr client::Duration kDeliveryWaitMax(10'000 * kTimeoutFactor);
constexpr int kDeliveriesMax = 2'000;

// `reply` is "$JS.ACK.stream.consumer.deliveries.sequence" and further tokens. Returns the
// sequence, or 0 for a redelivery, whose time depends on the clock.
uint64_t FirstDeliveryIn(std::string reply) {
  std::ranges::replace(reply, '.', ' ');
  std::istringstream tokens(reply);
  std::string name;
  uint64_t deliveries = 0;
  uint64_t sequence = 0;
  tokens >> name >> name >> name >> name >> deliveries >> sequence;
  return deliveries == 1 ? sequence : 0;
}

// Returns the reply subject of the next delivery, or "" if there is none within `wait_ms`.
Result<std::string> PullOne(client::Connection& connection, client::Answers& inbox,
                            const std::string& consumer, int64_t wait_ms) {
  const std::string request =
      R"({"batch":1,"expires":)" + std::to_string(wait_ms * 1'000'000) + "}";
  ATREST_TRY(connection.Send(client::ApiSubject("CONSUMER.MSG.NEXT." + consumer), inbox.subject(),
                             {}, AsBytes(request)));
  ATREST_TRY(connection.Flush());
  ATREST_ASSIGN(const client::Received received, inbox.Require(kDeliveryWaitMax));
  return received.reply;
}

// `consumer` is "stream.consumer". A short wait is trusted only if the server has nothing to send.
Result<std::vector<uint64_t>> FetchEverything(client::Connection& connection,
                                              const std::string& consumer) {
  constexpr int64_t kShortWaitMs = 100;
  constexpr int64_t kLongWaitMs = 2'000;
  ATREST_ASSIGN(const auto inbox, connection.Listen());
  std::vector<uint64_t> sequences;
  for (int deliveries = 0; deliveries < kDeliveriesMax; ++deliveries) {
    ATREST_ASSIGN(std::string reply, PullOne(connection, *inbox, consumer, kShortWaitMs));
    if (reply.empty()) {
      ATREST_ASSIGN(const auto info, client::AskApi(connection, "CONSUMER.INFO." + consumer));
      const uint64_t limit =
          client::NumberOf(client::PartOf(info.body, "config"), "max_ack_pending");
      const bool is_blocked =
          client::PartOf(info.body, "paused") == true ||
          (limit > 0 && client::NumberOf(info.body, "num_ack_pending") >= limit);
      if (is_blocked || client::NumberOf(info.body, "num_pending") == 0) break;
      ATREST_ASSIGN(reply, PullOne(connection, *inbox, consumer, kLongWaitMs));
      if (reply.empty()) break;
    }
    if (const uint64_t sequence = FirstDeliveryIn(reply); sequence != 0)
      sequences.push_back(sequence);
  }
  return sequences;
}

}  // namespace

Result<uint64_t> PublishMatching(client::Connection& connection, std::string filter) {
  std::ranges::replace(filter, '*', 'x');
  std::ranges::replace(filter, '>', 'x');
  const auto answer = connection.Ask(filter, kPayloadBetweenStarts);
  if (answer.status().is_io_error()) return answer.status();
  return answer.ok() ? client::NumberOf(client::ReadAnswer(answer.value()).body, "seq") : 0;
}

Result<Use> UseStream(client::Connection& connection, const std::string& name, const Stream& stream,
                      const nlohmann::json& consumers) {
  Use use;
  std::set<std::string> subjects = {stream.subject};
  for (const nlohmann::json& info : consumers) {
    const nlohmann::json& config = client::PartOf(info, "config");
    const std::string consumer = client::TextOf(info, "name");
    if (!stream.consumers.contains(consumer) || config.contains("deliver_subject")) continue;
    use.delivered.try_emplace(consumer);
    subjects.insert(client::TextOf(config, "filter_subject"));
    for (const nlohmann::json& filter : client::PartOf(config, "filter_subjects"))
      subjects.insert(filter.get<std::string>());
  }
  subjects.erase("");
  for (const std::string& subject : subjects) {
    ATREST_ASSIGN(use.published.emplace_back(), PublishMatching(connection, subject));
  }
  for (auto& [consumer, sequences] : use.delivered) {
    ATREST_ASSIGN(sequences, FetchEverything(connection, name + "." + consumer));
  }
  return use;
}

Result<bool> HidesSubject(client::Connection& connection, const std::string& name,
                          const Stream& stream) {
  std::map<std::string, std::pair<uint64_t, uint64_t>> ends;
  for (const auto& [sequence, message] : stream.messages) {
    const std::string subject = message.envelope.substr(0, message.envelope.rfind(' '));
    ends.try_emplace(subject, sequence, sequence).first->second.second = sequence;
  }
  for (const auto& [subject, sequences] : ends) {
    const auto first = client::MessageOf(connection, name, {{"seq", 1}, {"next_by_subj", subject}});
    const auto last = client::MessageOf(connection, name, {{"last_by_subj", subject}});
    if (last.status().is_io_error()) return last.status();
    if (first.ok() && first.value().sequence != sequences.first) return true;
    if (last.ok() && last.value().sequence < sequences.second) return true;
  }
  return false;
}

}  // namespace atrest::crosscheck
