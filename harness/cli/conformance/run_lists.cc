#include "harness/cli/conformance/run_lists.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <system_error>

#include "harness/conformance/targets/registry.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr char kNone[] = "none";
constexpr char kFolder[] = "scenarios/known_failures/";
constexpr char kEnding[] = ".txt";
constexpr uint64_t kListMax = 16u << 20;

// The list of a target that has a name, below the root; "" for a command. That of a target file is
// by the file's name, wherever it lies.
std::string FileOf(const std::string& target) {
  const size_t folder = driver::IsTargetFile(target) ? target.rfind('/') + 1 : 0;
  std::string name;
  for (const char c : target.substr(folder)) {
    if (c == '/' || c == ' ') return "";
    const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '.';
    name += plain ? c : '_';
  }
  return kFolder + name + ".txt";
}

// The "2.9.10" in "nats-server: v2.9.10"; "" where there is no such number.
std::string NumberIn(const std::string& version) {
  const size_t begin = version.find_first_of("0123456789");
  if (begin == std::string::npos) return "";
  const size_t end = version.find_first_not_of("0123456789.", begin);
  return version.substr(begin, end == std::string::npos ? end : end - begin);
}

// FILE, or that of VERSION where FILE's folder has lists by version.
std::string OfVersion(const std::string& file, const std::string& root,
                      const RunLists::Version& version) {
  if (file.empty()) return file;
  const std::string stem = file.substr(0, file.size() - std::string(kEnding).size()) + "-";
  env::PosixFileSystem files;
  const auto all = files.List(root + "/" + kFolder);
  const bool has_versions = all.ok() && std::ranges::any_of(all.value(), [&](const auto& entry) {
                              const std::string path = kFolder + entry.name;
                              return path.size() > stem.size() && path.starts_with(stem) &&
                                     std::isdigit(path[stem.size()]);
                            });
  return has_versions ? stem + NumberIn(version()) + kEnding : file;
}

}  // namespace

RunLists::RunLists(const suite::Suite& suite, const std::string& target, const Version& version,
                   const std::string& known, bool needed)
    : disputes_(ValueOr(suite.LoadDisputes(), ExitCode::kHarnessFailed)) {
  env::PosixFileSystem files;
  if (known == kNone) return;
  shown_ = known.empty() ? OfVersion(FileOf(target), suite.root(), version) : known;
  file_ = known.empty() && !shown_.empty() ? suite.root() + "/" + shown_ : shown_;
  const bool is_there = !file_.empty() && files.Exists(file_);
  // Nobody expects a list of their own file among those that come with atrest.
  if (needed && known.empty() && !is_there && (file_.empty() || driver::IsTargetFile(target)))
    throw CommandError{ExitCode::kUsage, "name the list of this target with --known-failures"};
  if (!is_there && known.empty() && !needed) file_.clear();
  if (file_.empty()) return;
  known_.emplace();
  if (is_there || !needed) {
    const auto text = ValueOr(env::ReadWhole(files, file_, kListMax), ExitCode::kUsage);
    const auto has_document = [&](const std::string& path) {
      return files.Exists(suite.root() + "/" + path);
    };
    known_ =
        ValueOr(suite::KnownFailures::Parse(shown_, AsText(text), has_document), ExitCode::kUsage);
  }
  for (const std::string& id : ValueOr(suite.Ids(), ExitCode::kHarnessFailed)) all_.insert(id);
}

void RunLists::Settle(verdict::Verdict& verdict) const {
  disputes_.Settle(verdict);
  if (known_) known_->Mark(verdict);
}

void RunLists::Conclude(verdict::RunSummary& summary) const {
  if (!known_) return;
  summary.known_failures = shown_;
  summary.departures = known_->Departures(summary.verdicts, all_);
}

Result<std::vector<std::string>> RunLists::Update(verdict::RunSummary& summary) {
  const Status may = suite::KnownFailures::MayUpdateFrom(summary);
  if (!may.ok())
    return Status(may.code(), "--update left " + shown_ +
                                  " as it was, since a list cannot be made "
                                  "of this run: " +
                                  may.message());
  env::PosixFileSystem files;
  const suite::KnownFailures updated = known_->Updated(summary.verdicts);
  const size_t slash = file_.rfind('/');
  if (slash != std::string::npos) ATREST_TRY(files.MakeDirectories(file_.substr(0, slash)));
  // A link stays one.
  std::error_code error;
  const auto linked = std::filesystem::canonical(file_, error);
  ATREST_TRY(env::ReplaceWhole(files, error ? file_ : linked.string(), AsBytes(updated.Print())));
  auto changes = updated.ChangesFrom(*known_);
  known_ = updated;
  for (verdict::Verdict& verdict : summary.verdicts) {
    verdict.known.clear();
    known_->Mark(verdict);
  }
  return changes;
}

}  // namespace atrest::cli
