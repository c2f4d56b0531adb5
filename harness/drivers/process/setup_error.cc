#include "harness/drivers/process/setup_error.h"

#include <mutex>

#include "harness/drivers/process/disk_watch.h"

namespace atrest::driver {
namespace {

struct KeptSetupError {
  std::mutex mutex;
  bool is_wanted = false;
  Status first;
};

// It is never destroyed, because threads of libnats may outlive main.
KeptSetupError& TheKeptSetupError() {
  static auto* const kKept = new KeptSetupError();
  return *kKept;
}

void ResetSetupError(bool is_wanted) {
  KeptSetupError& kept = TheKeptSetupError();
  const std::lock_guard lock(kept.mutex);
  kept.is_wanted = is_wanted;
  kept.first = Status();
}

}  // namespace

SetupErrorScope::SetupErrorScope() { ResetSetupError(true); }

SetupErrorScope::~SetupErrorScope() { ResetSetupError(false); }

void NoteSetupError(const std::string& message) {
  KeptSetupError& kept = TheKeptSetupError();
  const std::lock_guard lock(kept.mutex);
  if (kept.is_wanted && kept.first.ok()) kept.first = Status(Code::kInvalid, message);
}

Status SetupError() {
  ATREST_TRY(DiskShortage());
  KeptSetupError& kept = TheKeptSetupError();
  const std::lock_guard lock(kept.mutex);
  return kept.first;
}

}  // namespace atrest::driver
