#include "harness/conformance/testing/measured/measured_judge.h"

#include <algorithm>

#include "harness/conformance/execute/workspace.h"
#include "harness/scenario/kinds.h"

namespace atrest::runner {
namespace {

using Texts = std::vector<std::string>;

constexpr const char* kComplaints[] = {"encryption key required",
                                       "encryption cipher not supported",
                                       "message authentication failed",
                                       "trying to decrypt data that is not",
                                       "corrupted data",
                                       "unexpected EOF",
                                       "does not match",
                                       "unsupported file version"};

void AddOnce(Texts& texts, const std::string& text) {
  if (std::ranges::find(texts, text) == texts.end()) texts.push_back(text);
}

std::string Shown(const Texts& texts) {
  std::string shown;
  for (const std::string& text : texts) shown += (shown.empty() ? "\"" : "; \"") + text + "\"";
  return shown.empty() ? "nothing" : shown;
}

std::string Shown(const std::vector<std::pair<uint64_t, bool>>& came) {
  std::string shown;
  for (const auto& [sequence, has_payload] : came)
    shown += " " + std::to_string(sequence) + (has_payload ? "" : " (empty)");
  return shown.empty() ? "nothing" : "sequence" + shown;
}

// A line of bytes in hexadecimal: "0a 1f ...".
bool IsDump(const std::string& line) {
  constexpr char kDigits[] = "0123456789abcdef";
  return line.size() >= 2 && line.find_first_not_of(kDigits) >= 2 &&
         (line.size() == 2 || line[2] == ' ');
}

// Of a server that ran they show the client that was used to look.
bool IsJournal(const std::string& path) {
  return path.ends_with("clients.dat") || path.ends_with("subs.dat");
}

}  // namespace

Status MeasuredJudge::After(size_t index, const scenario::Step& step,
                            const std::vector<verdict::Observation>& all, driver::Driver& driver) {
  const verdict::Observation& seen = all.front();
  log_.insert(log_.end(), seen.log.begin(), seen.log.end());
  const auto opaque = measured_.opaque.find(index);
  const auto* read = std::get_if<verdict::Read>(&seen.outcome);
  if (opaque != measured_.opaque.end() && read != nullptr) {
    std::vector<std::pair<uint64_t, bool>> came;
    for (const verdict::Delivery& delivery : read->deliveries)
      came.emplace_back(delivery.sequence, !delivery.payload.empty());
    if (came != opaque->second)
      Differ("step " + std::to_string(index + 1), Shown(opaque->second), Shown(came));
  }
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  const bool is_refused = started != nullptr && !started->ok;
  const bool ends = scenario::Is<scenario::Stop, scenario::Kill>(step.action);
  if (is_refused || ends) EndRun(is_refused ? started : nullptr, driver);
  return Status();
}

void MeasuredJudge::EndRun(const verdict::Started* refused, driver::Driver& driver) {
  if (run_ == measured_.runs.size()) return;
  const MeasuredRun& run = measured_.runs[run_++];
  const std::string where = "run " + std::to_string(run_) + " of the server, ";
  Texts expected = run.log;
  Texts logged = LinesOf(run.lines, refused);
  log_.clear();
  if (run.lines == MeasuredRun::Lines::kErrors) {
    std::ranges::sort(expected);
    std::ranges::sort(logged);
  }
  if (expected != logged) Differ(where + "log", Shown(expected), Shown(logged));
  const std::optional<int> exit_code = refused == nullptr ? std::nullopt : refused->exit_code;
  if (exit_code && run.exit_code && exit_code != run.exit_code)
    Differ(where + "exit code", std::to_string(*run.exit_code), std::to_string(*exit_code));
  if (run.sizes) CompareSizes(*run.sizes, refused != nullptr, driver);
}

Texts MeasuredJudge::LinesOf(MeasuredRun::Lines lines, const verdict::Started* refused) const {
  Texts texts;
  for (const verdict::LogLine& line : log_) {
    switch (lines) {
      case MeasuredRun::Lines::kErrors:
        if (line.level == "ERR" && line.text.starts_with("Error")) AddOnce(texts, line.text);
        break;
      case MeasuredRun::Lines::kAll:
        if (line.level != "INF" && !IsDump(line.text))
          AddOnce(texts, "[" + line.level + "] " + line.text);
        break;
      case MeasuredRun::Lines::kComplaints:
        for (const char* complaint : kComplaints) {
          if (line.text.find(complaint) != std::string::npos) AddOnce(texts, complaint);
        }
        break;
    }
  }
  const bool was_silent = lines == MeasuredRun::Lines::kAll && texts.empty();
  if (was_silent && refused != nullptr) texts.push_back(refused->refusal);
  return texts;
}

void MeasuredJudge::CompareSizes(const Sizes& measured, bool is_refused, driver::Driver& driver) {
  verdict::Disk disk;
  const Status scanned = Scan(driver.files(), driver.directory(), {}, disk);
  if (!scanned.ok()) return Differ("files", "a store", scanned.message());
  Sizes left(disk.sizes.begin(), disk.sizes.end());
  for (const auto& [path, size] : measured) {
    const auto found = left.find(path);
    const std::string seen = found == left.end() ? "gone" : std::to_string(found->second);
    left.erase(path);
    if (seen != std::to_string(size) && (is_refused || !IsJournal(path)))
      Differ("size of " + path, std::to_string(size), seen);
  }
  if (!left.empty()) Differ("size of " + left.begin()->first, "no such file", "there");
}

void MeasuredJudge::Differ(const std::string& what, const std::string& measured,
                           const std::string& seen) {
  if (difference_.empty())
    difference_ = what + ": " + measured + " was measured, but it is " + seen;
}

}  // namespace atrest::runner
