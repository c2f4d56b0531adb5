#include "harness/tools/move/target_stream.h"

#include "harness/tools/move/durables.h"
#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

using nlohmann::json;

constexpr int kNamesMax = 100;  // that are tried

// Whether MESSAGE came from CHANNEL, and has kept its sequence.
bool IsMoved(const StreamMessage& message, const std::string& channel) {
  if (message.Header(kChannelHeader) != channel) return false;
  const bool is_placeholder =
      message.NumberIn(kMissingHeader) != 0 && message.NumberIn(kSequenceHeader) == 0;
  return is_placeholder || message.NumberIn(kSequenceHeader) == message.sequence;
}

Status CheckConfiguration(const json& configuration, const std::string& name,
                          const std::string& channel) {
  std::string subjects;
  for (const json& subject : PartOf(configuration, "subjects")) {
    if (subject.is_string())
      subjects += (subjects.empty() ? "" : ", ") + subject.get<std::string>();
  }
  if (subjects != channel) {
    return Status(Code::kInvalid,
                  "stream " + name + " (subjects: " + subjects + ") already captures the subject " +
                      channel +
                      ", but each channel needs its own stream. Remove the subject from that "
                      "stream, or use --channel to move only the other channels");
  }
  const std::string retention = TextOf(configuration, "retention");
  if (retention == "limits") return Status();
  return Status(Code::kInvalid, "stream " + name + " has the retention policy " + retention +
                                    " and would delete messages before they are read; use the "
                                    "retention policy limits instead");
}

}  // namespace

Result<TargetStream> FindStream(Connection& connection, const std::string& channel, uint64_t last) {
  ATREST_ASSIGN(const Answered names, AskApi(connection, "STREAM.NAMES", {{"subject", channel}}));
  if (!names.ok()) return names.refusal("channel " + channel);
  const json& found = PartOf(names.body, "streams");
  if (!found.is_array() || found.empty() || !found[0].is_string()) return TargetStream();
  const std::string name = found[0].get<std::string>();
  ATREST_ASSIGN(const Answered info, AskApi(connection, "STREAM.INFO." + name));
  if (!info.ok()) return info.refusal("stream " + name);
  ATREST_TRY(CheckConfiguration(PartOf(info.body, "config"), name, channel));
  ATREST_ASSIGN(const StreamMessage newest,
                MessageOf(connection, name, {{"last_by_subj", channel}}));
  if (!newest.is_there || IsMoved(newest, channel)) return TargetStream{name, false};
  ATREST_ASSIGN(const StreamMessage moved, MessageOf(connection, name, {{"seq", last}}));
  if (last != 0 && moved.is_there && IsMoved(moved, channel)) return TargetStream{name, true};
  return Status(Code::kInvalid, "stream " + name +
                                    " contains messages that did not come from channel " + channel +
                                    " (the last has sequence " + std::to_string(newest.sequence) +
                                    "), so the channel's messages cannot keep their sequences. Do "
                                    "not publish to the stream until the move is complete");
}

Result<std::string> MakeStream(Connection& connection, const std::string& channel, uint64_t first,
                               int replicas) {
  json wish = {{"subjects", json::array({channel})},
               {"retention", "limits"},
               {"storage", "file"},
               {"discard", "old"},
               {"num_replicas", replicas},
               {"description", "NATS Streaming channel " + channel}};
  if (first > 1) wish["first_seq"] = first;
  std::string why;
  for (int number = 1; number <= kNamesMax; ++number) {
    std::string name = PlainName(channel) + (number == 1 ? "" : "-" + std::to_string(number));
    // Servers of all versions answer with the stream that is there if it has the same settings.
    ATREST_ASSIGN(const Answered known, AskApi(connection, "STREAM.INFO." + name));
    if (known.error != kStreamNotFound) continue;
    wish["name"] = name;
    ATREST_ASSIGN(const Answered made, AskApi(connection, "STREAM.CREATE." + name, wish));
    if (made.ok()) return name;
    why = made.why;
    if (made.error != kStreamNameInUse) break;
  }
  return Status(Code::kInvalid, "cannot create a stream for channel " + channel + ": " +
                                    (why.empty() ? "all candidate names are in use" : why));
}

}  // namespace atrest::moving
