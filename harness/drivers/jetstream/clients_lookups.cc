// The steps that let the server search a stream or list its state.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/requests.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;

constexpr char kAfterEveryMessage[] = "2200-01-01T00:00:00Z";

// Removes the value that the server has added to a header, and returns it. The message may have a
// header of the same name, whose value comes first.
std::string TakeAddedHeader(std::map<std::string, std::string>& headers, const char* name) {
  const auto found = headers.find(name);
  if (found == headers.end()) return "";
  const size_t comma = found->second.rfind(", ");
  if (comma == std::string::npos) return headers.extract(found).mapped();
  std::string added = found->second.substr(comma + 2);
  found->second.resize(comma);
  return added;
}

verdict::DeliveryNumbers TakeBatchNumbers(std::map<std::string, std::string>& headers) {
  const auto take = [&](const char* name) -> uint64_t {
    return std::strtoull(TakeAddedHeader(headers, name).c_str(), nullptr, 10);
  };
  return {take("Nats-Num-Pending"), take("Nats-Last-Sequence")};
}

verdict::Delivery DirectDelivery(client::Received answer, bool is_of_batch) {
  verdict::Delivery delivery{0, std::move(answer.payload), "", false, std::move(answer.headers)};
  const auto take = [&](const char* name) { return TakeAddedHeader(delivery.headers, name); };
  delivery.sequence = std::strtoull(take("Nats-Sequence").c_str(), nullptr, 10);
  delivery.subject = take("Nats-Subject");
  for (const char* name : {"Nats-Stream", "Nats-Time-Stamp"}) take(name);
  if (is_of_batch) delivery.numbers = TakeBatchNumbers(delivery.headers);
  return delivery;
}

Status TooManyResults() {
  return Status(Code::kUnsupported, "the result is larger than one answer of the server can be");
}

}  // namespace

Status JetstreamClients::Perform(const scenario::LookUp& step, verdict::Read& read) {
  // A server ignores the members that it does not know, so it cannot be asked about these.
  if (step.by_time) ATREST_TRY(Require({"lookups by time", 11}, /*is_in_doubt=*/true));
  if (step.max > 1 || step.find == scenario::LookUp::Find::kLastPerSubject)
    ATREST_TRY(Require({"lookups of several messages", 11}, /*is_in_doubt=*/true));
  std::string time;
  if (step.by_time) {
    ATREST_ASSIGN(time, TimeFrom(step.stream, std::max(step.start_sequence, step.before)));
  }
  const Json request = LookUpRequest(step, time);
  if (step.direct) return GetDirectly(step.stream, request, read);
  const auto answer = Query("STREAM.MSG.GET." + step.stream, request);
  if (answer.status().peer_code() == client::kMessageNotFound) return Status();
  ATREST_TRY(answer.status());
  ATREST_ASSIGN(verdict::Delivery delivery, DeliveryIn(answer.value()));
  read.deliveries.push_back(std::move(delivery));
  return Status();
}

// Returns the time of the first message from `sequence` on.
Result<std::string> JetstreamClients::TimeFrom(const std::string& stream, uint64_t sequence) {
  const auto next = Query("STREAM.MSG.GET." + stream, {{"seq", sequence}, {"next_by_subj", ">"}});
  if (next.status().peer_code() == client::kMessageNotFound) return std::string(kAfterEveryMessage);
  ATREST_TRY(next.status());
  return client::TextOf(client::PartOf(next.value(), "message"), "time");
}

// A batch ends with the status 204, and 404 means that nothing matches.
Status JetstreamClients::GetDirectly(const std::string& stream, const Json& request,
                                     verdict::Read& read) {
  Deliveries& deliveries = read.deliveries;
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  ATREST_ASSIGN(const auto inbox, connection->Listen());
  // Clients of buckets name the key in the subject of the request.
  const std::string key = client::TextOf(request, "last_by_subj");
  const bool names_key = !key.empty() && key.find_first_of("*>") == std::string::npos;
  const std::string payload = names_key ? "" : JsonText(request);
  ATREST_TRY(
      connection->Send(client::ApiSubject("DIRECT.GET." + stream + (names_key ? "." + key : "")),
                       inbox->subject(), {}, AsBytes(payload)));
  const bool is_batch = request.contains("batch") || request.contains("multi_last");
  for (uint64_t bytes = 0; bytes < kLookUpBytesMax && deliveries.size() < kLookUpMessagesMax;) {
    ATREST_ASSIGN(client::Received answer, inbox->Require(answer_max_));
    if (!answer.headers.contains("Nats-Sequence")) {
      if (answer.status == "204") read.batch_end = TakeBatchNumbers(answer.headers);
      if (answer.status == "204" || answer.status == "404") return Status();
      if (answer.status == "413") break;
      return Status(Code::kInvalid, "the lookup ended with the status " + answer.status);
    }
    bytes += answer.payload.size();
    deliveries.push_back(DirectDelivery(std::move(answer), is_batch));
    if (!is_batch) return Status();
  }
  return TooManyResults();
}

Result<Json> JetstreamClients::AskForSubjects(const std::string& stream, Json request) {
  constexpr int kPagesMax = 100;
  const auto subjects_of = [](const Json& answer) -> const Json& {
    return client::PartOf(client::PartOf(answer, "state"), "subjects");
  };
  ATREST_ASSIGN(Json info, Query("STREAM.INFO." + stream, request));
  for (int pages = 1; pages < kPagesMax && subjects_of(info).is_object() &&
                      subjects_of(info).size() < client::NumberOf(info, "total");
       ++pages) {
    request["offset"] = subjects_of(info).size();
    ATREST_ASSIGN(const Json page, Query("STREAM.INFO." + stream, request));
    if (!subjects_of(page).is_object()) break;
    info["state"]["subjects"].update(subjects_of(page));
  }
  return info;
}

Status JetstreamClients::Perform(const scenario::ListStream& step, verdict::Read& read) {
  const Json request = {{"subjects_filter", step.subject.empty() ? ">" : step.subject},
                        {"deleted_details", true}};
  ATREST_ASSIGN(const Json info, AskForSubjects(step.stream, request));
  const Json& subjects = client::PartOf(client::PartOf(info, "state"), "subjects");
  if (client::NumberOf(info, "total") > subjects.size()) return TooManyResults();
  if (subjects.is_object()) {
    for (const auto& [subject, count] : subjects.items())
      read.deliveries.push_back({0, JsonText(count), subject});
  }
  for (const uint64_t sequence : client::StateIn(info).deleted)
    read.deliveries.push_back({sequence, "", ""});
  return Status();
}

}  // namespace atrest::driver
