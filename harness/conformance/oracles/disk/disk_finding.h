// What the disk oracle has against the bytes of a store: which check spoke, for which requirement,
// where, what was expected and what was seen. Findings of level MUST and SHOULD are broken promises
// of the format or of encryption; kInfo marks bytes and states that need no explanation by a fault
// (a torn tail after a kill, zero padding, what tampering left), so that nothing is passed over.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::disktruth {

enum class Check { kCanary, kRecords, kCipher, kNonces, kClear, kStructure, kHistory };
// "canary", "records", "cipher", "nonces", "clear", "structure", "history".
const char* NameOf(Check check);

struct Finding {
  Check check = Check::kClear;
  std::string requirement;  // an id of scenarios/requirements.json
  verdict::Level level = verdict::Level::kMust;
  std::string file;  // as the tree names it
  uint64_t offset = 0;
  std::string expected;
  std::string seen;
  std::string step;  // label of the look that found it
  verdict::Check reported_as = verdict::Check::kFiles;
  bool is_harmless = false;  // It loses and exposes nothing, whatever its requirement is about.
  const char* cause = "";    // As in verdict::Finding.
  std::optional<verdict::Impact> impact = {};  // Only checks of JetStream's history set it.
  verdict::Unparsed unparsed = verdict::Unparsed::kNothing;
  bool is_exposure = false;  // It is one, whatever its requirement is about.
  bool is_layout = false;    // As in verdict::Finding.
  std::string secret = {};  // For a text that was found, the description that the search was given.
  std::string written_to = {};  // For a recorded write, whose file may no longer exist.
  std::string symptom = {};     // As in verdict::Finding. Without one, the check names it.
  std::string evidence = {};    // Likewise. Without any, the secret is the evidence.
  uint64_t count = 0;           // As in verdict::Finding.
  bool is_encoded = false;      // The secret was not found as it is.
};
using Findings = std::vector<Finding>;

// "CHECK (REQUIREMENT) FILE at OFFSET: expected EXPECTED, seen SEEN", one line.
std::string Describe(const Finding& finding);

// The form in which it leaves the disk oracle, with that line as its message.
verdict::Finding ForVerdict(const Finding& finding);

}  // namespace atrest::disktruth
