#include "harness/tools/audit/changing_store.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "reference/env/posix_env.h"

namespace atrest::audit {
namespace {

using stores::live::View;

constexpr int kTrialsMax = 10;
constexpr int64_t kTrialsPatienceNs = 30'000'000'000;
// The whole audit is repeated only if a file has changed that no trial has covered.
constexpr int kWholePassesMax = 3;

std::set<std::string> UnaccountedFiles(const Ledger& ledger) {
  std::set<std::string> files;
  for (const auto& [part, account] : ledger.parts()) {
    for (const auto& [cause, where] : account.causes) {
      if (cause->byte_class == ByteClass::kUnknown && !cause->holds_no_message)
        files.insert(where.examples.begin(), where.examples.end());
    }
  }
  return files;
}

bool HasBytesOf(const Ledger& ledger, ByteClass which) {
  return std::ranges::any_of(ledger.parts(),
                             [&](const auto& it) { return it.second.classes[which].bytes > 0; });
}

// Whether the audit fails, whatever another pass would make of the unknown bytes.
bool HasFailed(const Ledger& ledger) {
  for (const auto& [part, account] : ledger.parts()) {
    for (const auto& [cause, where] : account.causes) {
      if (cause->byte_class == ByteClass::kPlaintextPayload ||
          cause->byte_class == ByteClass::kRetiredKey || cause->reveals_key)
        return true;
    }
  }
  return false;
}

// Enters each class of exposed bytes that only FROM has.
void CarryExposures(const Ledger& from, Ledger& to) {
  for (const ByteClass which :
       {ByteClass::kPlaintextPayload, ByteClass::kRetiredKey, ByteClass::kPlaintextMetadata}) {
    if (HasBytesOf(to, which)) continue;
    for (const auto& [part, account] : from.parts()) {
      for (const auto& [cause, where] : account.causes) {
        if (cause->byte_class != which) continue;
        Tally tally;
        tally.Add(*cause, where.amount);
        to.Enter(part, *where.examples.begin(), where.amount.bytes, tally);
      }
    }
  }
}

// Returns the streams that had unknown bytes in every trial.
Result<View::Streams> TryChangingStreams(View& view, const Pass& pass, Ledger& seen) {
  View::Streams streams = view.ChangingStreams();
  const FileFilter is_tried = [&](const std::string& file) {
    // A channel is recognized by the server.dat above it.
    return file.ends_with("/server.dat") ||
           (streams.contains(view.StreamOf(file)) && !view.IsFinished(file));
  };
  const int64_t end_ns = env::SystemClock().NowNs() + kTrialsPatienceNs;
  for (int trial = 0; trial < kTrialsMax && !streams.empty(); ++trial) {
    if (trial > 1 && env::SystemClock().NowNs() > end_ns) break;
    if (trial > 0) view.TakeAgain(streams, trial);
    Ledger tried;
    ATREST_TRY(pass(tried, is_tried));
    CarryExposures(tried, seen);
    View::Streams doubtful;
    for (const std::string& file : UnaccountedFiles(tried)) {
      if (std::string stream = view.StreamOf(file); streams.contains(stream))
        doubtful.insert(std::move(stream));
    }
    streams = std::move(doubtful);
  }
  return streams;
}

}  // namespace

Result<std::unique_ptr<Ledger>> AuditChangingStore(View* view, const Pass& pass) {
  Ledger seen;
  for (int attempt = 1;; ++attempt) {
    const auto hopeless = view != nullptr ? TryChangingStreams(*view, pass, seen) : View::Streams();
    ATREST_TRY(hopeless.status());
    auto ledger = std::make_unique<Ledger>();
    ATREST_TRY(pass(*ledger, {}));
    if (view == nullptr) return ledger;
    CarryExposures(seen, *ledger);
    const auto doubts = HasFailed(*ledger) ? std::set<std::string>() : UnaccountedFiles(*ledger);
    if (!doubts.empty() || view->has_recent_writes()) view->Compare(!doubts.empty());
    const auto may_be_passing = [&](const std::string& file) {
      return view->IsOutdated(file) && !hopeless.value().contains(view->StreamOf(file));
    };
    if (attempt < kWholePassesMax && std::ranges::any_of(doubts, may_be_passing)) {
      CarryExposures(*ledger, seen);
      view->TakeAgain();
      continue;
    }
    if (view->is_in_use())
      ledger->NoteLimit(
          "The store is in use. What its server wrote during the audit was not read.");
    return ledger;
  }
}

}  // namespace atrest::audit
