#include "harness/tools/move/target_stream.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"
#include "harness/tools/common/deletion_advice.h"
#include "harness/tools/move/durables.h"
#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

using nlohmann::json;

constexpr int kNamesMax = 100;  // that are tried
constexpr char kDescriptionStart[] = "NATS Streaming channel ";

Status CheckConfiguration(const nats::StreamSettings& settings, const std::string& channel) {
  const std::string name = settings.name();
  const std::string subjects = Join(settings.subjects());
  if (subjects != channel) {
    return Status(Code::kInvalid,
                  "stream " + name + " (subjects: " + subjects + ") already captures the subject " +
                      channel +
                      ", but each channel needs its own stream. Remove the subject from that "
                      "stream, or use --channel to move only the other channels");
  }
  if (nats::FlagOf(settings.json(), "no_ack")) {
    return Status(Code::kInvalid, "stream " + name +
                                      " has no_ack set, so it would not confirm the messages; "
                                      "unset it until the move is complete");
  }
  const std::string retention = TextOf(settings.json(), "retention");
  if (retention == "limits") return Status();
  return Status(Code::kInvalid, "stream " + name + " has the retention policy " + retention +
                                    " and would delete messages before they are read; use the "
                                    "retention policy limits instead");
}

}  // namespace

Result<StreamRules> RulesOf(const json& info, const std::string& channel) {
  const nats::StreamSettings settings(PartOf(info, "config"));
  ATREST_TRY(CheckConfiguration(settings, channel));
  StreamRules rules;
  rules.denies_delete = settings.denies_delete();
  rules.denies_purge = settings.denies_purge();
  rules.replicas = std::max<uint64_t>(settings.replicas(), 1);
  if (const uint64_t most = settings.max_message_bytes(); most > 0) rules.message_bytes_max = most;
  const uint64_t max_bytes = settings.max_bytes();
  if (max_bytes > 0 && settings.discards_new())
    rules.free_bytes = max_bytes - std::min(max_bytes, NumberOf(PartOf(info, "state"), "bytes"));
  return rules;
}

Origin OriginOf(const StreamMessage& message, const std::string& channel) {
  if (message.Header(kChannelHeader) != channel) return Origin::kForeign;
  const uint64_t meant =
      std::max(message.NumberIn(kSequenceHeader), message.NumberIn(kPlaceholderHeader));
  // The placeholders of release 0.2 do not name their sequence.
  if (meant == 0) return message.NumberIn(kMissingHeader) != 0 ? Origin::kMoved : Origin::kForeign;
  return meant == message.sequence ? Origin::kMoved : Origin::kMisplaced;
}

Result<TargetStream> FindStream(Connection& connection, const std::string& channel, uint64_t last) {
  ATREST_ASSIGN(const Answered names, AskApi(connection, "STREAM.NAMES", {{"subject", channel}}));
  if (!names.ok()) return names.refusal("channel " + channel);
  const json& found = PartOf(names.body, "streams");
  if (!found.is_array() || found.empty() || !found[0].is_string()) return TargetStream();
  const std::string name = found[0].get<std::string>();
  ATREST_ASSIGN(const Answered info, AskApi(connection, "STREAM.INFO." + name));
  if (!info.ok()) return info.refusal("stream " + name);
  ATREST_ASSIGN(const StreamRules rules, RulesOf(info.body, channel));
  TargetStream stream{name, false, client::StateIn(info.body).last, rules};
  ATREST_ASSIGN(const StreamMessage newest,
                MessageOf(connection, name, {{"last_by_subj", channel}}));
  if (!newest.is_there || OriginOf(newest, channel) == Origin::kMoved) return stream;
  ATREST_ASSIGN(const StreamMessage moved, MessageOf(connection, name, {{"seq", last}}));
  stream.is_in_use = last != 0 && moved.is_there && OriginOf(moved, channel) == Origin::kMoved;
  if (stream.is_in_use) return stream;
  if (OriginOf(newest, channel) == Origin::kMisplaced) {
    return Status(
        Code::kInvalid,
        "stream " + name + " holds messages of channel " + channel +
            " under the wrong sequences, because the server dropped a message or another "
            "client published during a move. The move must begin again without that stream, so " +
            advice::SaveAndDelete(name));
  }
  return Status(Code::kInvalid, "stream " + name +
                                    " contains messages that did not come from channel " + channel +
                                    " (the last has sequence " + std::to_string(newest.sequence) +
                                    "), so the channel's messages cannot keep their sequences. Do "
                                    "not publish to the stream until the move is complete");
}

Result<std::string> MakeStream(Connection& connection, const NewStream& stream) {
  const std::string& channel = stream.channel;
  json wish = {{"subjects", json::array({channel})},
               {"retention", "limits"},
               {"storage", "file"},
               {"discard", stream.max_bytes > 0 ? "new" : "old"},
               {"num_replicas", stream.replicas},
               {"description", kDescriptionStart + channel}};
  if (stream.first > 1) wish["first_seq"] = stream.first;
  if (stream.max_bytes > 0) wish["max_bytes"] = stream.max_bytes;
  const std::string failure = "cannot create a stream for channel " + channel;
  for (int number = 1; number <= kNamesMax; ++number) {
    std::string name = PlainName(channel) + (number == 1 ? "" : "-" + std::to_string(number));
    // Servers of all versions answer with the stream that is there if it has the same settings.
    ATREST_ASSIGN(const Answered known, AskApi(connection, "STREAM.INFO." + name));
    if (known.ok()) continue;
    if (known.error != kStreamNotFound) return known.refusal(failure);
    wish["name"] = name;
    ATREST_ASSIGN(const Answered made, AskApi(connection, "STREAM.CREATE." + name, wish));
    if (made.ok()) return name;
    if (made.error != kStreamNameInUse) return made.refusal(failure);
  }
  return Status(Code::kInvalid, failure + ": all candidate names are in use");
}

Status ForgetFirstSequence(Connection& connection, const std::string& stream) {
  ATREST_ASSIGN(const Answered info, AskApi(connection, "STREAM.INFO." + stream));
  if (!info.ok()) return info.refusal("stream " + stream);
  json configuration = PartOf(info.body, "config");
  const bool is_ours = TextOf(configuration, "description").starts_with(kDescriptionStart);
  if (!is_ours || NumberOf(configuration, "first_seq") == 0) return Status();
  configuration.erase("first_seq");
  ATREST_ASSIGN(const Answered updated,
                AskApi(connection, "STREAM.UPDATE." + stream, configuration));
  return updated.ok() ? Status() : updated.refusal("stream " + stream);
}

}  // namespace atrest::moving
