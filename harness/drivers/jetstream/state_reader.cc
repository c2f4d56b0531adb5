#include "harness/drivers/jetstream/state_reader.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string_view>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/subjects.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;
using client::NumberOf;
using client::PartOf;
using client::TextOf;

constexpr JetstreamFeature kDirectBatches{"direct batches", 11};

verdict::StreamCounters CountersIn(const Json& info) {
  const Json& state = PartOf(info, "state");
  return {NumberOf(state, "messages"),    NumberOf(state, "bytes"),
          NumberOf(state, "first_seq"),   NumberOf(state, "last_seq"),
          NumberOf(state, "num_deleted"), NumberOf(state, "num_subjects"),
          TextOf(state, "first_ts"),      TextOf(state, "last_ts")};
}

bool HasSettled(const verdict::ConsumerReading& consumer, const verdict::StreamReading& stream) {
  const auto is_pending = [&](const verdict::ListedMessage& message) {
    const auto covers = [&](const auto& it) { return nats::CoversSubject(it, message.subject); };
    return message.sequence > consumer.delivered &&
           (consumer.filters.empty() || std::ranges::any_of(consumer.filters, covers));
  };
  return consumer.may_skip ||
         std::cmp_equal(consumer.pending, std::ranges::count_if(stream.messages, is_pending));
}

// Whether a timer must remove the message, which was stored at `time`, within two seconds. The
// headers of a copy have no effect that can be told from its configuration.
bool IsDueSoon(const Json& config, verdict::Delivery& message, const std::string& time) {
  constexpr uint64_t kAgeMaxNs = 2'000'000'000;
  constexpr std::string_view kOnce = "@at ";
  constexpr size_t kYearDigits = 4;
  const bool is_own = !config.contains("mirror") && !message.headers.contains("Nats-Stream-Source");
  const std::string& schedule = message.headers["Nats-Schedule"];
  if (is_own && PartOf(config, "allow_msg_schedules") == true && schedule.starts_with(kOnce))
    return schedule.substr(kOnce.size(), kYearDigits) < time.substr(0, kYearDigits);
  if (const std::string& ttl = message.headers["Nats-TTL"]; !ttl.empty())
    return is_own && PartOf(config, "allow_msg_ttl") == true && (ttl == "1s" || ttl == "2s");
  return NumberOf(config, "max_age") != 0 && NumberOf(config, "max_age") <= kAgeMaxNs;
}

// A store counts in different ways for no filter, a subject, a wildcard and several filters.
std::vector<std::vector<std::string>> FiltersToCount(const verdict::StreamReading& reading) {
  std::vector<std::vector<std::string>> filters(1);
  if (reading.subjects.empty()) return filters;
  const std::string& one = reading.subjects.begin()->first;
  const std::string& other = reading.subjects.rbegin()->first;
  filters.push_back({one});
  if (one == other) return filters;
  filters.push_back({other.substr(0, other.rfind('.') + 1) + "*"});
  filters.push_back({one, other});
  return filters;
}

// Releases differ in how they say that a setting is unset, and keep their own notes in "metadata".
void AddSetting(const std::string& name, const Json& value, verdict::ReportedSettings& settings) {
  constexpr std::string_view kUnset[] = {
      "", "0", "-1", "false", "null", "none", "[]", "{}", "0001-01-01T00:00:00Z"};
  std::string text = value.is_string() ? value.get<std::string>() : JsonText(value);
  if (!std::ranges::contains(kUnset, text) && !name.starts_with("metadata._nats."))
    settings[name] = std::move(text);
}

}  // namespace

verdict::ReportedSettings SettingsIn(const Json& info) {
  verdict::ReportedSettings settings;
  for (const auto& [name, value] : PartOf(info, "config").items()) {
    if (value.is_object()) {
      for (const auto& [inner, part] : value.items())
        AddSetting(name + "." + inner, part, settings);
    } else {
      AddSetting(name, value, settings);
    }
  }
  return settings;
}

verdict::ConsumerReading ConsumerIn(const Json& info) {
  const Json& config = PartOf(info, "config");
  verdict::ConsumerReading consumer{
      .name = TextOf(info, "name"),
      .start_sequence = NumberOf(config, "opt_start_seq"),
      .may_skip = TextOf(config, "deliver_policy") == "last_per_subject",
      .delivered = NumberOf(PartOf(info, "delivered"), "stream_seq"),
      .ack_floor = NumberOf(PartOf(info, "ack_floor"), "stream_seq"),
      .consumer_sequence = NumberOf(PartOf(info, "delivered"), "consumer_seq"),
      .pending = NumberOf(info, "num_pending"),
      .unacknowledged = NumberOf(info, "num_ack_pending"),
      .redelivered = NumberOf(info, "num_redelivered")};
  if (std::string filter = TextOf(config, "filter_subject"); !filter.empty())
    consumer.filters.push_back(std::move(filter));
  for (const Json& filter : PartOf(config, "filter_subjects")) {
    if (filter.is_string()) consumer.filters.push_back(filter);
  }
  const uint64_t most = NumberOf(config, "max_ack_pending");
  consumer.holds_back =
      PartOf(info, "paused") == true || config.contains("priority_groups") ||
      (most != 0 && consumer.unacknowledged + std::max<uint64_t>(consumer.pending, 1) > most);
  return consumer;
}

Status StateReader::ReadStreamCounters() {
  constexpr uint64_t kListedSpanMax = 100'000;
  const std::string endpoint = "STREAM.INFO." + reading_.stream;
  ATREST_ASSIGN(const Json info, clients_.Query(endpoint, nullptr));
  config_ = PartOf(info, "config");
  reading_.settings.try_emplace("", SettingsIn(info));  // AllowDirect changes them afterwards.
  const verdict::StreamCounters& counters = reading_.counters = CountersIn(info);
  reading_.consumer_count = NumberOf(PartOf(info, "state"), "consumer_count");
  reading_.works_alone = config_.contains("mirror") || config_.contains("sources") ||
                         NumberOf(config_, "max_age") != 0 ||
                         PartOf(config_, "allow_msg_ttl") == true ||
                         PartOf(config_, "allow_msg_schedules") == true;
  if (counters.last + 1 - counters.first > kListedSpanMax) return {};
  reading_.has_deleted = true;
  if (counters.deleted == 0) return {};
  ATREST_ASSIGN(const Json details, clients_.Query(endpoint, {{"deleted_details", true}}));
  client::StreamState state = client::StateIn(details);
  reading_.has_deleted = state.messages == counters.messages && state.last == counters.last;
  reading_.deleted = std::move(state.deleted);
  return {};
}

// Push consumers are left out: they belong to mirrors and sources, and never rest.
Status StateReader::ReadConsumers() {
  reading_.consumers.clear();
  reading_.withheld.clear();
  // The leader of a stream may count only the consumers on its own node.
  if (reading_.consumer_count == 0 && !clients_.traits_.is_cluster) return {};
  ATREST_ASSIGN(client::Connection* const connection, clients_.Connection());
  ATREST_ASSIGN(const client::Answered names,
                client::ListAll(*connection, "CONSUMER.NAMES." + reading_.stream, "consumers"));
  ATREST_TRY(names.status());
  for (const Json& listed : PartOf(names.body, "consumers")) {
    if (!listed.is_string()) continue;
    const std::string name = listed;
    const auto info = clients_.Query("CONSUMER.INFO." + reading_.stream + "." + name, nullptr);
    if (JetstreamClients::IsAnswer(info.status())) {
      reading_.withheld[name] = info.status().message();
      continue;
    }
    ATREST_TRY(info.status());
    if (PartOf(info.value(), "config").contains("deliver_subject")) continue;
    reading_.consumers.push_back(ConsumerIn(info.value()));
    reading_.settings[name] = SettingsIn(info.value());
  }
  std::ranges::sort(reading_.consumers, {}, &verdict::ConsumerReading::name);
  return {};
}

Status StateReader::ReadCounters() {
  ATREST_TRY(ReadStreamCounters());
  return ReadConsumers();
}

// The wait also ends when the stream changes, because the messages then prove nothing.
Status StateReader::AwaitPendingCounts() {
  const auto is_settled = [&](const auto& consumer) { return HasSettled(consumer, reading_); };
  return clients_
      .Await(clients_.settling_max(),
             [&]() -> Result<bool> {
               ATREST_TRY(ReadConsumers());
               ATREST_ASSIGN(const Json info,
                             clients_.Query("STREAM.INFO." + reading_.stream, nullptr));
               reading_.is_whole = CountersIn(info) == reading_.counters;
               return !reading_.is_whole || std::ranges::all_of(reading_.consumers, is_settled);
             })
      .status();
}

Status StateReader::ReadSubjects() {
  ATREST_ASSIGN(const Json info,
                clients_.AskForSubjects(reading_.stream, {{"subjects_filter", ">"}}));
  const Json& subjects = PartOf(PartOf(info, "state"), "subjects");
  for (const auto& [subject, count] : subjects.items())
    reading_.subjects[subject] = NumberOf(subjects, subject.c_str());
  reading_.has_all_subjects = NumberOf(info, "total") <= subjects.size();
  return {};
}

Status StateReader::ReadAll(bool counts, std::vector<verdict::Delivery>& deliveries) {
  ATREST_TRY(ReadStreamCounters());
  if (counts) {
    ATREST_TRY(ReadSubjects());
    ATREST_TRY(CountMessages());
  }
  ATREST_TRY(clients_.ReadStream({reading_.stream}, deliveries, &reading_.messages));
  // The messages are the answer to a read step, which a later error must not change.
  Status status = counts ? Status() : ReadSubjects();
  if (status.ok()) status = AwaitPendingCounts();
  reading_.error = status.message();
  return counts ? status : Status();
}

// An update would restart a mirror or a source, and so hide that it had stopped.
Status StateReader::AllowDirect() {
  ATREST_TRY(ReadStreamCounters());
  if (clients_.traits_.is_cluster || config_.contains("mirror") || config_.contains("sources") ||
      PartOf(config_, "allow_direct") != false || !clients_.Require(kDirectBatches).ok())
    return {};
  config_["allow_direct"] = true;
  const Status status = clients_.Ask("STREAM.UPDATE." + reading_.stream, config_).status();
  return JetstreamClients::IsAnswer(status) ? Status() : status;
}

Status StateReader::AwaitTimers() {
  if (!reading_.works_alone) return {};
  ATREST_ASSIGN(const Json info, clients_.Query("STREAM.INFO." + reading_.stream, nullptr));
  config_ = PartOf(info, "config");
  if (PartOf(config_, "sealed") == true) return {};
  const auto have_fired = [&]() -> Result<bool> {
    std::vector<verdict::Delivery> messages;
    std::vector<verdict::ListedMessage> listing;
    ATREST_TRY(clients_.ReadStream({reading_.stream}, messages, &listing));
    reading_.overdue.clear();
    for (size_t i = 0; i < std::min(messages.size(), listing.size()); ++i) {
      if (messages[i].sequence <= reading_.counters.last &&
          IsDueSoon(config_, messages[i], listing[i].time))
        reading_.overdue.push_back(messages[i].sequence);
    }
    return reading_.overdue.empty();
  };
  return clients_.Await(clients_.answer_max_ + std::chrono::seconds(2), have_fired).status();
}

Status StateReader::CountMessages() {
  const verdict::StreamCounters& counters = reading_.counters;
  if (counters.messages == 0 || clients_.traits_.is_cluster) return {};
  const bool has_batches =
      PartOf(config_, "allow_direct") == true && clients_.Require(kDirectBatches).ok();
  // Under another policy, a consumer would keep or remove messages.
  const bool takes_consumers = TextOf(config_, "retention") == "limits";
  // A store counts forwards or backwards, depending on the half in which it begins. The first
  // position may lie before the first message.
  const uint64_t quarter = (counters.last + 2 - counters.first) / 4;
  for (const uint64_t from :
       std::set{uint64_t{1}, counters.first + quarter, counters.last - quarter}) {
    for (const std::vector<std::string>& filters : FiltersToCount(reading_)) {
      if (has_batches && filters.size() <= 1) ATREST_TRY(CountDirectly({filters, from, true}));
      if (takes_consumers) ATREST_TRY(CountWithConsumer({filters, from}));
    }
  }
  return {};
}

Status StateReader::CountDirectly(verdict::PendingCount count) {
  Json request = {{"seq", count.from}, {"batch", 1}};
  if (!count.filters.empty()) request["next_by_subj"] = count.filters.front();
  verdict::Read read;
  const Status status = clients_.GetDirectly(reading_.stream, request, read);
  if (JetstreamClients::IsAnswer(status) || status.code() == Code::kUnsupported) return {};
  count.count = read.deliveries.size() + (read.batch_end ? read.batch_end->pending : 0);
  reading_.counts.push_back(std::move(count));
  return status;
}

// A stream may refuse the consumer, and a release before 2.10 ignores several filters.
Status StateReader::CountWithConsumer(verdict::PendingCount count) {
  const scenario::MakeConsumer counter{.stream = reading_.stream,
                                       .consumer = "atrest-counter",
                                       .filters = count.filters,
                                       .start_sequence = count.from,
                                       .memory = true,
                                       .ephemeral = true};
  const auto made =
      clients_.Ask("CONSUMER.CREATE." + counter.stream + "." + counter.consumer,
                   {{"stream_name", counter.stream}, {"config", ConsumerConfig(counter)}});
  if (JetstreamClients::IsAnswer(made.status())) return {};
  ATREST_TRY(made.status());
  const verdict::ConsumerReading consumer = ConsumerIn(made.value());
  count.count = consumer.pending;
  if (consumer.filters == count.filters) reading_.counts.push_back(std::move(count));
  return clients_.Perform(scenario::RemoveConsumer{counter.stream, counter.consumer});
}

}  // namespace atrest::driver
