#include <map>
#include <utility>

#include "harness/base/printable.h"
#include "harness/tools/audit/report/formats.h"
#include "harness/tools/audit/report/wording.h"

namespace atrest::audit {
namespace {

// Each is a time series. The metric excluded_files counts the others too.
constexpr size_t kExcludedSeriesMax = 100;

// A collector rejects a file that repeats a series, so the samples are kept by their labels.
using Samples = std::map<std::string, uint64_t>;

// A collector also rejects invalid UTF-8, which Printable removes together with newlines.
std::string Label(std::string_view name, std::string_view value) {
  std::string label = "," + std::string(name) + "=\"";
  for (const char c : report::Printable(std::string(value))) {
    if (c == '\\' || c == '"') label += '\\';
    label += c;
  }
  return label + '"';
}

class Exposition {
 public:
  // ANSWER is the ID of an Answer, or "error".
  Exposition(const std::string& name, std::string_view answer, int64_t time_ns)
      : label_(Label("audit", name).substr(1)) {
    Samples answers;
    for (const char* it : {"pass", "fail", "unknown", "error"})
      answers[Label("answer", it)] = answer == it ? 1 : 0;
    Add("answer", "1 for the answer of the last audit, or for error if it gave none.", answers);
    Add("timestamp_seconds", "The time of the last audit.",
        {{"", static_cast<uint64_t>(time_ns / 1'000'000'000)}});
  }

  void Add(const char* metric, const char* help, const Samples& samples) {
    if (samples.empty()) return;
    const std::string name = std::string("atrest_audit_") + metric;
    text_ += "# HELP " + name + " " + help + "\n# TYPE " + name + " gauge\n";
    for (const auto& [labels, value] : samples)
      text_ += name + "{" + label_ + labels + "} " + std::to_string(value) + "\n";
  }

  const std::string& text() const { return text_; }

 private:
  std::string label_;
  std::string text_;
};

void AddCoverageMetrics(const Report& report, Exposition& metrics) {
  metrics.Add("nodes_seen", "The nodes that were audited.", {{"", report.nodes_seen}});
  if (report.nodes_expected > 0)
    metrics.Add("nodes_expected", "The nodes of the cluster.", {{"", report.nodes_expected}});
  Samples gaps;
  for (const GapKind& kind : kGapKinds) gaps[Label("gap", kind.id)] = 0;
  for (const Gap& gap : report.gaps) gaps[Label("gap", gap.kind.id)] = 1;
  metrics.Add("gap", "1 if the audit is incomplete for this reason.", gaps);
  metrics.Add("excluded_files", "The files that --exclude left out.",
              {{"", report.excluded.size()}});
  Samples excluded;
  for (const auto& [path, size] : report.excluded) {
    if (excluded.size() < kExcludedSeriesMax) excluded[Label("path", path)] += size;
  }
  metrics.Add("excluded_bytes", "The size of a file that --exclude left out.", excluded);
}

}  // namespace

std::string AsMetrics(const Report& report, const std::string& name) {
  Exposition metrics(name, NamesOf(report.answer).id, report.time_ns);
  Samples bytes;
  Samples messages;
  for (const ByteClass which : kByteClasses) {
    bytes[Label("class", NamesOf(which).id)] = report.total[which].bytes;
    messages[Label("class", NamesOf(which).id)] = report.total[which].messages;
  }
  metrics.Add("bytes", "The bytes in each class.", bytes);
  metrics.Add("messages", "The stored copies of messages in each class.", messages);
  Samples exposures;
  for (const Exposure& it : report.exposures) {
    exposures[Label("cause", it.cause->id) + Label("answer", NamesOf(it.answer).id)] =
        it.occurrence.files;
  }
  metrics.Add("exposure_files", "The files with an exposure, and the best answer that it allows.",
              exposures);
  AddCoverageMetrics(report, metrics);
  return metrics.text();
}

std::string MetricsOfError(const std::string& name, int64_t time_ns) {
  return Exposition(name, "error", time_ns).text();
}

}  // namespace atrest::audit
