// The part of `atrest inspect` that reports on a JetStream store.
// Errors: CommandError. Threads: one, and the workers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/command.h"
#include "harness/stores/format.h"
#include "harness/stores/keys/given_key.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::cli {

struct JetStreamInspection {
  std::string directory;
  std::vector<std::string> server_options = {};
  std::vector<keys::GivenKey> keys = {};
  std::optional<analysis::Releases> releases = {};
  stores::Workers workers = {};
  bool json = false;
  bool messages = false;
  bool payloads = false;
  bool check = false;
};

verdict::ExitCode InspectJetStream(const JetStreamInspection& inspection);

}  // namespace atrest::cli
