// The rules for the subjects of accounts: mappings, exports, and imports, each of which needs an
// export that admits it.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/subjects.h"
#include "harness/tools/analysis/jetstream/config/config_lookup.h"
#include "harness/tools/analysis/jetstream/config/setting_check.h"
#include "harness/tools/analysis/jetstream/config/value_forms.h"
#include "reference/base/utf8.h"
#include "reference/options/config_value.h"

namespace atrest::analysis {
namespace {

using server::ConfigArray;
using server::ConfigMap;
using server::ConfigMember;
using server::ConfigValue;

constexpr int kLooserRulesSince = 10;
constexpr int kLeftAndRightSince = 15;
constexpr size_t kImportChainMax = 32;

bool IsValidMapping(const std::string& source, ConfigValue destinations) {
  return IsAcceptedByReference("mappings", {{source, std::move(destinations), {}}});
}

// Replaces each `*` with the reference to it, "$1" and so on.
std::string WithNumberedWildcards(const std::string& subject) {
  std::vector<std::string> tokens = nats::TokensOfSubject(subject);
  int count = 0;
  for (std::string& token : tokens) {
    if (token == "*") token = "$" + std::to_string(++count);
  }
  return Join(tokens, ".");
}

std::string WithoutReferences(const std::string& subject) {
  std::vector<std::string> tokens = nats::TokensOfSubject(subject);
  for (std::string& token : tokens) {
    if (token.starts_with("{{") || (token.size() > 1 && token[0] == '$' && token[1] <= '9'))
      token = "*";
  }
  return Join(tokens, ".");
}

// Later releases have more functions, and let a destination drop wildcards.
bool IsValidLaterDestination(const std::string& source, const std::string& subject) {
  std::vector<std::string> tokens = nats::TokensOfSubject(subject);
  for (std::string& token : tokens) {
    std::string call = ToLower(token);
    std::erase(call, ' ');
    for (const char* function : {"{{left(", "{{right(", "{{random(", "{{partition("}) {
      if (call.starts_with(function)) token = "x";
    }
  }
  for (auto i = std::ranges::count(nats::TokensOfSubject(source), "*"); i > 0; --i)
    tokens.insert(tokens.begin(), "$" + std::to_string(i));
  return IsValidMapping(source, {Join(tokens, ".")});
}

// Later releases also add up the weights for each cluster separately.
bool IsValidLaterMapping(const ConfigMember& mapping) {
  if (const auto* subject = std::get_if<std::string>(&mapping.value.data))
    return IsValidLaterDestination(mapping.key, *subject);
  const auto* list = std::get_if<ConfigArray>(&mapping.value.data);
  std::map<std::string, int64_t> weights;
  std::set<std::string> subjects;
  return std::ranges::all_of(list ? *list : ConfigArray{mapping.value}, [&](const auto& it) {
    const std::string subject = TextSettingIn(it, "dest destination");
    const auto weight = PercentIn(SectionIn(it, "weight"));
    return weight && (weights[TextSettingIn(it, "cluster")] += *weight) <= 100 &&
           subjects.insert(subject).second && IsValidLaterDestination(mapping.key, subject);
  });
}

void CheckMappings(const ConfigValue& owner, SettingProblems& problems) {
  for (const ConfigMember& mapping : SettingsOf(SectionIn(owner, "mappings maps"))) {
    if (IsValidMapping(mapping.key, mapping.value)) continue;
    if (IsValidLaterMapping(mapping)) {
      std::string text = ToLower(server::GoText(mapping.value));
      std::erase(text, ' ');
      const bool cuts = text.find("{{left(") != text.npos || text.find("{{right(") != text.npos;
      problems.recent.push_back(
          {"mappings." + mapping.key, cuts ? kLeftAndRightSince : kLooserRulesSince});
    } else {
      problems.Refuse("the mapping of " + mapping.key + " has an invalid subject or weight");
    }
  }
}

struct LinkExport {
  std::set<std::string> importers;  // If it is empty, all accounts may import.
  size_t account_position = 0;      // The token that must be the importer's name, from 1.
};

struct LinkImport {
  std::string exporter;
  std::string remote;  // The subject in the exporting account.
  std::string local;
};

// Streams and services are linked separately.
class LinkCheck {
 public:
  LinkCheck(const ConfigValue& file, const char* kind, SettingProblems& problems)
      : accounts_(AccountsIn(file)),
        kind_(kind),
        is_service_(kind_ == "service"),
        lacks_system_(IsOnIn(file, "no_system_account no_system no_sys_acc")),
        problems_(problems) {}

  void Run() {
    ForEach("exports", &LinkCheck::AddExport);
    ForEach("imports", &LinkCheck::AddImport);
    for (const auto& [account, imports] : imports_) {
      for (const LinkImport& it : imports) {
        std::set<std::string> visited = {account};
        if (!MayFormCycle(it, it.exporter, it.local, visited)) continue;
        problems_.doubts.push_back("the imports of the account " + account +
                                   ", which may form a cycle");
        return;
      }
    }
  }

 private:
  // A step returns what is wrong with the entry, or "".
  using Step = std::string (LinkCheck::*)(const std::string& account, const ConfigValue& entry);

  void ForEach(const std::string& list, Step step) {
    for (const ConfigMember& account : accounts_) {
      for (const ConfigValue& entry : ListSettingIn(account.value, list)) {
        const ConfigMember* link = SettingIn(entry, kind_);
        if (link == nullptr) continue;
        const std::string why = SettingIn(entry, is_service_ ? "stream" : "service")
                                    ? "is both a stream and a service"
                                    : (this->*step)(account.key, entry);
        if (why.empty()) continue;
        problems_.Refuse("the entry on line " + std::to_string(link->at.line) + " in the " + list +
                         " of the account " + account.key + " " + why);
      }
    }
  }

  void Doubt(const std::string& account, const std::string& what) {
    problems_.doubts.push_back(what + " in the account " + account);
  }

  std::string AddExport(const std::string& account, const ConfigValue& entry) {
    const std::string subject = TextSettingIn(entry, kind_);
    LinkExport& added = exports_[account][subject];
    for (const std::string& importer : TextsOf(SectionIn(entry, "accounts"))) {
      if (!std::ranges::contains(accounts_, importer, &ConfigMember::key))
        return "names the undefined account " + importer;
      added.importers.insert(importer);
    }
    const std::vector<std::string> tokens = nats::TokensOfSubject(subject);
    if (const int64_t at = NumberSettingIn(entry, "account_token_position").value_or(0); at != 0) {
      added.account_position = static_cast<size_t>(at);
      if (at < 0 || at > std::ssize(tokens) || tokens[added.account_position - 1] != "*")
        return "has no `*` at its account_token_position";
    }
    if (is_service_) return SettingIn(entry, "latency") ? LatencyError(account, entry) : "";
    if (SettingIn(entry, "threshold response_threshold response_max_time response_time"))
      Doubt(account, "a response threshold for a stream");
    return SettingIn(entry, "response response_type latency allow_trace")
               ? "has a setting of services"
               : "";
  }

  std::string LatencyError(const std::string& account, const ConfigValue& entry) {
    const ConfigValue& latency = SectionIn(entry, "latency");
    const std::string subject = TextSettingIn(entry, "latency") + TextSettingIn(latency, "subject");
    if (!nats::IsWellFormedSubject(subject) || nats::HasWildcardToken(subject) ||
        Exports(account, subject))
      return "needs a latency subject that is valid, literal and not exported";
    if (PercentIn(SectionIn(latency, "sampling")) == 0) return "samples 0% of the latencies";
    const std::string response = ToLower(TextSettingIn(entry, "response response_type"));
    if (!response.empty() && !response.starts_with("single"))
      return "tracks the latency of a service with several responses";
    if (lacks_system_) Doubt(account, "latency tracking without a system account");
    return "";
  }

  bool Exports(const std::string& account, const std::string& subject) {
    return std::ranges::any_of(
        exports_[account], [&](const auto& it) { return nats::CoversSubject(it.first, subject); });
  }

  // Unless an export has exactly the subject, a server asks any one of those that cover it.
  bool MayImport(const std::string& account, const LinkImport& link) {
    const std::map<std::string, LinkExport>& exports = exports_[link.exporter];
    const bool is_exact = exports.contains(link.remote);
    const std::vector<std::string> tokens = nats::TokensOfSubject(link.remote);
    std::set<bool> answers;
    for (const auto& [subject, it] : exports) {
      if (is_exact ? subject != link.remote : !nats::CoversSubject(subject, link.remote)) continue;
      const size_t at = it.account_position;
      answers.insert(at > 0 ? at <= tokens.size() && tokens[at - 1] == account
                            : it.importers.empty() || it.importers.contains(account));
    }
    if (answers.size() > 1) Doubt(account, "an import that only some matching exports admit");
    return answers.contains(true);
  }

  std::string AddImport(const std::string& account, const ConfigValue& entry) {
    const ConfigValue& origin = SectionIn(entry, kind_);
    LinkImport link{TextSettingIn(origin, "account"), TextSettingIn(origin, "subject"),
                    TextSettingIn(entry, "to")};
    if (!nats::IsWellFormedSubject(link.remote) || !MayImport(account, link))
      return "matches no export that admits this account";
    if (const std::string prefix = TextSettingIn(entry, "prefix");
        !is_service_ && !prefix.empty()) {
      if (nats::HasWildcardToken(prefix)) return "has a wildcard in its prefix";
      if (!link.local.empty()) Doubt(account, "an import with both `prefix` and `to`");
      link.local = prefix + (prefix.ends_with('.') ? "" : ".") + link.remote;
    }
    if (link.local.empty()) link.local = link.remote;
    if (nats::HasWildcardToken(link.remote)
            ? !IsValidMapping(link.remote, {WithNumberedWildcards(link.local)})
            : is_service_ && !nats::IsWellFormedSubject(link.local))
      return "has a local subject that is invalid or has other wildcards";
    link.local = WithoutReferences(link.local);
    for (const LinkImport& other : imports_[account]) {
      if (is_service_ ? other.local != link.local : other.remote != link.remote) continue;
      if (other.exporter == link.exporter) return "repeats an earlier import";
      if (is_service_) {
        problems_.recent.push_back(
            {"accounts." + account + ".imports (one subject twice)", kLooserRulesSince});
      }
    }
    imports_[account].push_back(std::move(link));
    return "";
  }

  // A server searches like this whenever it adds an import. Its result depends on the imports that
  // it has added before, in a random order, so this search includes all others.
  bool MayFormCycle(const LinkImport& added, const std::string& account, const std::string& subject,
                    std::set<std::string>& visited) {
    if (visited.size() >= kImportChainMax) return true;
    const auto imports = imports_.find(account);
    if (imports == imports_.end() || (!is_service_ && !Exports(account, subject))) return false;
    for (const LinkImport& it : imports->second) {
      if (&it == &added || !nats::SubjectsOverlap(subject, is_service_ ? it.remote : it.local))
        continue;
      if (visited.contains(it.exporter) || it.exporter == account) return true;
      visited.insert(account);
      const std::string& next = nats::CoversSubject(subject, it.local) ? it.local : subject;
      if (MayFormCycle(added, it.exporter, next, visited)) return true;
    }
    return false;
  }

  const ConfigMap accounts_;
  const std::string kind_;
  const bool is_service_;
  const bool lacks_system_;
  SettingProblems& problems_;
  std::map<std::string, std::map<std::string, LinkExport>> exports_;  // By account and subject.
  std::map<std::string, std::vector<LinkImport>> imports_;
};

}  // namespace

void CheckAccountSubjects(const ConfigValue& file, SettingProblems& problems) {
  CheckMappings(file, problems);
  std::set<std::string> names;
  for (const ConfigMember& account : AccountsIn(file)) {
    if (!names.insert(account.key).second)
      problems.Refuse("the account " + account.key + " is listed twice");
    CheckMappings(account.value, problems);
  }
  for (const char* kind : {"stream", "service"}) LinkCheck(file, kind, problems).Run();
}

}  // namespace atrest::analysis
