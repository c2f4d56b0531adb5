#include "harness/conformance/policy/same_failure.h"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/policy/known_failures.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/message_pattern.h"

namespace atrest::policy {
namespace {

using verdict::Effect;
using verdict::Finding;
using verdict::Impact;

// Harm that is within one of these bounds is smaller, although its sequences are the same.
constexpr std::string_view kMildBounds[] = {"one_node", "some_nodes", "once", "blocks_kept",
                                            "damaged_files"};

// Ports, times, checksums and nonces are long, whereas counts and sequences are short. The names
// that a server makes up, as for the consumers of MQTT, are long and mix both cases.
bool LooksRandom(std::string_view token) {
  constexpr size_t kNumberMin = 5;
  constexpr size_t kNameMin = 8;
  if (token.starts_with("0x")) token.remove_prefix(2);
  if (token.find_first_not_of("0123456789abcdef") == token.npos) return token.size() >= kNumberMin;
  const auto is_small = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  const auto digits =
      static_cast<size_t>(std::ranges::count_if(token, [](char c) { return c <= '9'; }));
  return token.size() >= kNameMin &&
         (digits >= kNumberMin || (std::ranges::any_of(token, is_small) &&
                                   std::ranges::any_of(token.substr(1), is_capital)));
}

std::string WithoutRandomTokens(std::string_view word) {
  const auto is_part = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  std::string kept;
  while (!word.empty()) {
    const auto size = static_cast<size_t>(std::ranges::find_if_not(word, is_part) - word.begin());
    const std::string_view token = word.substr(0, std::max<size_t>(size, 1));
    // The payloads of a series end in their number.
    kept += LooksRandom(token) && !kept.ends_with('#') ? "*" : token;
    word.remove_prefix(token.size());
  }
  return kept;
}

// Quoted bytes that are not text, such as a ciphertext.
void EraseQuotedBytes(std::string& message) {
  for (size_t open = message.find('"'); open != std::string::npos;) {
    size_t close = open + 1;
    while (close < message.size() && message[close] != '"') close += message[close] == '\\' ? 2 : 1;
    if (message.find("\\x", open) < close) {
      message.erase(open + 1, close - open - 1);
      close = open + 1;
    }
    open = message.find('"', close + 1);
  }
}

// Any node may lead, a repetition has longer time limits, and Raft groups have random names.
std::string StableWord(const std::string& previous, const std::string& word, bool is_on_disk) {
  if (previous == "node" || previous == "within" || (is_on_disk && previous == "at")) return "*";
  if (word.find("/_js_/") != std::string::npos) return verdict::MessagePattern(word);
  const size_t store = word.find("/jetstream/");
  return WithoutRandomTokens(store == std::string::npos ? word : word.substr(store));
}

// The message without what differs between two executions of one server. Names, counts and
// sequences stay, because they may be all that says where the harm is and how large.
std::string StableTextOf(const Finding& finding) {
  std::string message = finding.message;
  if (message.starts_with(kBeyond)) message.erase(0, message.find(": ") + 2);
  // The words before a crash's symptom name the last call, which varies with the server's threads.
  if (finding.crash) message.erase(0, message.find(": ") + 1);
  EraseQuotedBytes(message);
  std::istringstream words(message);
  std::string text;
  for (std::string previous, word; words >> word; previous = word)
    text += StableWord(previous, word, finding.oracle == verdict::Oracle::kDisk) + ' ';
  return text;
}

bool HasKnownExtent(const Impact& impact) {
  return !impact.sequences.empty() || impact.effect == Effect::kStreamLost ||
         impact.effect == Effect::kConsumerLost || impact.effect == Effect::kStreamUnavailable;
}

bool IsNoLarger(const Impact& impact, const Impact& other) {
  return std::ranges::includes(other.sequences, impact.sequences) &&
         std::ranges::all_of(kMildBounds, [&](std::string_view bound) {
           return impact.bounds.contains(bound) || !other.bounds.contains(bound);
         });
}

// Whether reports show `reported` in the place of what the survey has `seen`.
bool Represents(const Finding& reported, const Finding& seen) {
  if (reported.crash && seen.crash) return reported.crash->group == seen.crash->group;
  if (verdict::HarmOf(seen) == verdict::Harm::kExposure)
    return reported.requirement == seen.requirement;
  return reported.oracle != verdict::Oracle::kDisk ||
         verdict::HarmOf(reported) != verdict::Harm::kExposure;
}

}  // namespace

FailureComparison::FailureComparison(const verdict::Verdict& own, const verdict::Verdict& other)
    : own_(own), other_(other), own_parts_(PartsOf(own)), other_parts_(PartsOf(other)) {
  const std::vector<Failure> reported = FailuresOf(own);
  for (const Finding& seen : own.survey) {
    const auto is_it = [&](const Failure& failure) {
      const Finding& finding = failure.finding();
      return finding.step == seen.step && finding.message == seen.message &&
             finding.impacts == seen.impacts;
    };
    if (std::ranges::none_of(reported, is_it) && !IsInOther(seen)) excess_.push_back(&seen);
  }
}

FailureComparison::Parts FailureComparison::PartsOf(const Finding& finding) {
  if (!verdict::HasEffect(finding)) return {{StableTextOf(finding), Part{&finding, nullptr}}};
  Parts parts;
  for (const Impact& impact : finding.impacts) {
    std::string key = verdict::NameIn(verdict::kEffects, impact.effect);
    key += '\n' + impact.stream + '\n' + WithoutRandomTokens(impact.consumer) + '\n';
    // The trials of one step differ in the damage that they do.
    if (!finding.crash) key += Join(impact.facts);
    if (impact.effect == Effect::kNone) {
      key += verdict::MessagePattern(StableTextOf(finding));  // The other impacts give the extent.
    } else if (!HasKnownExtent(impact)) {
      key += StableTextOf(finding);
    }
    parts.emplace(std::move(key), Part{&finding, &impact});
  }
  return parts;
}

FailureComparison::Parts FailureComparison::PartsOf(const verdict::Verdict& verdict) {
  Parts parts;
  for (const Failure& failure : FailuresOf(verdict)) parts.merge(PartsOf(failure.finding()));
  for (const Finding& seen : verdict.survey) parts.merge(PartsOf(seen));
  return parts;
}

std::vector<size_t> FailureComparison::StepsThatShow(const Parts::value_type& sought,
                                                     const Parts& parts) {
  const auto& [finding, impact] = sought.second;
  std::vector<size_t> steps;
  for (auto [at, end] = parts.equal_range(sought.first); at != end; ++at) {
    const Part& part = at->second;
    const bool needs_worse_crash =
        finding->crash && part.finding->crash && part.finding->crash->model > finding->crash->model;
    if (!needs_worse_crash && (impact == nullptr || IsNoLarger(*impact, *part.impact)))
      steps.push_back(part.finding->step);
  }
  return steps;
}

bool FailureComparison::IsInOther(const Finding& finding) const {
  return std::ranges::all_of(PartsOf(finding), [&](const Parts::value_type& part) {
    const std::vector<size_t> steps = StepsThatShow(part, other_parts_);
    // The server's timers decide in which step a file is written.
    if (finding.oracle == verdict::Oracle::kDisk && part.second.impact == nullptr)
      return !steps.empty();
    if (std::ranges::count(steps, finding.step) == 0) return false;
    // What was gone earlier says nothing about this step, unless each step has its own store.
    const bool has_own_store = finding.crash || finding.oracle == verdict::Oracle::kExperiment;
    return has_own_store ||
           std::ranges::min(steps) >= std::ranges::min(StepsThatShow(part, own_parts_));
  });
}

std::string FailureComparison::ExcessOf(const Failure& failure) const {
  const Finding& finding = failure.finding();
  if (own_.unobserved && !other_.unobserved) return own_.unobserved->why;
  const bool has_accepted_defect = finding.message.starts_with(kBeyond);
  for (const Finding* seen : excess_) {
    if (Represents(finding, *seen) && !(has_accepted_defect && !seen->defect.empty()))
      return seen->crash ? verdict::SeenOf(*seen) : seen->message;
  }
  return "";
}

}  // namespace atrest::policy
