#include "harness/conformance/cases/suite/fact_pattern.h"

#include <algorithm>
#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/split.hpp>
#include <charconv>
#include <iomanip>
#include <set>
#include <sstream>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/scenario/library_wording.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/message_pattern.h"
#include "harness/scenario/verdict/stable_text.h"
#include "reference/base/utf8.h"

namespace atrest::suite {
namespace {

using verdict::Effect;
using verdict::Finding;
using verdict::Impact;

// In the order in which they are printed.
constexpr const char* kFactNames[] = {"beyond", "symptom", "stream",  "consumer", "messages",
                                      "file",   "model",   "trigger", "evidence"};

std::string RequirementOf(const Finding& finding) {
  return finding.requirement.empty() ? "-" : finding.requirement;
}

std::string SymptomOf(const Finding& finding) {
  std::string word = finding.symptom.empty() ? "other" : ToLower(finding.symptom);
  std::ranges::replace_if(word, [](char c) { return c == ' ' || c == ','; }, '_');
  return report::Printable(word);
}

// A failure without an effect has its symptom in that place.
std::string EffectOf(const Impact& impact, const Finding& finding) {
  return impact.effect == Effect::kNone ? SymptomOf(finding)
                                        : verdict::NameIn(verdict::kEffects, impact.effect);
}

std::vector<Impact> ImpactsOf(const Finding& finding) {
  return finding.impacts.empty() ? std::vector<Impact>(1) : finding.impacts;
}

uint64_t ExtentOf(const Impact& impact, const Finding& finding) {
  return std::max<uint64_t>(impact.sequences.size(), finding.count);
}

std::vector<std::string> ItemsOf(const std::string& list) {
  std::vector<std::string> all;
  return boost::split(all, list, boost::is_any_of(","));
}

bool MatchesOneOf(const std::string& patterns, const std::string& text) {
  return std::ranges::any_of(ItemsOf(patterns), [&](const std::string& pattern) {
    return MatchesGlob(pattern, report::Printable(text));
  });
}

// Beside others, an impact without an effect and a stream only marks harm that has no measure.
bool IsPlaceholder(const Impact& impact, const Finding& finding) {
  return impact.effect == Effect::kNone && impact.stream.empty() && verdict::HasEffect(finding);
}

// A server makes up the names of some consumers.
std::string ConsumerPattern(const std::string& name) {
  std::string pattern = verdict::StableText(name);
  if (pattern.ends_with(' ')) pattern.pop_back();
  return pattern;
}

std::string AsAlternatives(const std::set<std::string>& names) {
  std::string all;
  for (std::string name : names) {
    std::ranges::replace(name, ',', '?');
    all += (all.empty() ? "" : ",") + name;
  }
  return all;
}

// Here one effect stands for harm of different gravity, or with different causes.
bool NeedsSymptom(const Finding& finding) {
  return verdict::HasEffect(finding) && (finding.oracle == verdict::Oracle::kCrash ||
                                         finding.oracle == verdict::Oracle::kReplicas ||
                                         finding.impacts.front().effect == Effect::kWrongNumber);
}

}  // namespace

Result<FactPattern> FactPattern::Parse(const std::string& text) {
  FactPattern pattern;
  std::istringstream words(text);
  std::string effects;
  if (!(words >> pattern.requirement_ >> effects) || effects.contains('='))
    return Status(Code::kInvalid, "a requirement and an effect must come before the other facts");
  pattern.effects_ = ItemsOf(ToLower(effects));
  for (std::string name; std::getline(words >> std::ws, name, '=');) {
    name = ToLower(name);
    if (!std::ranges::contains(kFactNames, name))
      return Status(Code::kInvalid, "there is no fact \"" + report::Printable(name) + '"');
    std::string value;
    if (words.peek() == ' ' || !(words >> std::quoted(value)))
      return Status(Code::kInvalid, "the fact " + name + " has no value, or an open quote");
    if (!pattern.facts_.emplace(name, value).second)
      return Status(Code::kInvalid, "the fact " + name + " is given twice");
  }
  if (!pattern.Has("messages")) return pattern;
  std::vector<uint64_t>& bounds = pattern.messages_max_;
  for (const std::string& item : ItemsOf(pattern.facts_.at("messages"))) {
    const char* const end = item.data() + item.size();
    const auto read = std::from_chars(item.data(), end, bounds.emplace_back());
    if (read.ec != std::errc() || read.ptr != end)
      return Status(Code::kInvalid, "the fact messages must be a number");
  }
  if (bounds.size() == 1) bounds.resize(pattern.effects_.size(), bounds.front());
  if (bounds.size() != pattern.effects_.size())
    return Status(Code::kInvalid, "the fact messages needs one number, or one for each effect");
  return pattern;
}

FactPattern FactPattern::Of(const Finding& finding, Reach reach) {
  FactPattern pattern;
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) pattern.facts_[name] = report::Printable(value);
  };
  std::map<std::string, uint64_t> extents;  // By the effect.
  std::set<std::string> streams;
  std::set<std::string> consumers;
  for (const Impact& impact : ImpactsOf(finding)) {
    uint64_t& extent = extents[EffectOf(impact, finding)];
    extent = std::max(extent, ExtentOf(impact, finding));
    if (IsPlaceholder(impact, finding)) continue;
    streams.insert(impact.stream);
    consumers.insert(ConsumerPattern(impact.consumer));
  }
  pattern.requirement_ = RequirementOf(finding);
  for (const auto& [effect, extent] : extents) pattern.effects_.push_back(effect);
  add("beyond", finding.beyond_defect);
  if (NeedsSymptom(finding)) add("symptom", SymptomOf(finding));
  add("file", verdict::MessagePattern(FileOf(finding)));
  // The server's timers decide which secret a passing write holds.
  if ((!verdict::HasEffect(finding) || finding.crash) &&
      finding.check != verdict::Check::kRecordedWrites)
    add("evidence", verdict::MessagePattern(finding.evidence));
  // Many crashes lead to one symptom, and which is the simplest depends on timing.
  if (!finding.crash) add("trigger", finding.trigger);
  if (finding.crash && finding.crash->model != verdict::CrashModel::kKill)
    add("model", NameOf(finding.crash->model));
  if (reach == Reach::kAnyStreamAndExtent) return pattern;
  if (!streams.contains("")) add("stream", AsAlternatives(streams));
  if (!consumers.contains("")) add("consumer", AsAlternatives(consumers));
  const auto is_counted = [](const auto& item) { return item.second > 0; };
  if (reach == Reach::kAnyExtent || std::ranges::none_of(extents, is_counted)) return pattern;
  std::string bounds;
  for (const auto& [effect, extent] : extents) {
    pattern.messages_max_.push_back(extent);
    bounds += (bounds.empty() ? "" : ",") + std::to_string(extent);
  }
  add("messages", bounds);
  return pattern;
}

bool FactPattern::Allows(const char* name, const std::string& value) const {
  const auto fact = facts_.find(name);
  if (fact == facts_.end()) return true;
  const std::string shown = report::Printable(value);
  return MatchesGlob(fact->second, shown) ||
         MatchesGlob(fact->second, scenario::WithLibraryWordingOf(fact->second, shown));
}

bool FactPattern::Covers(const Impact& impact, const Finding& finding,
                         const Latitude& latitude) const {
  const auto effect = std::ranges::find_if(effects_, [&](const std::string& pattern) {
    return MatchesGlob(pattern, EffectOf(impact, finding));
  });
  if (effect == effects_.end()) return false;
  if (latitude.any_extent) return true;
  if (IsPlaceholder(impact, finding)) return !latitude.any_further_effect || !Has("stream");
  const auto index = static_cast<size_t>(effect - effects_.begin());
  return (!Has("stream") || MatchesOneOf(facts_.at("stream"), impact.stream)) &&
         (!Has("consumer") || MatchesOneOf(facts_.at("consumer"), impact.consumer)) &&
         (messages_max_.empty() || ExtentOf(impact, finding) <= messages_max_[index]);
}

bool FactPattern::Matches(const Finding& finding, const Latitude& latitude) const {
  if (!latitude.any_requirement && !MatchesGlob(requirement_, RequirementOf(finding))) return false;
  // A description of a defect must not accept its excess too.
  if (!finding.beyond_defect.empty() && !Has("beyond")) return false;
  if (!Allows("beyond", finding.beyond_defect) || !Allows("symptom", SymptomOf(finding)) ||
      !Allows("file", FileOf(finding)) || !Allows("trigger", finding.trigger) ||
      !Allows("model", finding.crash ? NameOf(finding.crash->model) : "") ||
      !Allows("evidence", finding.evidence))
    return false;
  const auto is_covered = [&](const Impact& impact) { return Covers(impact, finding, latitude); };
  const std::vector<Impact> impacts = ImpactsOf(finding);
  return latitude.any_further_effect ? std::ranges::any_of(impacts, is_covered)
                                     : std::ranges::all_of(impacts, is_covered);
}

std::string FactPattern::Print() const {
  std::ostringstream text;
  text << requirement_;
  for (const std::string& effect : effects_)
    text << (&effect == effects_.data() ? ' ' : ',') << effect;
  for (const char* name : kFactNames) {
    const auto fact = facts_.find(name);
    if (fact == facts_.end()) continue;
    text << ' ' << name << '=';
    if (fact->second.empty() || fact->second.find_first_of(" \"#") != std::string::npos) {
      text << std::quoted(fact->second);
    } else {
      text << fact->second;
    }
  }
  return text.str();
}

}  // namespace atrest::suite
