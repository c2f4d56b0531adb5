// The task of `atrest audit`, and the statement about encryption that `atrest inspect` takes from
// it.
// Threads: one caller.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/tools/audit/report/report.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/tasks/task.h"

namespace atrest::tasks {

struct AuditTask {
  source::Request source = {};  // Its keys are the current one.
  std::vector<keys::GivenKey> retired_keys = {};
  audit::Policy policy = {};
  bool json = false;
  std::string html_file = {};
  std::vector<std::string> exclusions = {};
  // It is given the report before anything is printed.
  std::function<void(const audit::Report&)> on_report = [](const audit::Report&) {};
};

Ending Audit(AuditTask task, const Console& console);

// FOUND is the analysis of STORE. It spares reading the messages again if they are intact and
// alike.
audit::Statement EncryptionStatement(const source::Source& store, const source::Request& request,
                                     const source::Analyzed& found);

}  // namespace atrest::tasks
