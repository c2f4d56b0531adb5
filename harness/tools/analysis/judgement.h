// The analyses of a store and of the new store that a verb has written from it, and what follows
// from both for the verb's report and its exit code.
// Threads: values.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

struct Judgement {
  std::optional<Analysis> input = {};
  std::optional<Analysis> output = {};
  // The findings of the input that the new store does not settle, although its own analysis cannot
  // show them.
  Findings carried_over = {};

  // Sets `input`, and carries over what was not understood there.
  void SetInput(Analysis analysis);
  // Adds a doubt if the new store keeps the messages of FINDING although they may have been gone.
  void NoteKeptMessages(const Finding& finding);
  bool is_safe() const;
  bool IsOutputNotSafe() const;
  // Returns null unless the analysis of the new store has a finding with this ID.
  const Finding* FindInOutput(const char* id) const;
  // Paragraphs on what is not safe, and on the messages that expire at the first start.
  std::string Text(bool is_verbose = false) const;
  // Adds the members "analysis", "output_analysis" and "carried_over" to REPORT, and a sentence for
  // each finding that is not safe to its array "to_check".
  void AddTo(nlohmann::ordered_json& report) const;
};

}  // namespace atrest::analysis
