#include "harness/conformance/decide/policy/defect_match.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/history_facts.h"

namespace atrest::policy {
namespace {

using suite::DefectForm;
using verdict::Bound;
using verdict::Effect;
using verdict::Finding;
using verdict::Impact;

// The history as one stream has experienced it, from its creation to the step of a finding.
class StreamHistory {
 public:
  // REQUIRES: the history has the step.
  StreamHistory(const verdict::History& history, size_t step, std::string stream,
                const Impact& impact)
      : events_(history.events), stream_(std::move(stream)), impact_(impact), last_(step) {
    for (size_t at = 0; at <= last_; ++at) {
      if (Has(at, scenario::kCreatedFact)) first_ = at;
    }
  }

  size_t last() const { return last_; }

  bool Has(size_t at, const std::string& fact) const {
    if (fact.starts_with('!')) return !Has(at, fact.substr(1));
    if (at >= impact_.facts_from && impact_.facts.contains(fact)) return true;
    const auto stream = events_[at].streams.find(stream_);
    if (stream == events_[at].streams.end()) return false;
    if (fact == "has_consumer" && !impact_.consumer.empty())
      return stream->second.contains(scenario::kConsumerFact + impact_.consumer);
    return stream->second.contains(fact) || events_[at].facts.contains(fact);
  }

  bool Meets(size_t at, const suite::Condition& condition) const {
    return std::ranges::all_of(condition, [&](const std::vector<std::string>& alternatives) {
      return std::ranges::any_of(alternatives, [&](const auto& fact) { return Has(at, fact); });
    });
  }

  // The steps that meet the last condition after all the others have been met in order.
  std::vector<size_t> Triggers(const std::vector<suite::Condition>& conditions) const {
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
    const std::string intact = impact_.consumer.empty()
                                   ? scenario::kIntactFact
                                   : scenario::kIntactConsumerFact + impact_.consumer;
    size_t starts = 0;
    size_t survived = 0;
    for (size_t at = trigger; at < last_; ++at) {
      if (Has(at, "start") && !Has(at, "unreadable")) ++starts;
      // A read shows only the leader's replica, and another may lead later in the same run.
      if (Has(at, intact) && starts > 0) survived = starts - (Has(at, "replicated") ? 1 : 0);
    }
    return survived;
  }

  bool HasLogged(size_t trigger, const std::string& text) const {
    const auto has_text = [&](const std::string& line) { return line.find(text) != line.npos; };
    for (size_t at = trigger; at <= last_; ++at) {
      if (std::ranges::any_of(events_[at].warnings, has_text)) return true;
    }
    return std::ranges::any_of(impact_.warnings, has_text);
  }

  bool IsWithin(const std::vector<std::vector<Bound>>& harm, size_t trigger) const {
    const auto holds = [&](Bound bound) {
      if (bound == Bound::kWrittenBefore) return impact_.last_step < trigger;
      if (bound == Bound::kWrittenAfter) return impact_.first_step >= trigger;
      // No step creates the consumers of a stream that no step has created.
      if (bound == Bound::kConsumer) return stream_.empty() || Has(trigger, "has_consumer");
      return bound == Bound::kStream || impact_.bounds.contains(bound);
    };
    return std::ranges::all_of(harm, [&](const std::vector<Bound>& bounds) {
      return !verdict::IsBoundOf(bounds.front(), impact_.effect) ||
             std::ranges::any_of(bounds, holds);
    });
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
  const Impact& impact_;
  size_t first_ = 0;
  const size_t last_;
};

// One impact of a finding, and what explains it.
struct FindingPart {
  const Finding& finding;
  size_t index;  // Of the finding.
  Impact impact;
  const suite::Defect* defect = nullptr;
  const DefectForm* form = nullptr;
  std::set<std::string> exceeded = {};  // The defects that lack only a wider bound to explain it.
  size_t trigger = 0;                   // The step that has caused it, according to `form`.
};

bool Describes(const DefectForm& form, const FindingPart& part) {
  if (std::ranges::contains(form.effects, part.impact.effect)) return true;
  if (part.impact.effect != Effect::kNone) return false;
  const Finding& finding = part.finding;
  return std::ranges::contains(form.requirements, finding.requirement) ||
         std::ranges::any_of(form.failures, [&](const suite::FactPattern& pattern) {
           return pattern.Matches(finding, {.any_further_effect = true});
         });
}

// Of several forms that fit, the best needs no shrinking, and has the most conditions.
std::pair<bool, size_t> PrecisionOf(const DefectForm& form) {
  size_t conditions = form.step.size() + (form.logs.empty() ? 0 : 1);
  for (const suite::Condition& condition : form.history) conditions += condition.size();
  return {!form.needs_shrinking, conditions};
}

bool DestroysStream(const FindingPart& part) {
  return part.form != nullptr && part.impact.effect != Effect::kStreamUnavailable &&
         part.impact.facts.empty() &&
         std::ranges::contains(part.form->harm, std::vector{Bound::kStream});
}

class DefectMatcher {
 public:
  DefectMatcher(const DefectCandidates& candidates, const verdict::History& history)
      : candidates_(candidates), history_(history) {}

  void Match(FindingPart& part) const {
    if (!IsInHistory(part.finding)) return;
    for (const suite::Defect& defect : candidates_.defects) {
      for (const DefectForm& form : defect.signature) {
        if (!Describes(form, part) || !IsCandidate(defect, form)) continue;
        size_t trigger = 0;
        const Fit fit = FitOf(form, part, candidates_.needs_logs || !IsCited(defect), trigger);
        if (fit == Fit::kLarger) part.exceeded.insert(defect.id);
        const bool is_better = part.form == nullptr || PrecisionOf(form) > PrecisionOf(*part.form);
        if (fit != Fit::kWithin || !is_better) continue;
        part.defect = &defect;
        part.form = &form;
        part.trigger = trigger;
      }
    }
  }

  // Whether `part` only shows again that `cause` has destroyed its stream, or an origin of it.
  // An exposed secret is never a consequence, and neither is the harm to another store.
  bool IsConsequence(const FindingPart& part, const FindingPart& cause) const {
    const Impact& impact = part.impact;
    const size_t step = part.finding.step;
    if (impact.stream.empty() || !IsInHistory(part.finding) || !impact.facts.empty() ||
        part.exceeded.contains(cause.defect->id) ||
        verdict::HarmOf(part.finding) == verdict::Harm::kExposure)
      return false;
    const StreamHistory own(history_, step, impact.stream, impact);
    const bool is_gone = impact.effect == Effect::kStreamLost;
    // The reading at a start shows the destruction before the next read does.
    if (impact.stream == cause.impact.stream && IsHeldToEnd(part.finding.check) && !is_gone &&
        step >= cause.trigger && step < cause.finding.step)
      return true;
    if (impact.stream == cause.impact.stream)
      return (!is_gone || cause.impact.effect == Effect::kStreamLost) &&
             own.IsUnsettledSince(cause.finding.step);
    return !is_gone && impact.effect != Effect::kConsumerLost && cause.finding.step <= step &&
           own.Has(step, scenario::kOriginFact + cause.impact.stream);
  }

 private:
  enum class Fit { kNone, kLarger, kWithin };

  bool IsInHistory(const Finding& finding) const { return finding.step < history_.events.size(); }
  bool IsCited(const suite::Defect& defect) const { return candidates_.cited.contains(defect.id); }

  // A release that has the defect has only its own forms, even if a list cites the defect.
  bool IsCandidate(const suite::Defect& defect, const DefectForm& form) const {
    if (!defect.tied.empty() && !IsCited(defect)) return false;
    if (form.needs_many_streams && !candidates_.has_many_streams) return false;
    bool is_affected = false;
    for (const std::string& text : candidates_.releases) {
      if (!defect.Affects(text)) continue;
      const auto release = suite::ReleaseIn(text);
      const auto contains = [&](const suite::ReleaseRange& range) {
        return release && range.Contains(release->numbers);
      };
      if (form.releases.empty() || std::ranges::any_of(form.releases, contains)) return true;
      is_affected = true;
    }
    return IsCited(defect) && !is_affected;
  }

  // Any stream can bring the whole server down, so such a finding is tried with each of them.
  std::vector<std::string> StreamsFor(const FindingPart& part) const {
    std::vector<std::string> streams;
    if (part.impact.stream.empty()) {
      for (const auto& [name, facts] : history_.events[part.finding.step].streams)
        streams.push_back(name);
      return streams;
    }
    const bool is_known = std::ranges::any_of(history_.events, [&](const verdict::Event& event) {
      return event.streams.contains(part.impact.stream);
    });
    return {is_known ? part.impact.stream : ""};
  }

  Fit FitOf(const DefectForm& form, const FindingPart& part, bool needs_log,
            size_t& fitting_trigger) const {
    // Only a client's read can show that a trigger has passed without its effect.
    const bool is_seen_by_client = part.finding.file.empty() && !part.impact.stream.empty();
    Fit fit = Fit::kNone;
    for (const std::string& stream : StreamsFor(part)) {
      const StreamHistory history(history_, part.finding.step, stream, part.impact);
      if (!history.Meets(history.last(), form.step)) continue;
      for (const size_t trigger : history.Triggers(form.history)) {
        const bool is_spent = is_seen_by_client && !form.history.empty() &&
                              history.StartsSurvived(trigger) > form.delay;
        const auto is_logged = [&](const auto& text) { return history.HasLogged(trigger, text); };
        const bool lacks_log =
            needs_log && !form.logs.empty() && std::ranges::none_of(form.logs, is_logged);
        if (is_spent || lacks_log) continue;
        fitting_trigger = trigger;
        if (history.IsWithin(form.harm, trigger)) return Fit::kWithin;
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
  std::vector<FindingPart> parts;
  for (size_t i = 0; i < findings.size(); ++i) {
    const Finding& finding = *findings[i];
    if (finding.impacts.empty()) parts.push_back({finding, i, scenario::OwnerOfFile(finding.file)});
    for (const Impact& impact : finding.impacts) parts.push_back({finding, i, impact});
  }
  std::vector<const FindingPart*> causes;
  for (FindingPart& part : parts) {
    matcher.Match(part);
    if (DestroysStream(part)) causes.push_back(&part);
  }
  std::vector<DefectMatch> matches;
  for (const FindingPart& part : parts) {
    const auto cause = std::ranges::find_if(causes, [&](const FindingPart* other) {
      return part.defect == nullptr && matcher.IsConsequence(part, *other);
    });
    const FindingPart& explained = cause == causes.end() ? part : **cause;
    if (part.index == matches.size()) matches.push_back({explained.defect});
    DefectMatch& match = matches.back();
    if (explained.defect == nullptr) {
      match = {};
    } else if (match.defect != nullptr && explained.form->needs_shrinking) {
      match.needs_shrinking = true;
    }
  }
  return matches;
}

}  // namespace atrest::policy
