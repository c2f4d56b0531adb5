#include "harness/conformance/policy/defect_match.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/conformance/suite/glob.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/verdict/crash.h"

namespace atrest::policy {
namespace {

using suite::DefectForm;
using verdict::Finding;

verdict::Scope ScopeOfFinding(const Finding& finding) {
  return finding.scope ? *finding.scope : scenario::ScopeOfFile(finding.file);
}

// The history as one stream has experienced it, from its creation to the step of a finding.
class StreamHistory {
 public:
  // REQUIRES: the history has the step.
  StreamHistory(const verdict::History& history, size_t step, std::string stream,
                std::string consumer)
      : events_(history.events),
        stream_(std::move(stream)),
        consumer_(std::move(consumer)),
        last_(step) {
    for (size_t at = 0; at <= last_; ++at) {
      if (Has(at, scenario::kCreatedFact)) first_ = at;
    }
  }

  size_t last() const { return last_; }

  bool Has(size_t at, const std::string& fact) const {
    const auto stream = events_[at].streams.find(stream_);
    if (stream == events_[at].streams.end()) return false;
    if (fact == "has_consumer" && !consumer_.empty())
      return stream->second.contains(scenario::kConsumerFact + consumer_);
    return stream->second.contains(fact) || events_[at].facts.contains(fact);
  }

  bool Meets(size_t at, const suite::StepCondition& condition) const {
    return std::ranges::all_of(condition, [&](const std::vector<std::string>& alternatives) {
      return std::ranges::any_of(alternatives, [&](const auto& fact) { return Has(at, fact); });
    });
  }

  // The steps that meet the last condition after all the others have been met in order.
  std::vector<size_t> Triggers(const std::vector<suite::StepCondition>& conditions) const {
    if (conditions.empty()) return {0};
    std::vector<size_t> triggers;
    size_t next = 0;
    for (size_t at = first_; at <= last_; ++at) {
      if (!Meets(at, conditions[next])) continue;
      if (next + 1 == conditions.size()) {
        triggers.push_back(at);
      } else {
        ++next;
      }
    }
    return triggers;
  }

  // How many starts, from `trigger` on, a client has seen the stream or the consumer survive.
  size_t StartsSurvived(size_t trigger) const {
    const std::string intact =
        consumer_.empty() ? scenario::kIntactFact : scenario::kIntactConsumerFact + consumer_;
    size_t starts = 0;
    size_t survived = 0;
    for (size_t at = trigger; at < last_; ++at) {
      if (Has(at, "start") && !Has(at, "unreadable")) ++starts;
      if (Has(at, intact)) survived = starts;
    }
    return survived;
  }

  bool HasLogged(size_t trigger, const std::string& text) const {
    const auto has_text = [&](const std::string& line) { return line.find(text) != line.npos; };
    for (size_t at = trigger; at <= last_; ++at) {
      if (std::ranges::any_of(events_[at].warnings, has_text)) return true;
    }
    return false;
  }

  // Whether the stream has been neither created anew nor read without a fault after `step`.
  bool IsUnsettledSince(size_t step) const {
    for (size_t at = step + 1; at < last_; ++at) {
      if (Has(at, scenario::kIntactFact)) return false;
    }
    return first_ <= step && step <= last_;
  }

 private:
  const std::vector<verdict::Event>& events_;
  const std::string stream_;
  const std::string consumer_;
  size_t first_ = 0;
  const size_t last_;
};

bool HasWordsOf(const DefectForm& form, const Finding& finding) {
  const bool has_bare = finding.crash && !finding.crash->bare_message.empty();
  return std::ranges::count(form.requirements, finding.requirement) > 0 ||
         std::ranges::any_of(form.messages, [&](const std::string& pattern) {
           return suite::MatchesGlob(pattern, finding.message) ||
                  (has_bare && suite::MatchesGlob(pattern, finding.crash->bare_message));
         });
}

// The disk oracle does not say which messages are missing. What clients then read is bounded.
bool IsWithin(const suite::HarmBound& harm, const verdict::Scope& scope, size_t trigger) {
  if (harm.one_stream && scope.has_other_streams) return false;
  if (!scope.lost) return true;
  const verdict::LostMessages& lost = *scope.lost;
  return (!harm.one_block || lost.fit_one_block) && (!harm.oldest || lost.are_oldest) &&
         (!harm.not_newest || !lost.include_newest) &&
         (!harm.written_before || lost.last_step < trigger) &&
         (!harm.written_after || lost.first_step >= trigger);
}

class DefectMatcher {
 public:
  DefectMatcher(const DefectCandidates& candidates, const verdict::History& history)
      : candidates_(candidates), history_(history) {}

  struct Matched {
    DefectMatch match = {};
    bool destroys_stream = false;
  };

  // A match that needs no shrinking is preferred.
  Matched Match(const Finding& finding) const {
    Matched best;
    if (!IsInHistory(finding)) return best;
    for (const suite::Defect& defect : candidates_.defects) {
      for (const DefectForm& form : defect.signature) {
        if (!HasWordsOf(form, finding) || !IsCandidate(defect, form)) continue;
        const Fit fit = FitOf(form, finding, IsCited(defect));
        if (fit == Fit::kLarger) best.match.exceeded = &defect;
        if (fit != Fit::kWithin) continue;
        const Matched matched = {{&defect, form.needs_shrinking}, form.harm.destroys_stream};
        if (!form.needs_shrinking) return matched;
        if (best.match.defect == nullptr) best = matched;
      }
    }
    if (best.match.defect != nullptr) best.match.exceeded = nullptr;
    return best;
  }

  // Whether `finding` only shows again that `cause` has destroyed its stream, or an origin of it.
  // An exposed secret is never a consequence, and neither is a crash.
  bool IsConsequence(const Finding& finding, const Finding& cause) const {
    const verdict::Scope scope = ScopeOfFinding(finding);
    const std::string destroyed = ScopeOfFinding(cause).stream;
    if (scope.stream.empty() || !IsInHistory(finding) || finding.crash ||
        verdict::HarmOf(finding) == verdict::Harm::kExposure)
      return false;
    const StreamHistory own(history_, finding.step, scope.stream, "");
    if (scope.stream == destroyed) return own.IsUnsettledSince(cause.step);
    return cause.step <= finding.step && own.Has(finding.step, scenario::kOriginFact + destroyed);
  }

 private:
  enum class Fit { kNone, kLarger, kWithin };

  bool IsInHistory(const Finding& finding) const { return finding.step < history_.events.size(); }
  bool IsCited(const suite::Defect& defect) const { return candidates_.cited.contains(defect.id); }

  bool IsCandidate(const suite::Defect& defect, const DefectForm& form) const {
    if (IsCited(defect)) return true;
    const auto has_form = [&](const std::string& text) {
      const auto release = suite::ReleaseIn(text);
      const auto contains = [&](const suite::ReleaseRange& range) {
        return release && range.Contains(release->numbers);
      };
      return defect.Affects(text) &&
             (form.releases.empty() || std::ranges::any_of(form.releases, contains));
    };
    return defect.tied.empty() && std::ranges::any_of(candidates_.releases, has_form);
  }

  // Any stream can bring the whole server down, so such a finding is tried with each of them.
  std::vector<std::string> StreamsFor(const Finding& finding, const verdict::Scope& scope) const {
    std::vector<std::string> streams;
    if (scope.stream.empty()) {
      for (const auto& [name, facts] : history_.events[finding.step].streams)
        streams.push_back(name);
      return streams;
    }
    const bool is_known = std::ranges::any_of(history_.events, [&](const verdict::Event& event) {
      return event.streams.contains(scope.stream);
    });
    return {is_known ? scope.stream : ""};
  }

  Fit FitOf(const DefectForm& form, const Finding& finding, bool is_cited) const {
    const verdict::Scope scope = ScopeOfFinding(finding);
    // Only a client's read can show that a trigger has passed without its effect.
    const bool is_seen_by_client = finding.file.empty() && !scope.stream.empty();
    Fit fit = Fit::kNone;
    for (const std::string& stream : StreamsFor(finding, scope)) {
      const StreamHistory history(history_, finding.step, stream, scope.consumer);
      if (!history.Meets(history.last(), form.step)) continue;
      for (const size_t trigger : history.Triggers(form.history)) {
        const bool is_spent = is_seen_by_client && !form.history.empty() &&
                              history.StartsSurvived(trigger) > form.delay;
        const bool lacks_log =
            !is_cited && !form.log.empty() && !history.HasLogged(trigger, form.log);
        if (is_spent || lacks_log) continue;
        if (IsWithin(form.harm, scope, trigger)) return Fit::kWithin;
        fit = Fit::kLarger;
      }
    }
    return fit;
  }

  const DefectCandidates& candidates_;
  const verdict::History& history_;
};

}  // namespace

std::vector<DefectMatch> MatchDefects(const DefectCandidates& candidates,
                                      const verdict::History& history,
                                      const std::vector<const Finding*>& findings) {
  const DefectMatcher matcher(candidates, history);
  std::vector<DefectMatch> matches;
  std::vector<size_t> destructive;
  for (const Finding* finding : findings) {
    const DefectMatcher::Matched matched = matcher.Match(*finding);
    if (matched.destroys_stream) destructive.push_back(matches.size());
    matches.push_back(matched.match);
  }
  for (size_t i = 0; i < findings.size(); ++i) {
    if (matches[i].defect != nullptr || matches[i].exceeded != nullptr) continue;
    const auto cause = std::ranges::find_if(destructive, [&](size_t index) {
      return matcher.IsConsequence(*findings[i], *findings[index]);
    });
    if (cause != destructive.end()) matches[i] = matches[*cause];
  }
  return matches;
}

}  // namespace atrest::policy
