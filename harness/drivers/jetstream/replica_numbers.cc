#include "harness/drivers/jetstream/replica_numbers.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;
using client::NumberOf;
using client::PartOf;
using client::TextOf;
using NumbersByBound = std::map<std::string, uint64_t>;

Json DetailNamed(const Json& owner, const char* list, const std::string& name) {
  for (const Json& detail : PartOf(owner, list)) {
    if (TextOf(detail, "name") == name) return detail;
  }
  return nullptr;
}

NumbersByBound NumbersOfStream(const Json& state) {
  NumbersByBound numbers = {{"message_count", NumberOf(state, "messages")},
                            {"byte_count", NumberOf(state, "bytes")},
                            {"last_sequence", NumberOf(state, "last_seq")},
                            {"subject_counts", NumberOf(state, "num_subjects")}};
  if (NumberOf(state, "messages") != 0) numbers["first_sequence"] = NumberOf(state, "first_seq");
  return numbers;
}

// Only a leader moves a consumer over messages that are removed, filtered out or exhausted. Its
// followers do so when they take over.
NumbersByBound NumbersOfConsumer(const Json& info, const Json& stream_state) {
  const Json& config = PartOf(info, "config");
  const uint64_t deliveries = NumberOf(PartOf(info, "delivered"), "consumer_seq");
  NumbersByBound numbers = {{"consumer_sequence", deliveries}};
  if (NumberOf(stream_state, "messages") != NumberOf(stream_state, "last_seq") ||
      NumberOf(config, "max_deliver") != 0)
    return numbers;
  numbers["unacknowledged_count"] = NumberOf(info, "num_ack_pending");
  if (config.contains("filter_subject") || config.contains("filter_subjects") ||
      TextOf(config, "deliver_policy") != "all" || deliveries == 0)
    return numbers;
  numbers["consumer_position"] = NumberOf(PartOf(info, "delivered"), "stream_seq");
  numbers["ack_floor"] = NumberOf(PartOf(info, "ack_floor"), "stream_seq");
  return numbers;
}

}  // namespace

Result<std::vector<verdict::ReplicaNumber>> ReplicaNumbersOf(
    const ReplicaGroup& group, const std::map<std::string, std::string>& pages) {
  std::map<std::string, std::map<std::string, uint64_t>> by_bound;
  for (const auto& [node, text] : pages) {
    if (node != group.leader && !group.HasFollower(node)) continue;
    const Json account =
        DetailNamed(client::ReadAnswer(text).body, "account_details", group.account);
    const Json stream = DetailNamed(account, "stream_detail", group.stream);
    const Json consumer = DetailNamed(stream, "consumer_detail", group.consumer);
    const bool is_stream = group.consumer.empty();
    // Before 2.10, which added "ts", a follower shows a consumer as it was when the node last led.
    if (is_stream ? stream.is_null() : !consumer.contains("ts"))
      return Status(Code::kNotFound, "node " + node + " does not report " + group.Name());
    const Json& state = PartOf(stream, "state");
    for (const auto& [bound, value] :
         is_stream ? NumbersOfStream(state) : NumbersOfConsumer(consumer, state))
      by_bound[bound][node] = value;
  }
  std::vector<verdict::ReplicaNumber> numbers;
  numbers.reserve(by_bound.size());
  for (auto& [bound, by_node] : by_bound)
    numbers.push_back({group.consumer, bound, std::move(by_node)});
  return numbers;
}

}  // namespace atrest::driver
