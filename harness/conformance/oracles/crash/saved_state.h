// A crash state on disk, with all that is needed to judge it again without a recording. Its folder
// holds the files of the state in store/, the workload with its keys in workload.json, and what the
// server owed in state.json.
// Errors: those of the file system; kInvalid for a folder that holds something else.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <string>

#include "harness/conformance/cases/crash/image.h"
#include "harness/conformance/oracles/crash/state_judge.h"
#include "harness/scenario/requirements.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/crash.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::crash {

struct SavedState {
  scenario::Scenario workload = {};
  size_t start_step = 0;  // The step whose settings the server had.
  Image image = {};
  Moment moment = {};
  Owed candidates = {};
  Owed held = {};  // See StateVerdict.
  StateJudge::Excused excused = {};
  // Of this, the model, the steps, the calls and the dropped data are saved.
  verdict::CrashExample example = {};
  std::string crash = {};  // See DescribeCrash in crash_text.h.
};

// It replaces an earlier saved state in FOLDER, but nothing else.
Status SaveState(const SavedState& state, env::FileSystem& files, const std::string& folder);

Result<SavedState> LoadState(env::FileSystem& files, const std::string& folder,
                             const scenario::Requirements& requirements);

}  // namespace atrest::crash
