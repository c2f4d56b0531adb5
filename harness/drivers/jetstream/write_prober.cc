#include "harness/drivers/jetstream/write_prober.h"

#include <algorithm>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/origin_retry.h"
#include "harness/drivers/jetstream/state_reader.h"
#include "harness/nats/subjects.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;
using client::NumberOf;
using client::PartOf;
using client::TextOf;

constexpr char kProbePayload[] = "published by the state check";

// Whether a stream must store a small message as it is, and keep it until it has been looked for.
bool KeepsProbe(const Json& config) {
  constexpr uint64_t kProbeBytesMax = 1024;
  constexpr uint64_t kProbeLifetimeNs = 300'000'000'000;
  const auto is_below = [&](const char* limit, uint64_t least) {
    return NumberOf(config, limit) != 0 && NumberOf(config, limit) < least;
  };
  const bool may_be_full = TextOf(config, "discard") == "new" &&
                           (NumberOf(config, "max_msgs") + NumberOf(config, "max_bytes") != 0 ||
                            PartOf(config, "discard_new_per_subject") == true);
  return !may_be_full && PartOf(config, "sealed") != true && PartOf(config, "no_ack") != true &&
         PartOf(config, "allow_msg_counter") != true && !config.contains("subject_transform") &&
         !is_below("max_bytes", kProbeBytesMax) && !is_below("max_msg_size", kProbeBytesMax) &&
         !is_below("max_age", kProbeLifetimeNs);
}

// REQUIRES: the patterns overlap.
std::string SubjectInBoth(const std::string& one, const std::string& other) {
  std::istringstream patterns[] = {std::istringstream(one), std::istringstream(other)};
  std::string subject;
  while (patterns[0].good() || patterns[1].good()) {
    std::string chosen = "state-check";
    for (std::istringstream& pattern : patterns) {
      std::string token;
      if (std::getline(pattern, token, '.') && token != "*" && token != ">") chosen = token;
    }
    subject += (subject.empty() ? "" : ".") + chosen;
  }
  return subject;
}

// A subject of the stream that matches the filter; empty if there is none.
std::string ProbeSubjectOf(const Json& config, const std::string& filter) {
  for (const Json& own : PartOf(config, "subjects")) {
    if (own.is_string() && nats::SubjectsOverlap(own.get<std::string>(), filter))
      return SubjectInBoth(own, filter);
  }
  return "";
}

}  // namespace

Status WriteProber::Run() {
  ATREST_ASSIGN(const Json info, clients_.Query("STREAM.INFO." + reading_.stream, nullptr));
  config_ = PartOf(info, "config");
  if (!KeepsProbe(config_)) return LeaveOut();
  // The consumer that is furthest ahead gets the first new sequence, which it might pass over.
  std::vector<verdict::ConsumerReading> consumers = reading_.consumers;
  std::ranges::stable_sort(consumers, std::greater(), &verdict::ConsumerReading::delivered);
  for (const verdict::ConsumerReading& consumer : consumers) {
    if (consumer.filters.empty()) ATREST_TRY(ProbeConsumer(consumer, ">"));
    for (const std::string& filter : consumer.filters) ATREST_TRY(ProbeConsumer(consumer, filter));
  }
  if (TextOf(config_, "retention") != "interest") ATREST_TRY(ProbeStream());
  if (config_.contains("mirror")) ATREST_TRY(ProbeOrigin(config_.at("mirror")));
  for (const Json& source : PartOf(config_, "sources")) ATREST_TRY(ProbeOrigin(source));
  return {};
}

Status WriteProber::LeaveOut() {
  reading_.unchecked = {
      "No new message was checked where the settings of a stream or a consumer let the server "
      "refuse, drop or withhold it."};
  return {};
}

Result<verdict::WriteProbe> WriteProber::Publish(const std::string& subject) {
  verdict::Published published;
  const Status status = clients_.PublishEach({subject, {kProbePayload}}, published);
  if (JetstreamClients::IsAnswer(status))
    return verdict::WriteProbe{.error = status.message(), .subject = subject};
  ATREST_TRY(status);
  return verdict::WriteProbe{.sequence = published.sequences.front(), .subject = subject};
}

Status WriteProber::ProbeStream() {
  const std::string subject = ProbeSubjectOf(config_, ">");
  if (subject.empty()) return {};
  ATREST_ASSIGN(verdict::WriteProbe probe, Publish(subject));
  const auto stored =
      clients_.Query("STREAM.MSG.GET." + reading_.stream, {{"seq", probe.sequence}});
  if (!clients_.IsFinalAnswer(stored.status())) ATREST_TRY(stored.status());
  const auto message = stored.ok() ? client::MessageIn(stored.value()) : std::nullopt;
  probe.has_arrived = message && message->payload == kProbePayload;
  reading_.probes.push_back(std::move(probe));
  return {};
}

Status WriteProber::ProbeConsumer(const verdict::ConsumerReading& consumer,
                                  const std::string& filter) {
  constexpr int kPullsMax = 1000;
  const std::string subject = ProbeSubjectOf(config_, filter);
  if (subject.empty() || consumer.holds_back) return LeaveOut();
  ATREST_ASSIGN(verdict::WriteProbe probe, Publish(subject));
  probe.consumer = consumer.name;
  bool is_owed = !probe.error.empty() || probe.sequence >= consumer.start_sequence;
  const scenario::Fetch fetch{reading_.stream, consumer.name};
  const auto pull = [&]() -> Result<bool> {
    for (int i = 0; i < kPullsMax; ++i) {
      verdict::Read read;
      ATREST_TRY(clients_.Perform(fetch, read));
      probe.has_arrived =
          std::ranges::contains(read.deliveries, probe.sequence, &verdict::Delivery::sequence);
      if (probe.has_arrived) return true;
      if (read.deliveries.size() < fetch.max) break;
    }
    ATREST_ASSIGN(const Json info,
                  clients_.Query("CONSUMER.INFO." + fetch.stream + "." + fetch.consumer, nullptr));
    is_owed = !ConsumerIn(info).holds_back;
    return !is_owed;
  };
  if (is_owed && probe.error.empty())
    ATREST_TRY(clients_.Await(clients_.settling_max(), pull).status());
  if (!is_owed) return LeaveOut();
  reading_.probes.push_back(std::move(probe));
  return {};
}

Status WriteProber::ProbeOrigin(const Json& origin) {
  const auto info = clients_.Query("STREAM.INFO." + TextOf(origin, "name"), nullptr);
  if (JetstreamClients::IsAnswer(info.status())) return LeaveOut();
  ATREST_TRY(info.status());
  const Json& config = PartOf(info.value(), "config");
  const std::string subject = ProbeSubjectOf(config, FilterOfOrigin(origin));
  if (subject.empty() || !KeepsProbe(config) || TextOf(config, "retention") == "interest" ||
      TextOf(config_, "retention") == "interest" ||
      TextOf(origin, "opt_start_time") > TextOf(info.value(), "created"))
    return LeaveOut();
  const std::string endpoint = "STREAM.INFO." + reading_.stream;
  ATREST_ASSIGN(const Json before, clients_.Query(endpoint, nullptr));
  uint64_t copied = client::StateIn(before).last;
  if (!config_.contains("mirror")) {
    ATREST_ASSIGN(copied, clients_.LastSourced(reading_.stream, TextOf(origin, "name")));
  }
  ATREST_ASSIGN(verdict::WriteProbe probe, Publish(subject));
  if (!probe.error.empty() || probe.sequence < NumberOf(origin, "opt_start_seq")) return LeaveOut();
  probe.is_behind_copy = probe.sequence <= copied;
  probe.origin = TextOf(origin, "name");
  scenario::Read read{reading_.stream, scenario::From::kSequence};
  read.sequence = client::StateIn(before).last + 1;
  const std::string source = probe.origin + " " + std::to_string(probe.sequence) + " ";
  const auto is_copied = [&]() -> Result<bool> {
    std::vector<verdict::Delivery> copies;
    ATREST_TRY(clients_.ReadStream(read, copies));
    return std::ranges::any_of(copies, [&](verdict::Delivery& copy) {
      return config_.contains("mirror")
                 ? copy.sequence == probe.sequence
                 : (copy.headers["Nats-Stream-Source"] + " ").starts_with(source);
    });
  };
  client::Duration limit = clients_.answer_max_;
  if (clients_.traits_.is_cluster) limit += kOriginRetry;
  // A mirror cannot store a sequence twice, so waiting would change nothing.
  if (probe.is_behind_copy && config_.contains("mirror")) limit = {};
  ATREST_ASSIGN(probe.has_arrived, clients_.Await(limit, is_copied));
  reading_.probes.push_back(std::move(probe));
  return {};
}

}  // namespace atrest::driver
