// The properties of backups: a store that goes through `backup` and `restore` is served unchanged,
// and a backup that a real server has made exports what that server serves.
// Errors: a Status if servers could not be run or read; those of `call`.
// Threads: one.
#pragma once

#include <string>

#include "harness/conformance/testing/crosscheck/jetstream/deployment.h"
#include "harness/conformance/testing/crosscheck/tool.h"
#include "harness/conformance/testing/crosscheck/trial.h"

namespace atrest::crosscheck {

// Returns `source` as it is for the target of a restore: three nodes
// of the last release of the trial or of a later one. For nats-server 2.9 it is a single server.
Setup PlanRestore(const Setup& source, const Trial& trial, const Servers& servers);

// `backup` is the command up to its own options. `scratch` is a folder that does not exist yet.
Result<Disagreements> CheckBackupAndRestore(const Truth& truth, Words backup, const Setup& target,
                                            const ToolCall& call, const std::string& scratch,
                                            UseCounts& counts);

// Completes and runs the command `restore`, whose source has the streams of the first account.
Status RestoreTo(JetstreamDeployment& server, const scenario::Settings& settings, Words restore,
                 const ToolCall& call);
// Does the same with a new server, and returns what `target` then serves from `directory`.
Result<Served> RestoreAndRead(Words restore, const Setup& target, const std::string& directory,
                              const ToolCall& call);

// `store` is a copy that servers may change.
Result<Disagreements> CheckExportOfServerBackup(const Truth& truth, const Setup& setup,
                                                const std::string& store, const ToolCall& call);

}  // namespace atrest::crosscheck
