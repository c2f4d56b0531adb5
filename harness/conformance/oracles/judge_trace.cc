// Keeps what reports show of a scenario's course: a line for each step, and the target's log.
#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/judge.h"
#include "harness/conformance/oracles/stan/kept_state.h"
#include "harness/conformance/oracles/trace.h"
#include "harness/scenario/kinds.h"

namespace atrest::judge {

void Judge::NoteLine(std::string line) {
  verdict_.trace.push_back(std::move(line));
  verdict_.trace_steps.push_back(now_ + 1);
}

void Judge::Note(const scenario::Step& step, const std::vector<verdict::Observation>& seen) {
  noted_ = now_ + 1;
  for (const verdict::Observation& one : seen) {
    std::string answer = Summarise(one);
    if (ciphertexts_.contains(now_)) answer = WithCiphertextsNamed(answer, ciphertexts_.at(now_));
    NoteLine((one.node.empty() ? "" : one.node + ": ") + scenario::Describe(step.action) + ": " +
             answer);
    NoteLog(one);
    NoteChange(step.action, one.node);
  }
}

void Judge::NoteChange(const scenario::Action& action, const std::string& node) {
  using namespace scenario;
  bool is_change = Is<Tamper, Interrupt, Kill, UseGolden, Database, Pause, Reload>(action);
  if (const auto* start = As<Start>(action)) {
    const auto last = last_settings_.find(last_settings_.contains(node) ? node : "");
    const auto differs = [&](const auto& it) { return it.second != start->settings; };
    is_change = node.empty() ? std::ranges::any_of(last_settings_, differs)
                             : last != last_settings_.end() && differs(*last);
    if (node.empty()) last_settings_.clear();
    last_settings_[node] = start->settings;
  }
  if (is_change) verdict_.changes.insert(now_ + 1);
}

void Judge::NoteLog(const verdict::Observation& seen) {
  for (const verdict::LogLine& line : seen.log)
    verdict_.log.push_back("[" + line.level + "] " + line.text);
}

void Judge::NoteCiphertexts(const verdict::Observation& seen) {
  const auto* read = std::get_if<verdict::Read>(&seen.outcome);
  if (read == nullptr || oracles_.streams() != nullptr) return;
  auto found = CiphertextsIn(*read, scenario_.keys);
  const KeptState* const kept = oracles_.kept();
  if (found.empty() && kept != nullptr && !target_.Info().observables().knows_layout)
    found = UndecryptedIn(*read, *kept);
  if (!found.empty()) ciphertexts_[now_] = std::move(found);
}

void Judge::NameCiphertexts(verdict::Finding& finding) const {
  const auto of_step = ciphertexts_.find(finding.step);
  if (of_step == ciphertexts_.end() || finding.oracle == verdict::Oracle::kNone ||
      finding.oracle == verdict::Oracle::kDisk || !finding.cause.empty())
    return;
  const std::string seen = verdict::SeenOf(finding);
  const DeliveredCiphertext& first = of_step->second.front();
  finding.seen = WithCiphertextsNamed(seen, of_step->second);
  if (finding.seen == seen)
    finding.seen += "; sequence " + std::to_string(first.sequence) + " is " + first.description;
}

}  // namespace atrest::judge
