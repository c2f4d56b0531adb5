#include "harness/conformance/report/reproduction/payload_lines.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "harness/base/text.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/subject_match.h"
#include "reference/base/bytes.h"

namespace atrest::reproduction {
namespace {

std::string QuotedPayload(const std::string& payload) {
  constexpr size_t kShownMax = 60;
  std::string text = "\"";
  for (const char letter : payload.substr(0, kShownMax)) {
    const bool is_plain = letter >= ' ' && letter <= '~' && letter != '"' && letter != '\\';
    text += is_plain ? std::string(1, letter) : "\\x" + ToHex(AsBytes(std::string(1, letter)));
  }
  return text +
         (payload.size() > kShownMax ? "\"... (" + Counted(payload.size(), "byte") + ")" : "\"");
}

// What the server has acknowledged, by its stream or channel and its sequence.
class AcknowledgedMessages {
 public:
  void Follow(size_t index, const Exchange& exchange) {
    const scenario::Action& action = exchange.action;
    if (const auto* made = scenario::As<scenario::MakeStream>(action)) {
      subjects_[made->stream] = made->subjects.empty() ? std::vector{made->stream} : made->subjects;
    } else if (const auto* start = scenario::As<scenario::Start>(action)) {
      if (start->settings.store == "memory") *this = {};
    } else if (const auto* removal = scenario::As<scenario::RemoveStream>(action)) {
      std::erase_if(lines_, [&](const auto& line) { return line.first.first == removal->stream; });
    } else if (scenario::Is<scenario::UseGolden, scenario::Tamper>(action)) {
      can_count_ = false;
    } else if (const auto* publish = scenario::As<scenario::Publish>(action)) {
      Follow(index, *publish, exchange.published);
    }
  }

  // It is empty if the message is unknown.
  std::string LineOf(const std::string& stream, uint64_t sequence) const {
    const auto found = lines_.find({stream.substr(stream.find('/') + 1), sequence});
    return found == lines_.end() ? "" : found->second;
  }

 private:
  // NATS Streaming names no sequence in an acknowledgement, so its messages are counted.
  void Follow(size_t index, const scenario::Publish& publish, const verdict::Published& seen) {
    const auto captures = [&](const std::string& it) {
      return scenario::IsSubjectOf(it, publish.channel);
    };
    std::string stream = publish.channel;
    for (const auto& [name, subjects] : subjects_) {
      if (std::ranges::any_of(subjects, captures)) stream = name;
    }
    for (size_t i = 0; i < std::min<size_t>(seen.acked, publish.payloads.size()); ++i) {
      if (i >= seen.sequences.size() && !can_count_) return;
      const uint64_t sequence = i < seen.sequences.size() ? seen.sequences[i] : ++counts_[stream];
      lines_.try_emplace({stream, sequence},
                         "message " + std::to_string(sequence) + " of " + stream + ", from step " +
                             std::to_string(index + 1) + ": " + QuotedPayload(publish.payloads[i]));
    }
  }

  std::map<std::string, std::vector<std::string>> subjects_;  // By stream.
  std::map<std::string, uint64_t> counts_;                    // By channel.
  bool can_count_ = true;
  std::map<std::pair<std::string, uint64_t>, std::string> lines_;
};

}  // namespace

std::string PayloadsOfStep(const Exchange& exchange) {
  constexpr size_t kPayloadsMax = 3;
  const auto* publish = scenario::As<scenario::Publish>(exchange.action);
  if (publish == nullptr || publish->payloads.size() > kPayloadsMax) return "";
  std::string text;
  for (const std::string& payload : publish->payloads)
    text += (text.empty() ? ": " : ", ") + QuotedPayload(payload);
  return text;
}

std::vector<std::string> NamedPayloads(const Transcript& transcript,
                                       const verdict::Finding& finding) {
  constexpr size_t kLinesMax = 8;
  AcknowledgedMessages messages;
  for (size_t index = 0; index < transcript.size(); ++index)
    messages.Follow(index, transcript[index]);
  std::vector<std::string> lines;
  const auto add = [&](const std::string& stream, uint64_t sequence) {
    std::string line = messages.LineOf(stream, sequence);
    if (!line.empty() && lines.size() < kLinesMax && !std::ranges::contains(lines, line))
      lines.push_back(std::move(line));
  };
  if (const size_t colon = finding.record.rfind(':'); colon != std::string::npos)
    add(finding.record.substr(0, colon), std::strtoull(&finding.record[colon + 1], nullptr, 10));
  for (const verdict::Impact& impact : finding.impacts) {
    for (const uint64_t sequence : impact.sequences) add(impact.stream, sequence);
  }
  return lines;
}

}  // namespace atrest::reproduction
