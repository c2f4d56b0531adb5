// `atrest inspect` for an SQL store.
// Errors: CommandError. Threads: one.
#pragma once

#include "harness/cli/command.h"
#include "harness/cli/tools/sql/input.h"

namespace atrest::cli {

struct SqlInspection {
  SqlQuestion question = {};
  bool json = false;
  bool messages = false;
  bool payloads = false;
  bool check = false;
};

verdict::ExitCode InspectSql(const SqlInput& input, const SqlInspection& inspection);

}  // namespace atrest::cli
