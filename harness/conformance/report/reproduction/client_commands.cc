#include "harness/conformance/report/reproduction/client_commands.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/jetstream/logins.h"
#include "harness/drivers/jetstream/requests.h"
#include "harness/drivers/stdio/messages.h"
#include "harness/scenario/kinds.h"

namespace atrest::reproduction {
namespace {

using scenario::As;
using std::to_string;

std::string WithSequences(std::vector<std::string> words, const std::vector<uint64_t>& sequences) {
  for (const uint64_t sequence : sequences) words.push_back(to_string(sequence));
  return BashCommand(std::move(words));
}

// A step has a client only for NATS Streaming, and headers only for JetStream.
std::string PublishCommand(const scenario::Publish& step, FolderFiles& files) {
  constexpr size_t kInlineMax = 80;
  if (step.explicit_empty || step.batch != scenario::Publish::Batch::kNone) return "";
  std::vector<std::string> words = {"publish", step.channel, step.client};
  for (const auto& [name, value] : step.headers) words.back() += name + ": " + value + "\r\n";
  for (const std::string& payload : step.payloads) {
    if (payload.size() <= kInlineMax && IsPrintableAscii(payload) && !payload.starts_with('@')) {
      words.push_back(payload);
      continue;
    }
    const std::string path = kPayloadFolder + ("/" + to_string(files.size() + 1));
    files[path] = payload;
    words.push_back("@" + path);
  }
  return BashCommand(std::move(words));
}

std::string ApiCommand(const std::string& endpoint, const nlohmann::json& request) {
  return BashCommand({"api", endpoint, JsonText(request)});
}

std::string ReadStreamCommand(const scenario::Read& step) {
  using scenario::From;
  std::vector<std::string> words = {"read_stream", step.channel, "1"};
  if (step.from == From::kSequence) words.back() = to_string(std::max<uint64_t>(step.sequence, 1));
  if (step.from == From::kLast) words.back() = "last";
  if (step.from == From::kNew) words.back() = "0";
  if (step.max != UINT64_MAX) words.push_back(to_string(step.max));
  return BashCommand(std::move(words));
}

std::string LookUpCommands(const scenario::LookUp& step) {
  std::string text;
  if (step.by_time || step.max > 1 || step.find == scenario::LookUp::Find::kLastPerSubject)
    text = BashCommand({"require_series", "this lookup", "11"});
  if (step.by_time)
    text += BashCommand(
        {"find_time", step.stream, to_string(std::max(step.start_sequence, step.before))});
  return text + BashCommand({step.direct ? "get_directly" : "get_message", step.stream,
                             JsonText(driver::LookUpRequest(step, "{time}"))});
}

std::string StreamCommands(const scenario::Action& action) {
  if (const auto* step = As<scenario::LookUp>(action)) return LookUpCommands(*step);
  if (const auto* step = As<scenario::ListStream>(action))
    return BashCommand({"list_stream", step->stream, step->subject.empty() ? ">" : step->subject});
  if (const auto* step = As<scenario::Read>(action)) return ReadStreamCommand(*step);
  if (const auto* step = As<scenario::MakeStream>(action)) {
    const nlohmann::json config = driver::StreamConfig(*step);
    if (step->bucket || step->object_store)
      return BashCommand({"open_bucket", step->stream, JsonText(config)});
    return ApiCommand("STREAM.CREATE." + step->stream, config);
  }
  if (const auto* step = As<scenario::UpdateStream>(action))
    return ApiCommand("STREAM.UPDATE." + step->stream, driver::StreamConfig(*step));
  if (const auto* step = As<scenario::RemoveStream>(action))
    return BashCommand({"api", "STREAM.DELETE." + step->stream});
  if (const auto* step = As<scenario::RemoveMessages>(action))
    return WithSequences({"remove_messages", step->stream, step->erase ? "false" : "true"},
                         step->sequences);
  if (const auto* step = As<scenario::Purge>(action)) {
    nlohmann::json request = nlohmann::json::object();
    if (!step->subject.empty()) request["filter"] = step->subject;
    if (step->keep != 0) request["keep"] = step->keep;
    if (step->before != 0) request["seq"] = step->before;
    return ApiCommand("STREAM.PURGE." + step->stream, request);
  }
  if (const auto* step = As<scenario::AwaitStream>(action)) {
    if (!step->messages && !step->last_sequence) return "sleep 3\n";
    return BashCommand({"await_stream", step->stream,
                        step->messages ? to_string(*step->messages) : "any",
                        to_string(step->last_sequence.value_or(0))});
  }
  if (const auto* step = As<scenario::CheckState>(action); step != nullptr && !step->write)
    return BashCommand({"show", "The script leaves out this check."});
  if (const auto* step = As<scenario::UseAccount>(action)) {
    const client::Login login = driver::LoginOf(step->account);
    return BashCommand({"log_in", login.user, login.password});
  }
  return "";
}

std::string ConsumerCommands(const scenario::Action& action) {
  if (const auto* step = As<scenario::MakeConsumer>(action)) {
    const char* const endpoint = step->ephemeral ? "CONSUMER.CREATE." : "CONSUMER.DURABLE.CREATE.";
    return ApiCommand(endpoint + step->stream + "." + step->consumer,
                      {{"stream_name", step->stream}, {"config", driver::ConsumerConfig(*step)}});
  }
  if (const auto* step = As<scenario::RemoveConsumer>(action))
    return BashCommand({"api", "CONSUMER.DELETE." + step->stream + "." + step->consumer});
  if (const auto* step = As<scenario::PauseConsumer>(action))
    return BashCommand({"api", "CONSUMER.PAUSE." + step->stream + "." + step->consumer,
                        step->resume ? "" : R"({"pause_until":"2200-01-01T00:00:00Z"})"});
  if (const auto* step = As<scenario::ResetConsumer>(action))
    return ApiCommand("CONSUMER.RESET." + step->stream + "." + step->consumer,
                      {{"seq", step->start_sequence}});
  if (const auto* step = As<scenario::Fetch>(action))
    return BashCommand({"fetch", step->stream, step->consumer, to_string(step->max)});
  if (const auto* step = As<scenario::AckFetched>(action)) {
    constexpr const char* kReplies[] = {"+ACK", "-NAK", "+TERM", "+WPI"};
    return WithSequences(
        {"acknowledge", step->stream, step->consumer, kReplies[static_cast<size_t>(step->reply)]},
        step->sequences);
  }
  return "";
}

std::string StanCommands(const scenario::Action& action) {
  constexpr int64_t kNsPerMs = 1'000'000;
  if (const auto* step = As<scenario::Read>(action)) {
    if (step->from == scenario::From::kFirst && step->max == UINT64_MAX)
      return BashCommand({"read_channel", step->channel});
    return BashCommand({"read_channel", step->channel, to_string(static_cast<int>(step->from)),
                        to_string(step->sequence),
                        step->max == UINT64_MAX ? "" : to_string(step->max)});
  }
  if (const auto* step = As<scenario::Connect>(action))
    return BashCommand({"connect_client", step->client});
  if (const auto* step = As<scenario::Disconnect>(action))
    return BashCommand({"disconnect_client", step->client});
  if (const auto* step = As<scenario::Subscribe>(action)) {
    const std::string start = step->from == scenario::From::kTimeDelta
                                  ? to_string(step->time_delta_ms * kNsPerMs)
                                  : to_string(step->sequence);
    return BashCommand({"subscribe", step->name, step->client, step->channel,
                        to_string(static_cast<int>(step->from)), start, step->durable, step->queue,
                        to_string(step->max_in_flight), to_string(step->ack_wait_s),
                        step->manual_acks ? "manual" : "auto"});
  }
  if (const auto* step = As<scenario::Receive>(action))
    return BashCommand({"receive", step->subscription});
  if (const auto* step = As<scenario::Ack>(action))
    return WithSequences({"acknowledge", step->subscription}, step->sequences);
  if (const auto* step = As<scenario::CloseSubscription>(action))
    return BashCommand({"close_subscription", step->subscription});
  if (const auto* step = As<scenario::Unsubscribe>(action))
    return BashCommand({"unsubscribe", step->subscription});
  return "";
}

}  // namespace

std::string AdapterCommand(const nlohmann::json& request) {
  return BashCommand({"ask", JsonText(request)});
}

std::string ClientCommands(const scenario::Action& action, const Launcher& launcher,
                           FolderFiles& files) {
  const auto* publish = As<scenario::Publish>(action);
  if (!launcher.program) {
    if (publish != nullptr) return AdapterCommand(driver::PublishRequest(*publish));
    if (const auto* read = As<scenario::Read>(action))
      return AdapterCommand(driver::ReadRequest(*read));
    const auto* step = std::get_if<scenario::ClientStep>(&action);
    return step == nullptr ? "" : AdapterCommand(driver::ClientRequest(*step));
  }
  if (publish != nullptr) return PublishCommand(*publish, files);
  if (!driver::IsJetstream(*launcher.program)) return StanCommands(action);
  return StreamCommands(action) + ConsumerCommands(action);
}

}  // namespace atrest::reproduction
