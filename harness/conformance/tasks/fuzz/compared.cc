#include "harness/conformance/tasks/fuzz/compared.h"

namespace atrest::campaign {

void Compared::Add(const Compared& other) {
  for (const auto count :
       {&Compared::performed, &Compared::cases, &Compared::equal, &Compared::stored,
        &Compared::histories, &Compared::steps, &Compared::compared, &Compared::unreached,
        &Compared::unfinished, &Compared::unsteady, &Compared::unexamined})
    this->*count += other.*count;
  if (inconclusive.empty()) inconclusive = other.inconclusive;
  if (idle.empty()) idle = other.idle;
  notices.insert_range(other.notices);
  accepted.insert_range(other.accepted);
  trace.insert_range(other.trace);
}

// An early end leaves out the same steps of every round: the damage, the faults and the last reads.
std::string Compared::WhyInconclusive() const {
  if (!inconclusive.empty()) return inconclusive;
  if (equal > 0 && stored == 0) return idle;
  if (steps == 0 && unfinished > 0) return "no round had ended when the time was over";
  if (2 * compared < steps) return "less than half of the answers were compared";
  return 4 * unreached > steps ? "the rounds have ended before more than a quarter of their steps"
                               : "";
}

}  // namespace atrest::campaign
