#include "harness/conformance/oracles/peer/result_facts.h"

#include <algorithm>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/random/jetstream/shared_history.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/execute/workspace.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

// Returns the part of a payload to search for, or "" if any file could hold it by chance.
std::string SearchedPartOf(const std::string& payload) {
  constexpr size_t kSearchedMax = 48;
  constexpr size_t kDistinctBytesMin = 10;
  const std::string part = payload.substr(0, kSearchedMax);
  return std::set<char>(part.begin(), part.end()).size() >= kDistinctBytesMin ? part : "";
}

bool IsPartOfAny(const std::string& bytes, const std::set<std::string>& payloads) {
  return payloads.contains(bytes) || std::ranges::any_of(payloads, [&](const std::string& payload) {
           return payload.contains(bytes);
         });
}

}  // namespace

void ResultFacts::NoteSent(const std::string& payload) {
  if (is_dense_) {
    if (is_encrypting_ && payload.starts_with(kSecretText)) secrets_.insert(kSecretText);
    return;
  }
  const std::string part = SearchedPartOf(payload);
  if (is_encrypting_ && !part.empty() && !IsPartOfAny(part, sent_)) secrets_.insert(part);
  sent_.insert(payload);
}

void ResultFacts::Follow(const scenario::Action& action) {
  has_sequences_ = !is_dense_ || !StreamOfStep(action).ends_with(generate::kUnnumberedSuffix);
  if (const auto* start = scenario::As<scenario::Start>(action)) {
    const scenario::Settings& settings = start->settings;
    is_encrypting_ = (settings.key_option || settings.key_variable) &&
                     (is_jetstream_ || settings.encrypt.value_or(false));
    if (!is_encrypting_) secrets_.clear();
  } else if (const auto* publish = scenario::As<scenario::Publish>(action)) {
    for (const std::string& payload : publish->payloads) NoteSent(payload);
  } else if (const auto* mqtt = scenario::As<scenario::MqttPublish>(action)) {
    for (const std::string& payload : mqtt->payloads) NoteSent(payload);
  } else if (const auto* put = scenario::As<scenario::PutObject>(action)) {
    NoteSent(put->data);
  }
}

// The errors of the JetStream API end with a number, which is stable across releases.
Fact ResultFacts::ErrorFact(const char* field, const std::string& error) const {
  const size_t open = error.rfind(" (");
  const bool has_code = is_jetstream_ && open != std::string::npos && error.ends_with(')') &&
                        error.find_first_not_of("0123456789", open + 2) == error.size() - 1;
  return {field, "refused" + (has_code ? error.substr(open) : ""), error};
}

// Bytes that nobody sent may be ciphertext. JetStream itself writes JSON, for example for counters.
std::string ResultFacts::PayloadText(const std::string& payload) const {
  const bool is_json = is_jetstream_ && payload.starts_with("{\"") && payload.ends_with('}');
  if (is_json || is_dense_ || IsPartOfAny(payload, sent_)) return Show(AsBytes(payload));
  return "bytes that were never published";
}

Facts ResultFacts::OfRead(const verdict::Read& read) const {
  Facts facts;
  if (!read.error.empty()) facts.push_back(ErrorFact("error", read.error));
  size_t number = 0;
  for (const verdict::Delivery& delivery : read.deliveries) {
    std::string text = "sequence " + (has_sequences_ ? std::to_string(delivery.sequence) : "?") +
                       ", subject " + delivery.subject +
                       (delivery.redelivered ? ", redelivered" : "") + ", " +
                       PayloadText(delivery.payload);
    if (delivery.numbers && delivery.numbers->count != 0) {
      text += ", delivery count " + std::to_string(delivery.numbers->count) +
              ", consumer sequence " + std::to_string(delivery.numbers->consumer_sequence);
    }
    // The server's own headers hold times and random names.
    for (const auto& [name, value] : delivery.headers) {
      if (!name.starts_with("Nats-")) text += ", " + name + ": " + Show(AsBytes(value));
    }
    facts.push_back({"delivery " + std::to_string(++number), std::move(text)});
  }
  if (read.batch_end) facts.push_back({"pending", std::to_string(read.batch_end->pending)});
  facts.push_back({"outcome", std::to_string(number) + " delivered"});
  return facts;
}

Facts ResultFacts::Of(const verdict::Observation& seen) const {
  const verdict::Outcome& outcome = seen.outcome;
  if (const auto* read = std::get_if<verdict::Read>(&outcome)) return OfRead(*read);
  if (const auto* started = std::get_if<verdict::Started>(&outcome))
    return {{"outcome", started->ok ? "started" : "refused", started->refusal}};
  if (const auto* published = std::get_if<verdict::Published>(&outcome)) {
    Facts facts = {{"outcome", std::to_string(published->acked) + " acked"}};
    if (!published->error.empty()) facts.push_back(ErrorFact("error", published->error));
    std::vector<std::string> sequences;
    sequences.reserve(published->sequences.size());
    for (const uint64_t each : published->sequences) sequences.push_back(std::to_string(each));
    if (!sequences.empty() && has_sequences_) facts.push_back({"sequences", Join(sequences)});
    if (published->duplicates > 0)
      facts.push_back({"duplicates", std::to_string(published->duplicates)});
    return facts;
  }
  if (const auto* answered = std::get_if<verdict::Answered>(&outcome))
    return {answered->error.empty() ? Fact{"outcome", "accepted"}
                                    : ErrorFact("outcome", answered->error)};
  if (const auto* reply = std::get_if<verdict::Reply>(&outcome))
    return {{"outcome", reply->answered ? "a reply" : "no reply"},
            {"connection", reply->closed ? "closed" : "open"}};
  if (const auto* replicas = std::get_if<verdict::Replicas>(&outcome)) {
    Facts facts;
    for (const auto& readings : replicas->starts) {
      for (const verdict::ReplicaReading& each : readings)
        facts.push_back({"reading " + std::to_string(facts.size() + 1), verdict::Describe(each)});
    }
    return facts;
  }
  if (const auto* crashed = std::get_if<verdict::Crashed>(&outcome))
    return {{"outcome", "crashed", crashed->how}};
  if (const auto* inconclusive = std::get_if<verdict::Undecided>(&outcome))
    return {{"outcome", "undecided", inconclusive->why}};
  if (const auto* late = std::get_if<verdict::TimedOut>(&outcome))
    return {{"outcome", "timed out", late->why}};
  if (const auto* violated = std::get_if<verdict::Violated>(&outcome))
    return {{"outcome", "violated", violated->why}};
  if (const auto* lacking = std::get_if<verdict::Unimplemented>(&outcome))
    return {{"outcome", "unimplemented", lacking->why}};
  return {{"outcome", "done"}};
}

Result<Facts> ResultFacts::OnDisk(env::FileSystem& files, const std::string& directory) const {
  verdict::Disk disk;
  if (!secrets_.empty() && files.Exists(directory))
    ATREST_TRY(runner::Scan(files, directory, {secrets_.begin(), secrets_.end()}, disk));
  if (is_dense_) {
    std::set<std::string> streams;
    for (const verdict::ScanHit& hit : disk.hits) {
      for (const auto& place : hit.contents) streams.insert(scenario::OwnerOfFile(place).stream);
    }
    Facts facts;
    for (const std::string& stream : streams) facts.push_back({stream + "/plaintext", "on disk"});
    return facts;
  }
  for (const verdict::ScanHit& hit : disk.hits) {
    if (hit.contents.empty()) continue;
    return Facts{{"plaintext on disk", "a payload that was stored under a key", hit.contents[0]}};
  }
  return Facts{{"plaintext on disk", "none"}};
}

}  // namespace atrest::compare
