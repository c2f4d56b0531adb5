#include "harness/conformance/testing/crosscheck/tool.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/shell_word.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/process/child_process.h"
#include "harness/stores/base64.h"
#include "reference/base/assign.h"

namespace atrest::crosscheck {
namespace {

constexpr driver::ChildProcess::Duration kToolTimeMax(15 * 60'000);
constexpr size_t kToolOutputMax = size_t{512} << 20;
constexpr size_t kLoggedMax = 6'000;
constexpr size_t kExcerptMax = 400;
constexpr int kToolFailure = 70;
constexpr int kNothingWritten = 3;
constexpr int kUsageError = 64;

// Returns the beginning of `text` on one line.
std::string Excerpt(const std::string& text) {
  std::istringstream words(text.substr(0, kLoggedMax));
  std::string excerpt;
  for (std::string word; excerpt.size() < kExcerptMax && words >> word;)
    excerpt += (excerpt.empty() ? "" : " ") + word;
  return excerpt;
}

Result<nlohmann::json> ParseReport(const std::string& text) {
  auto parsed = ParseJsonMessage(text);
  if (parsed.ok() && parsed.value().is_object()) return parsed;
  return Status(Code::kCorrupt, "the output is not a JSON object: " + Excerpt(text));
}

Result<std::string> BytesIn(const nlohmann::json& line, const std::string& name) {
  if (line.contains(name)) return client::TextOf(line, name.c_str());
  const auto bytes = stores::FromBase64(client::TextOf(line, (name + "_base64").c_str()));
  if (!bytes) return Status(Code::kCorrupt, "the member " + name + "_base64 is not base64");
  return std::string(AsText(*bytes));
}

// Reads the list in a sentence such as "3 messages, sequence 4, 7 to 8".
void AddNamedSequences(const std::string& sentence,
                       std::vector<std::pair<uint64_t, uint64_t>>& ranges) {
  const size_t list = sentence.find("sequence");
  if (list == std::string::npos) return;
  const char* at = sentence.c_str() + std::min(sentence.find(' ', list), sentence.size());
  while (at[0] == ' ' && std::isdigit(static_cast<unsigned char>(at[1])) != 0) {
    char* end = nullptr;
    const uint64_t first = std::strtoull(at, &end, 10);
    uint64_t last = first;
    for (const std::string_view separator : {" to ", "-"}) {
      if (std::string_view(end).starts_with(separator))
        last = std::strtoull(end + separator.size(), &end, 10);
    }
    ranges.emplace_back(first, last);
    at = *end == ',' ? end + 1 : end;
  }
  const bool is_cut = std::string_view(at).contains("more");
  if (is_cut && !ranges.empty()) ranges.back().second = UINT64_MAX;
}

}  // namespace

Result<Printed> Tool::Run(const Words& arguments, std::string& log) const {
  log += "$ atrest";
  for (const std::string& argument : arguments) log += " " + report::ShellWord(argument);
  driver::ChildProcess::Command command{program, arguments, driver::EnvironmentWithout({})};
  command.output_max = kToolOutputMax;
  ATREST_ASSIGN(const auto child, driver::ChildProcess::Start(command));
  const auto end = child->WaitFor(kToolTimeMax);
  driver::ChildProcess::Output output = child->TakeOutput();
  const std::string how = end ? driver::Describe(*end) : "no end in time";
  log += "\n" + output.out.substr(0, kLoggedMax) + "\n" + output.err.substr(0, kLoggedMax) + "[" +
         how + "]\n\n";
  if (!end || !end->code || *end->code >= kToolFailure)
    return Status(Code::kIo, how + "; " + Excerpt(output.err));
  return Printed{*end->code, std::move(output.out), std::move(output.err)};
}

void AddAnswer(const Printed& printed, Answer& answer) {
  // A node without messages is of no concern if another one has some.
  const auto rank = [](int code) { return code == kNothingWritten ? -1 : code; };
  const std::string text = Excerpt(printed.err.empty() ? printed.out : printed.err);
  // With this answer, `inspect` objects only to plaintext, and is held to its word on the messages.
  const bool serves_all = text.contains("It serves every message");
  const int code = serves_all ? 0 : printed.exit_code;
  if (!answer.text.empty() && rank(code) <= rank(answer.exit_code)) return;
  answer.exit_code = code;
  answer.text = "\"" + text + "\"";
}

Status AddExport(const Printed& printed, Exported& exported) {
  AddAnswer(printed, exported);
  std::istringstream lines(printed.out);
  for (std::string text; std::getline(lines, text);) {
    ATREST_ASSIGN(const nlohmann::json line, ParseReport(text));
    if (line.contains("error")) continue;
    const std::string stream = client::TextOf(line, "channel");
    ATREST_ASSIGN(const std::string payload, BytesIn(line, "payload"));
    ATREST_ASSIGN(const std::string headers, BytesIn(line, "header"));
    const std::string subject = line.contains("subject") ? client::TextOf(line, "subject") : stream;
    Message message{Digest(payload), EnvelopeOf(subject, headers),
                    ParseTime(client::TextOf(line, "time"))};
    exported.lines.push_back(
        {stream, client::NumberOf(line, "sequence"), std::move(message), line.contains("doubt")});
  }
  return {};
}

Status AddRewrite(const Printed& printed, Rewritten& report) {
  if (printed.exit_code == kUsageError || printed.exit_code == kNothingWritten) {
    AddAnswer(printed, report);
    return {};
  }
  ATREST_ASSIGN(const nlohmann::json json, ParseReport(printed.out));
  std::string reasons;
  for (const nlohmann::json* const part : {&json, &client::PartOf(json, "cluster")}) {
    if (client::PartOf(*part, "to_check").empty()) continue;
    report.warns_of_all = true;
    reasons += JsonText(client::PartOf(*part, "to_check"));
  }
  for (const nlohmann::json& stream : client::PartOf(json, "streams")) {
    const nlohmann::json& lost = client::PartOf(stream, "lost");
    const nlohmann::json& to_check = client::PartOf(stream, "to_check");
    if (lost.empty() && to_check.empty()) continue;
    const std::string name = client::TextOf(stream, "name");
    report.named_streams.insert(name);
    reasons += " " + name + JsonText(lost) + JsonText(to_check);
    for (const nlohmann::json& sentence : lost) {
      if (sentence.is_string()) AddNamedSequences(sentence, report.named_sequences[name]);
    }
    for (const nlohmann::json& sentence : to_check) {
      if (sentence.is_string() && sentence.get<std::string>().starts_with("set aside"))
        AddNamedSequences(sentence, report.named_sequences[name]);
    }
  }
  AddAnswer({printed.exit_code, reasons}, report);
  return {};
}

Status AddSavedMessages(const std::string& lost_and_found, const Words& options,
                        const ToolCall& call, Rewritten& report) {
  if (!std::filesystem::exists(lost_and_found)) return {};
  Words words = {"export", lost_and_found};
  AppendOptions(options, words);
  Exported saved;
  ATREST_TRY(call(words, [&](const Printed& printed) { return AddExport(printed, saved); }));
  if (saved.exit_code != 0) return {Code::kCorrupt, "lost-and-found cannot be read: " + saved.text};
  report.saved.insert(report.saved.end(), saved.lines.begin(), saved.lines.end());
  return {};
}

void AppendOptions(const Words& options, Words& words) {
  words.insert(words.end(), options.begin(), options.end());
  if (words.front() != "rescue" || std::ranges::count(options, "--key-file") < 2) return;
  const auto last = std::find(options.rbegin(), options.rend(), "--key-file");
  words.insert(words.end(), {"--new-key-file", *last.base()});
}

Status AddRehearsal(const Printed& printed, Rehearsed& report) {
  if (printed.exit_code == kUsageError) {
    AddAnswer(printed, report);
    return {};
  }
  ATREST_ASSIGN(const nlohmann::json json, ParseReport(printed.out));
  report.has_other_reason = !client::PartOf(json, "in_clear").empty() ||
                            !client::PartOf(json, "destroyed_when_created").empty();
  std::string reasons = client::TextOf(json, "refusal");
  for (const nlohmann::json& stream : client::PartOf(json, "streams")) {
    // The starts of a trial do not wait for sources, so they cannot refute a repetition.
    report.has_other_reason |= client::NumberOf(client::PartOf(stream, "repeated"), "count") > 0;
    if (client::NumberOf(stream, "since_start") == 0 && client::PartOf(stream, "shown") == true)
      continue;
    report.named_streams.insert(client::TextOf(stream, "name"));
    reasons += " " + JsonText(stream);
  }
  AddAnswer({printed.exit_code, reasons + JsonText(client::PartOf(json, "notes"))}, report);
  return {};
}

}  // namespace atrest::crosscheck
