// The list of a target's known failures (docs/reference/known-defects.md). A line is the id of a
// known defect, which may then show anywhere within its bounds, or an entry (list_entry.h).
// What the list has fails no run. An unlisted failure does, and so does a certain one that does not
// show.
// Errors: kInvalid "FILE:LINE: why".
// Threads: values.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/decide/policy/list_entry.h"
#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"

namespace atrest::policy {

class KnownFailures {
 public:
  // Where a list comes from decides how closely a run must match it.
  enum class Origin {
    kUser,
    kShipped,       // a listed upgrade may pass, because the user chooses the older server
    kOtherRelease,  // any listed failure may pass, and its names and numbers may differ
  };
  static constexpr char kUnreviewed[] = "unreviewed";

  static Result<KnownFailures> Parse(const std::string& file, std::string_view text);

  void set_origin(Origin origin) { origin_ = origin; }
  void set_head(const std::string& head) { head_ = head; }
  // The scenarios that entries name by their id, and not by a pattern.
  std::set<std::string> NamedScenarios() const;
  std::vector<verdict::ListedFailure> Entries() const;
  // Whether an entry is for crash workloads. Runs without any leave these entries alone.
  bool HasWorkloads() const;
  Origin origin() const { return origin_; }

  // Looks up which defect each reason cites. Until then, none cites any.
  void ResolveDefects(const suite::ScorecardRules& rules);

  // Those that are entries of their own, and those that the reason of any other entry cites.
  std::set<std::string> NamedDefects() const;
  std::set<std::string> CitedDefects() const;
  // Whether it is from a release that could not name defects.
  bool has_older_format() const;
  // How many entries quote a message and cite no defect. Only a run can convert them.
  size_t CountUnconverted() const;
  // From now on it names exactly these defects, in place of the entries that cite them.
  void NameDefects(const std::set<std::string>& ids, const suite::ScorecardRules& rules);
  // The defects that any whole run shows according to this list, and that the user's list neither
  // cites nor has a scenario of.
  std::set<std::string> DefectsLeftOutBy(const KnownFailures& users) const;

  // The entry that matches. A scenario that may pass has one even if it has passed.
  verdict::Listing ListingOf(const Failure& failure) const;

  // How VERDICT, which is decided, is not as the list says.
  std::optional<verdict::Departure> DepartureOf(const verdict::Verdict& verdict) const;
  // The scenarios that the list names although they are not among ALL.
  std::vector<verdict::Departure> UnknownScenarios(const std::set<std::string>& all) const;

  // The defect of each scenario among VERDICTS that is listed as a certain failure but has passed.
  std::map<std::string, std::string> Fixed(const std::vector<verdict::Verdict>& verdicts) const;

  // Whether the verdict says something lasting of the target, unlike a timeout, for example.
  static bool IsAnswer(const verdict::Verdict& verdict);
  // Why no list may be made of SUMMARY. OK for one that it may be made of.
  static Status MayUpdateFrom(const verdict::RunSummary& summary, bool needs_all_answers = true);

  // The list that VERDICTS agree with. The entries of other scenarios stay as they are. An
  // unchanged entry keeps its reason. A new one takes the reason that this list or the first of
  // RELATED gives for the same failure, or that which REASONS have for the id of its defect, or
  // else is "unreviewed". Entries for findings stay even if they did not show, as some depend on
  // timing. An entry that quotes a message is replaced by the facts of what it has matched; if it
  // is for a pattern of scenarios, only by a whole run.
  KnownFailures Updated(const std::vector<verdict::Verdict>& verdicts,
                        const std::vector<KnownFailures>& related = {},
                        const std::map<std::string, std::string>& reasons = {},
                        bool is_whole = true) const;
  // Drops the entries of the scenarios that are not among ALL, and of their variants.
  void DropUnknown(const std::set<std::string>& all);
  // Drops the entries that cite one of these defects.
  void DropDefects(const std::set<std::string>& defects);
  bool empty() const { return named_.empty() && entries_.empty(); }

  // A line for each entry that was added to BEFORE, changed or dropped to come to this list.
  std::vector<std::string> ChangesFrom(const KnownFailures& before) const;

  // The entries for findings of these scenarios that none of VERDICTS shows.
  std::vector<std::string> Unseen(const std::vector<verdict::Verdict>& verdicts) const;

  // The file: entries by reason, both in order.
  std::string Print() const;

 private:
  class Updater;

  struct NamedDefect {
    std::string comment;
    std::string reason;  // its lines, without the signs of a comment
  };

  // Whether it was skipped for lack of an older server, or of something else in the user's set-up,
  // or because a step has missed its effect.
  static bool IsUnasked(const verdict::Verdict& verdict);

  Status Add(ListEntry entry);
  bool Matches(const ListEntry& entry, const Failure& failure) const;
  bool Shows(const ListEntry& entry, const verdict::Verdict& verdict) const;
  // These return null if there is no such entry.
  const ListEntry* Find(const Failure& failure) const;
  const ListEntry* FindOfKind(ListEntry::Kind kind, const std::string& scenario) const;
  verdict::Listing ListingFor(const std::string& reason) const;
  bool MayPass(const ListEntry& entry, const verdict::Verdict& verdict) const;

  Origin origin_ = Origin::kUser;
  bool has_suite_mark_ = false;
  std::string head_;                            // what stands above everything, as a comment
  std::map<std::string, NamedDefect> named_;    // by the id of the defect
  std::map<std::string, ListEntry> entries_;    // by their keys
  std::map<std::string, std::string> defects_;  // by reason
  std::set<std::string> bounded_;               // The reasons whose defect bounds every effect.
};

}  // namespace atrest::policy
