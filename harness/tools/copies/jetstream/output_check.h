// Analyses what a tool has written, with the accounts and limits of the configuration that the user
// has given. The tool's report says which key, cipher and directory the server needs, and whether
// it must run alone, so those settings are taken to be right.
// Errors: a Status if the output cannot be read. Threads: those of the workers.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// Examines what was written to OUT, as a server with KEY and Question::output_config sees it. KEY
// is null for no key. The store of each copy is null.
Result<ExaminedStore> ExamineOutput(const OutFolder& out, const stores::NamedKey* key,
                                    const stores::Workers& workers,
                                    const analysis::Question& question);

// Whether Question::output_config is, or may be, that of a cluster's node.
bool IsForCluster(const analysis::Question& question);
struct ConfigurationDoubt {
  std::string text;
  bool prevents_start = false;
};
// Returns whole sentences if a server does not start with Question::output_config, or if its
// accounts and limits are unknown. Neither shows in the results of the other functions.
std::optional<ConfigurationDoubt> DoubtAboutConfiguration(const analysis::Question& question);
// Returns the findings by which the accounts and limits of Question::output_config keep a server
// from loading streams with these SETTINGS, which are by account and name.
Result<analysis::Findings> RefusedSettings(
    const std::map<std::pair<std::string, std::string>, std::string>& settings,
    const analysis::Question& question);

}  // namespace atrest::rescue
