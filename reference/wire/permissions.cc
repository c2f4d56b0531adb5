#include "reference/wire/permissions.h"

#include <algorithm>

#include "reference/wire/nats_subject.h"

namespace atrest::wire {
namespace {

// If a subject has rules for queues, they alone decide about its queue subscriptions.
bool RulesCover(const std::vector<SubjectRule>& rules, std::string_view subject,
                std::string_view queue = {}) {
  bool has_plain_rule = false;
  bool has_queue_rule = false;
  for (const SubjectRule& rule : rules) {
    if (!SubjectMatches(rule.subject, subject)) continue;
    if (rule.queue.empty()) {
      has_plain_rule = true;
    } else if (!queue.empty()) {
      has_queue_rule = true;
      if (rule.queue == queue) return true;
      if (IsValidSubscription(rule.queue) && SubjectMatches(rule.queue, queue)) return true;
    }
  }
  return has_plain_rule && !has_queue_rule;
}

bool RulesPermit(const SubjectRules& rules, std::string_view subject, std::string_view queue) {
  return (!rules.allow || RulesCover(*rules.allow, subject, queue)) &&
         !RulesCover(rules.deny, subject, queue);
}

}  // namespace

bool Permissions::MayPublish(std::string_view subject) const {
  return RulesPermit(publish, subject, {});
}

bool Permissions::MaySubscribe(std::string_view subject, std::string_view queue) const {
  return RulesPermit(subscribe, subject, queue);
}

bool Permissions::StartsFilter(std::string_view subscription) const {
  const auto is_open = [](std::string_view it) { return it == ">" || it.ends_with(".>"); };
  return !IsLiteralSubject(subscription) &&
         std::ranges::any_of(subscribe.deny, [&](const SubjectRule& rule) {
           return SubjectMatches(subscription, rule.subject) &&
                  (is_open(subscription) || !is_open(rule.subject));
         });
}

bool Permissions::MayReceive(std::string_view subject) const {
  return !RulesCover(subscribe.deny, subject);
}

}  // namespace atrest::wire
