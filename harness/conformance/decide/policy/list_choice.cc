#include "harness/conformance/decide/policy/list_choice.h"

#include <algorithm>
#include <cctype>
#include <climits>
#include <iterator>
#include <utility>
#include <vector>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/base/parse_json.h"
#include "harness/base/shell_word.h"
#include "harness/base/text.h"
#include "harness/conformance/cases/suite/release.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/decide/policy/listed_failures.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"

namespace atrest::policy {
namespace {

using Origin = KnownFailures::Origin;

constexpr char kListFolder[] = "scenarios/known_failures/";
constexpr std::string_view kListEnding = ".txt";
constexpr nats::Release kMeasuredStreaming = {0, 25, 6};

// The lists of a target that has one for each release.
struct ReleaseLists {
  std::string release;             // Of the server that is tested; empty if it reports none.
  std::string own;                 // The name of that release's list, which may not exist.
  std::vector<std::string> files;  // Those that exist, the nearest release first.
  std::vector<nats::Release> numbers = {};  // Of the same.
};

class ListChooser {
 public:
  ListChooser(const ListRequest& request, const suite::ScorecardRules& rules,
              const suite::Suite& suite, env::FileSystem& files)
      : request_(request), rules_(rules), suite_(suite), files_(files) {}

  Result<Lists> Choose() {
    if (request_.file != "none") ATREST_TRY(ChooseListInUse());
    lists_.names_defects = lists_.known && !request_.file.empty() && !is_adapter();
    if (lists_.known && !request_.file.empty()) ATREST_TRY(ChooseNamedDefects());
    if (!is_adapter()) ATREST_TRY(ChooseRecord());
    ATREST_TRY(CollectListedFailures());
    if (is_adapter() || !lists_.known) return std::move(lists_);
    if (request_.is_update) {
      ATREST_TRY(ChooseSourcesOfUpdate());
    } else if (request_.of == ListsOf::kBoth && !lists_.known->HasWorkloads() &&
               (request_.file.empty() || lists_.known->has_older_format())) {
      ATREST_ASSIGN(auto supplied, Supplied(ListsOf::kCrashes));
      if (!supplied.empty()) lists_.of_workloads = std::move(supplied.front());
    }
    return std::move(lists_);
  }

  bool is_adapter() const { return request_.target.starts_with("stdio:"); }

  // It has inherited nothing yet. Its lists only name defects, so it has those of all releases.
  Result<DefectRecord> Record() {
    ATREST_ASSIGN(auto lists, Supplied(ListsOf::kScenarios, Scope::kAllReleases));
    ATREST_ASSIGN(auto of_crashes, Supplied(ListsOf::kCrashes, Scope::kAllReleases));
    std::ranges::move(of_crashes, std::back_inserter(lists));
    DefectRecord record(rules_, std::move(lists), Release());
    // NATS Streaming has one list for all its builds, whatever number a fork gives itself.
    const suite::ReleaseRange streaming{{0, 25, 0}, nats::Release(0, INT_MAX, INT_MAX)};
    const auto own = suite::ReleaseIn(Release());
    if (info().version.starts_with("nats-streaming-server version ") ||
        (own && streaming.Contains(own->numbers)))
      record.Inherit({kMeasuredStreaming});
    return record;
  }

  // There are none if the server has one list for all its releases, or reports no version.
  std::vector<nats::Release> Measured() { return ByShippedRelease().numbers; }

 private:
  enum class Scope { kBuild, kAllReleases };

  ReleaseLists ByShippedRelease() {
    return ByRelease(FileOf(ShippedTarget(), ListsOf::kScenarios));
  }

  // Only an unmeasured build has one.
  std::optional<suite::PlaceOfBuild> Place() {
    const ReleaseLists releases = ByShippedRelease();
    const auto own = suite::ReleaseIn(releases.release);
    if (!own || releases.files.empty() || releases.files.front() == releases.own) return {};
    return suite::PlaceOfBuild(*own, releases.numbers);
  }

  // The list of a neighbour loses the defects of its release that the build cannot have. Its other
  // entries are for what an older server leaves behind in an upgrade. The list of any other release
  // keeps only the defects that the build can have although no nearer list has them.
  std::set<std::string> ForeignDefects(const suite::PlaceOfBuild& place,
                                       const nats::Release& release,
                                       std::vector<nats::Release> nearer) const {
    const bool is_neighbour = std::ranges::contains(place.neighbours(), release);
    std::ranges::copy(place.neighbours(), std::back_inserter(nearer));
    std::set<std::string> foreign;
    for (const suite::Defect& defect : rules_.defects) {
      const auto has_it = [&](const nats::Release& one) { return defect.Affects(one.ToString()); };
      const bool is_possible = defect.releases.empty() || place.CanHave(defect.releases);
      const bool is_kept =
          is_neighbour ? is_possible || !has_it(release)
                       : is_possible && has_it(release) && std::ranges::none_of(nearer, has_it);
      if (!is_kept) foreign.insert(defect.id);
    }
    if (!is_neighbour) foreign.insert("");
    return foreign;
  }

  // The list with this index, as it applies to the build.
  Result<KnownFailures> Borrow(const ReleaseLists& releases, size_t index) {
    const std::string& name = releases.files[index];
    ATREST_ASSIGN(auto list, Read(InRoot(name), name, Origin::kOtherRelease));
    std::vector<nats::Release> nearer = releases.numbers;
    nearer.resize(index);
    if (const auto place = Place())
      list.DropDefects(ForeignDefects(*place, releases.numbers[index], nearer));
    return list;
  }

  // The version of a reference in this process ends with the release of which it is a model.
  // That of the program ends with the release of its NATS server.
  std::string Release() {
    const std::string& version = info().version;
    const bool is_model = info().is_reference && version.ends_with(')');
    return is_model ? version.substr(version.rfind(' ') + 1) : version;
  }

  // The supplied lists of one kind for the target's server, the nearest release first. A measured
  // release has only its own.
  Result<std::vector<KnownFailures>> Supplied(ListsOf of, Scope scope = Scope::kBuild) {
    const std::string plain = FileOf(ShippedTarget(), of);
    const auto version = [&] {
      return suite::ReleaseIn(info().version) ? info().version : std::string("0.0.0");
    };
    const ReleaseLists releases = ByRelease(plain, version);
    const bool is_borrowed = scope == Scope::kBuild && Place();
    std::vector<KnownFailures> lists;
    for (size_t i = 0; i < releases.files.size(); ++i) {
      const std::string& name = releases.files[i];
      ATREST_ASSIGN(auto list, is_borrowed ? Borrow(releases, i)
                                           : Read(InRoot(name), name, Origin::kOtherRelease));
      lists.push_back(std::move(list));
      if (scope == Scope::kBuild && !is_borrowed) break;
    }
    if (releases.files.empty() && IsSupplied(plain)) {
      ATREST_ASSIGN(auto list, Read(InRoot(plain), plain, Origin::kOtherRelease));
      lists.push_back(std::move(list));
    }
    return lists;
  }

  const driver::TargetInfo& info() {
    if (!info_) info_ = request_.describe();
    return *info_;
  }
  std::string InRoot(const std::string& name) const { return suite_.root() + "/" + name; }
  bool IsSupplied(const std::string& name) const {
    return !name.empty() && files_.Exists(InRoot(name));
  }

  // The list of a target that has a name, below the root; empty for a command. That of a target
  // file is named after the file, wherever it lies.
  std::string FileOf(const std::string& target, ListsOf of) const {
    const size_t folder = request_.is_target_file(target) ? target.rfind('/') + 1 : 0;
    std::string name;
    for (const char c : target == "nats-server" ? "jetstream" : target.substr(folder)) {
      if (c == '/' || c == ' ') return "";
      const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '.';
      name += plain ? c : '_';
    }
    return (kListFolder + std::string(of == ListsOf::kCrashes ? "crash/" : "") + name)
        .append(kListEnding);
  }

  // `file` is the name that the target's list would have without a release.
  ReleaseLists ByRelease(const std::string& file,
                         const std::function<std::string()>& version) const {
    if (file.empty()) return {};
    const std::string stem = file.substr(0, file.size() - kListEnding.size()) + "-";
    const auto name_of = [&](const std::string& release) {
      return (stem + release).append(kListEnding);
    };
    const std::string folder = file.substr(0, file.rfind('/') + 1);
    const auto all = files_.List(InRoot(folder.substr(0, folder.size() - 1)));
    if (!all.ok()) return {};
    std::vector<suite::Release> releases;
    for (const auto& entry : all.value()) {
      const std::string path = folder + entry.name;
      if (!path.starts_with(stem) || !path.ends_with(kListEnding)) continue;
      const auto release =
          suite::ReleaseIn(path.substr(stem.size(), path.rfind('.') - stem.size()));
      if (release && name_of(release->name) == path) releases.push_back(*release);
    }
    if (releases.empty()) return {};
    const auto own = suite::ReleaseIn(version());
    if (!own) return {"", name_of(""), {}};
    suite::SortByDistance(*own, releases);
    ReleaseLists lists{own->name, name_of(own->name), {}};
    for (const suite::Release& release : releases) {
      lists.files.push_back(name_of(release.name));
      lists.numbers.push_back(release.numbers);
    }
    return lists;
  }
  ReleaseLists ByRelease(const std::string& file) {
    return ByRelease(file, [&] { return info().version; });
  }

  // The target whose supplied lists describe this server. A target file has a name of its user's
  // choice, so its kind of server decides. An adapter is no release of any server.
  std::string ShippedTarget() {
    const std::string& target = request_.target;
    if (std::ranges::contains(info().capabilities, scenario::kNeedsJetstream)) return "jetstream";
    if (!request_.is_target_file(target) && !target.starts_with("attach:")) return target;
    return ListNameOf(info().is_reference ? "reference" : "nats-streaming-server",
                      scenario::DatabaseAmong(info().capabilities));
  }

  // A target file that extends a supplied target has that target's lists.
  std::string ExtendedTarget() const {
    const std::string& target = request_.target;
    if (!request_.is_target_file(target)) return target;
    for (const std::string store : {"", scenario::kPostgres, scenario::kMysql}) {
      std::string path = target;
      const size_t suffix = store.empty() ? std::string::npos : path.rfind("-" + store);
      if (suffix != std::string::npos) path.erase(suffix, store.size() + 1);
      const auto text = input::ReadFile(files_, path, limits::kListBytes);
      if (!text.ok()) continue;
      const auto file = ParseJsonFile(path, AsText(text.value()));
      if (!file.ok() || !file.value().contains("extends")) break;
      const auto& base = file.value().at("extends");
      if (base.is_string()) return ListNameOf(base.get<std::string>(), store);
    }
    return target;
  }

  Result<KnownFailures> Read(const std::string& path, const std::string& name,
                             Origin origin) const {
    ATREST_ASSIGN(const auto text, input::ReadFile(files_, path, limits::kListBytes));
    ATREST_ASSIGN(auto list, KnownFailures::Parse(name, AsText(text)));
    list.set_origin(origin);
    list.ResolveDefects(rules_);
    return list;
  }

  Status ChooseListInUse() {
    const bool is_users = !request_.file.empty();
    const bool is_update = request_.is_update;
    // An inherited list is never updated.
    const std::string own = FileOf(is_update ? request_.target : ExtendedTarget(), request_.of);
    const ReleaseLists releases = !is_users || is_update ? ByRelease(own) : ReleaseLists();
    const std::string& supplied = releases.own.empty() ? own : releases.own;
    lists_.name = is_users ? request_.file : supplied;
    lists_.path = is_users || supplied.empty() ? lists_.name : InRoot(supplied);
    const bool is_there = !lists_.path.empty() && files_.Exists(lists_.path);
    // Nobody expects a list of their own file among those that come with atrest.
    if (is_update && !is_users && !is_there &&
        (lists_.path.empty() || request_.is_target_file(request_.target)))
      return {Code::kInvalid, "name the list of this target with --known-failures"};
    if (is_there || (is_users && !is_update)) {
      ATREST_ASSIGN(lists_.known, Read(lists_.path, lists_.name, OriginOfListInUse()));
    } else if (is_update) {
      KnownFailures& made = lists_.known.emplace();
      if (!releases.release.empty())
        made.set_head("Known failures of release " + releases.release + ".");
    } else if (!releases.own.empty()) {
      ATREST_TRY(BorrowNearest(releases));
    }
    const bool needs_others = is_update && !is_users;
    for (const std::string& other : needs_others ? releases.files : std::vector<std::string>()) {
      if (other == lists_.name) continue;
      ATREST_ASSIGN(auto list, Read(InRoot(other), other, Origin::kOtherRelease));
      lists_.related.push_back(std::move(list));
    }
    if (!lists_.known || request_.of == ListsOf::kCrashes) return {};
    ATREST_ASSIGN(const auto ids, suite_.Ids());
    lists_.scenario_ids.emplace(ids.begin(), ids.end());
    // A list also covers the variants that run only on request.
    for (const std::string& id : ids) lists_.scenario_ids->insert(suite::OldVariantOf(id));
    return {};
  }

  // Under the user's list, the build inherits only the defects that this list has.
  Status ChooseRecord() {
    ATREST_ASSIGN(lists_.record, Record());
    if (!Place()) return {};
    UnmeasuredBuild& build = lists_.unmeasured.emplace();
    build.record = lists_.record;
    build.record.Inherit(Measured());
    for (const ListsOf kind : Kinds()) {
      ATREST_ASSIGN(auto supplied, Supplied(kind));
      std::ranges::move(supplied, std::back_inserter(build.lists));
    }
    if (lists_.known && lists_.known->origin() == Origin::kUser && !request_.is_update) {
      std::set<std::string> listed = lists_.known->CitedDefects();
      listed.insert(lists_.named.begin(), lists_.named.end());
      lists_.record.Inherit(Measured(), &listed);
    } else {
      lists_.record = build.record;
    }
    return {};
  }

  // The supplied lists say what the build has even where they accept nothing, as the list of the
  // crash workloads does in a run without any.
  Status CollectListedFailures() {
    ListedFailures entries = lists_.known ? lists_.known->Entries() : ListedFailures();
    std::vector<const suite::Defect*> present = lists_.record.Present();
    std::erase_if(present, [&](const auto* one) { return lists_.rejected.contains(one->id); });
    const auto is_absent = [&](const verdict::ListedFailure& entry) {
      return !std::ranges::contains(present, entry.defect, &suite::Defect::id);
    };
    // A supplied list also has what an older server leaves behind in an upgrade.
    if (lists_.known && lists_.known->origin() != Origin::kUser) {
      std::erase_if(entries, [&](const auto& it) { return !it.defect.empty() && is_absent(it); });
    }
    for (const ListsOf kind : {ListsOf::kScenarios, ListsOf::kCrashes}) {
      if (present.empty()) break;
      ATREST_ASSIGN(const auto supplied, Supplied(kind));
      for (const KnownFailures& list : supplied)
        std::ranges::remove_copy_if(list.Entries(), std::back_inserter(entries), is_absent);
    }
    // The lists of a measured release have every defect that shows in its kind of store.
    if (!lists_.unmeasured) present.clear();
    lists_.listed = WithReproducers(entries, present, rules_);
    return {};
  }

  std::vector<ListsOf> Kinds() const {
    if (request_.of == ListsOf::kBoth) return {ListsOf::kScenarios, ListsOf::kCrashes};
    return {request_.of};
  }

  Status ChooseSourcesOfUpdate() {
    if (request_.file.empty()) return {};
    for (const ListsOf kind : Kinds()) {
      ATREST_ASSIGN(auto all, Supplied(kind, Scope::kAllReleases));
      std::ranges::move(all, std::back_inserter(lists_.related));
    }
    return {};
  }

  Origin OriginOfListInUse() {
    if (!request_.file.empty()) return Origin::kUser;
    // Many defects of the server that a supplied list describes show only in an opaque format.
    const bool is_foreign = !request_.is_update && scenario::HasOwnFormat(info().capabilities);
    return is_foreign ? Origin::kOtherRelease : Origin::kShipped;
  }

  Status BorrowNearest(const ReleaseLists& releases) {
    if (releases.files.empty()) {
      lists_.notice = "The server reports no version number, so no list of known defects was used.";
    } else {
      lists_.name = releases.files.front();
      ATREST_ASSIGN(lists_.known, Borrow(releases, 0));
      lists_.notice = "There is no list of known defects for release " + releases.release +
                      ", so the results were compared with that of the nearest release, " +
                      lists_.name + ".";
    }
    if (request_.of == ListsOf::kCrashes)
      lists_.notice += " To record a list, add `--known-failures FILE --add-known`.";
    return {};
  }

  Status ChooseNamedDefects() {
    const KnownFailures& users = *lists_.known;
    for (const std::string& id : users.NamedDefects()) {
      if (is_adapter())
        return {Code::kInvalid, lists_.name + ": an adapter has no known defects such as " + id};
      if (rules_.DefectNamed(id) == nullptr)
        return {Code::kInvalid, lists_.name + ": there is no known defect " + id};
    }
    NoteUnconverted();
    if (is_adapter()) return {};
    lists_.named = users.has_older_format() ? users.CitedDefects() : users.NamedDefects();
    std::set<std::string> others;
    for (const suite::Defect& defect : rules_.defects) {
      if (!lists_.named.contains(defect.id)) others.insert(defect.id);
    }
    for (const ListsOf kind : Kinds()) {
      ATREST_ASSIGN(auto supplied, Supplied(kind));
      std::ranges::move(supplied, std::back_inserter(lists_.of_named));
    }
    // An update learns from the supplied lists which defects the run has shown.
    if (request_.is_update) return {};
    lists_.rejected = users.has_older_format() ? ConvertOlderList() : others;
    // Its signature accepts a defect that an entry cites in variants and generated tests.
    for (const std::string& cited : users.CitedDefects()) lists_.rejected.erase(cited);
    others.insert("");
    for (KnownFailures& list : lists_.of_named) list.DropDefects(others);
    return {};
  }

  void NoteUnconverted() {
    const size_t count = lists_.known->CountUnconverted();
    if (count == 0 || request_.is_update) return;
    lists_.notice = lists_.name + " has " + Counted(count, "entry", "entries") +
                    " with a quoted message, which only a run can convert, and which a later "
                    "release may word differently. Run `atrest run --known-failures " +
                    report::ShellWord(request_.file) + " --update` with the options of this run.";
  }

  // Such a list had no entries for what shows only now and then, or only in generated tests.
  // Returns the defects that it rejects.
  std::set<std::string> ConvertOlderList() {
    if (!lists_.named.empty()) {
      lists_.notice +=
          (lists_.notice.empty() ? "" : " ") + lists_.name + " has entries for " +
          Counted(lists_.named.size(), "known defect") +
          ", which are now accepted in every scenario. To replace these entries by the "
          "ids of the defects, add `--update`.";
    }
    if (lists_.of_named.empty() || request_.of == ListsOf::kCrashes) return {};
    return lists_.of_named.front().DefectsLeftOutBy(*lists_.known);
  }

  const ListRequest& request_;
  const suite::ScorecardRules& rules_;
  const suite::Suite& suite_;
  env::FileSystem& files_;
  std::optional<driver::TargetInfo> info_;
  Lists lists_;
};

}  // namespace

Result<Lists> ChooseLists(const ListRequest& request, const suite::ScorecardRules& rules,
                          const suite::Suite& suite, env::FileSystem& files) {
  return ListChooser(request, rules, suite, files).Choose();
}

Result<DefectRecord> RecordOf(const ListRequest& request, const suite::ScorecardRules& rules,
                              const suite::Suite& suite, env::FileSystem& files) {
  ListChooser chooser(request, rules, suite, files);
  if (chooser.is_adapter()) return DefectRecord();
  ATREST_ASSIGN(DefectRecord record, chooser.Record());
  if (const auto measured = chooser.Measured(); !measured.empty()) record.Inherit(measured);
  return record;
}

std::string ListNameOf(const std::string& target, const std::string& store) {
  if (store.empty()) return target;
  const size_t end = target.ends_with(".json") ? target.rfind('.') : target.size();
  return target.substr(0, end) + "-" + store + target.substr(end);
}

}  // namespace atrest::policy
