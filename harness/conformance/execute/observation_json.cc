#include "harness/conformance/execute/observation_json.h"

#include "harness/scenario/verdict/server_state.h"
#include "reference/base/bytes.h"
#include "reference/base/utf8.h"

namespace atrest::verdict {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DeliveryNumbers, pending, previous, count, consumer_sequence)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StreamCounters, messages, bytes, first, last, deleted, subjects,
                                   first_time, last_time)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ListedMessage, sequence, subject, bytes, time)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ConsumerReading, name, filters, start_sequence, may_skip,
                                   holds_back, delivered, ack_floor, consumer_sequence, pending,
                                   unacknowledged, redelivered)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PendingCount, filters, from, is_direct, count)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(WriteProbe, consumer, origin, error, sequence,
                                   has_arrived, is_behind_copy, subject)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReplicaNumber, consumer, bound, by_node)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StreamReading, stream, error, counters,
                                   consumer_count, consumers, has_deleted, deleted,
                                   is_whole, messages, subjects, has_all_subjects,
                                   counts, works_alone, probes, overdue, replicas,
                                   unchecked, settings, withheld)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ServerState, streams, outlines, confirmed)

}  // namespace atrest::verdict

namespace atrest::runner {
namespace {

using Json = nlohmann::json;

Json AcksToJson(const std::vector<verdict::Overlapped::Ack>& acks) {
  Json list = Json::array();
  for (const auto& ack : acks) list.push_back(Json::array({ack.sequence, BytesToJson(ack.error)}));
  return list;
}

struct Shower {
  Json operator()(const verdict::Done&) const { return {{"kind", "done"}}; }
  Json operator()(const verdict::Started& s) const {
    Json json = {{"kind", "started"}, {"ok", s.ok}, {"refusal", BytesToJson(s.refusal)}};
    if (s.exit_code) json["exit"] = *s.exit_code;
    if (s.refused_switch) json["refused_switch"] = BytesToJson(*s.refused_switch);
    return json;
  }
  Json operator()(const verdict::Published& p) const {
    Json json = {{"kind", "published"}, {"acked", p.acked}, {"error", BytesToJson(p.error)}};
    if (!p.sequences.empty()) json["sequences"] = p.sequences;
    if (p.duplicates != 0) json["duplicates"] = p.duplicates;
    return json;
  }
  Json operator()(const verdict::Read& r) const {
    Json deliveries = Json::array();
    for (const verdict::Delivery& delivery : r.deliveries) {
      deliveries.push_back({{"sequence", delivery.sequence},
                            {"payload", BytesToJson(delivery.payload)},
                            {"subject", BytesToJson(delivery.subject)},
                            {"redelivered", delivery.redelivered}});
      if (delivery.numbers) deliveries.back()["numbers"] = *delivery.numbers;
      for (const auto& [name, value] : delivery.headers)
        deliveries.back()["headers"].push_back(
            Json::array({BytesToJson(name), BytesToJson(value)}));
    }
    Json json = {{"kind", "read"}, {"deliveries", deliveries}, {"error", BytesToJson(r.error)}};
    if (r.batch_end) json["batch_end"] = *r.batch_end;
    return json;
  }
  Json operator()(const verdict::Replicas& replicas) const {
    Json starts = Json::array();
    for (const auto& readings : replicas.starts) {
      Json& start = starts.emplace_back(Json::array());
      for (const verdict::ReplicaReading& each : readings) {
        start.push_back({{"node", each.node},
                         {"channel", BytesToJson(each.channel)},
                         {"consumer", BytesToJson(each.consumer)},
                         {"read", (*this)(verdict::Read{each.messages, each.error})},
                         {"ack_floor", each.ack_floor}});
      }
    }
    return {{"kind", "replicas"}, {"starts", starts}};
  }
  Json operator()(const verdict::Overlapped& seen) const {
    Json json = {{"kind", "overlapped"}};
    for (const char* group : {"publishers", "removers", "readers"}) json[group] = Json::array();
    for (const auto& one : seen.publishers)
      json["publishers"].push_back({{"sent", one.sent}, {"acks", AcksToJson(one.acks)}});
    for (const auto& one : seen.removers)
      json["removers"].push_back({{"acks", AcksToJson(one.acks)}, {"unanswered", one.unanswered}});
    for (const verdict::Read& one : seen.readers) json["readers"].push_back((*this)(one));
    return json;
  }
  Json operator()(const verdict::Disk&) const { return {{"kind", "disk"}}; }
  Json operator()(const verdict::Crashed& c) const { return Because("crashed", c.how); }
  Json operator()(const verdict::Answered& a) const {
    return {{"kind", "answered"}, {"error", BytesToJson(a.error)}};
  }
  Json operator()(const verdict::Reply& r) const {
    return {{"kind", "reply"},
            {"bytes", BytesToJson(r.bytes)},
            {"answered", r.answered},
            {"closed", r.closed}};
  }
  Json operator()(const verdict::Undecided& u) const {
    Json json = Because("undecided", u.why);
    if (u.is_of_setup) json["is_of_setup"] = true;
    return json;
  }
  Json operator()(const verdict::TimedOut& t) const { return Because("timed-out", t.why); }
  Json operator()(const verdict::Violated& v) const { return Because("violated", v.why); }
  Json operator()(const verdict::Unimplemented& u) const { return Because("unimplemented", u.why); }

  static Json Because(const char* kind, const std::string& why) {
    return {{"kind", kind}, {"why", BytesToJson(why)}};
  }
};

}  // namespace

Json BytesToJson(const std::string& bytes) {
  if (ReplaceBadUtf8(bytes) == bytes) return bytes;
  return {{"hex", ToHex(AsBytes(bytes))}};
}

Json ToJson(const verdict::Observation& seen) {
  Json json = {{"outcome", std::visit(Shower{}, seen.outcome)}, {"log", Json::array()}};
  for (const verdict::LogLine& line : seen.log)
    json["log"].push_back({BytesToJson(line.level), BytesToJson(line.text)});
  for (const std::string& key : seen.derived_keys) json["derived_keys"].push_back(BytesToJson(key));
  if (!seen.cipher.empty()) json["cipher"] = BytesToJson(seen.cipher);
  if (seen.state) json["state"] = *seen.state;
  return json;
}

}  // namespace atrest::runner
