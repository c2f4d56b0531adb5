// Lets the model judge what two JetStream servers have answered in one execution. Harm that is
// rare may never show again, so it must be recognised where it is seen.
// Threads: one.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/defect_record.h"
#include "harness/conformance/decide/policy/difference.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::compare {

using Records = std::array<policy::DefectRecord, 2>;

inline constexpr char kExposure[] = "exposure";
// Only the other server shows this, as after damage, where the model promises nothing.
inline constexpr char kMissingMessages[] = "missing messages";

// All findings of one kind in one stream, at whichever steps they show.
struct Fault {
  std::string kind = {};    // "loss", "lost consumer", "exposure", "panic", "crash" or a symptom.
  std::string stream = {};  // It is empty for the whole server.
  uint64_t size = 0;        // Lost messages, stops with plaintext on disk, or 1.
  bool is_harm = false;
  std::string message = {};
  size_t side = 0;         // The server that has it; 0 is the left one.
  uint64_t tolerated = 0;  // The size on the other server.
};
std::vector<Fault> FaultsIn(const verdict::Verdict& verdict);

// The gravest fault that is larger on one side. Its kind is empty if there is none.
Fault GravestExcess(const std::array<std::vector<Fault>, 2>& faults);

// Exposures depend on timing, so they speak only about a difference in the files.
policy::Blames BlamesOf(const std::array<verdict::Verdict, 2>& verdicts, const Records& records,
                        bool is_on_disk);

// The steps that two servers have performed, with what each has shown.
class Transcript {
 public:
  using Seen = std::vector<verdict::Observation>;

  void Add(std::string history, scenario::Step step, std::array<Seen, 2> seen);
  size_t size() const { return entries_.size(); }

  // The model's verdict on one side's first `count` steps. Unless `history` is empty, those of
  // other histories are left out. `whole` gives the keys and the cluster.
  verdict::Verdict Judged(const scenario::Scenario& whole, const std::string& history, size_t count,
                          size_t side, driver::Driver& server) const;
  // If the last of these steps is a read that delivers less on one side, that side's fault.
  Fault MissingIn(size_t count, bool is_turned) const;

 private:
  struct Entry {
    std::string history;
    scenario::Step step;
    std::array<Seen, 2> seen;
  };
  std::vector<Entry> entries_;
};

// The model's verdict on answers that were recorded, as for a generated case. It has its history.
// A step that was not performed has no observation.
verdict::Verdict VerdictOfAnswers(const scenario::Scenario& scenario,
                                  const std::vector<const Transcript::Seen*>& answers,
                                  driver::Driver& server, bool has_trace);

}  // namespace atrest::compare
