#include "harness/tools/tasks/new_store.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/tools/common/new_key.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/source/store_access.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

// Returns the JetStream store of which FOLDER is a part, such as an account, or else FOLDER.
std::filesystem::path WholeStoreOf(const std::filesystem::path& folder) {
  std::error_code error;
  for (auto account = folder; account.has_relative_path(); account = account.parent_path()) {
    const auto above = account.parent_path();
    if (above.filename() == "jetstream" && std::filesystem::exists(account / "streams", error))
      return above;
  }
  return folder;
}

Status CheckIsNotIn(const std::string& out, const std::string& store) {
  std::error_code error;
  const auto given = std::filesystem::canonical(store, error);
  if (error) return Status();  // The store does not exist.
  const auto folder = WholeStoreOf(given);
  // What does not exist stays relative unless it is made absolute first.
  const auto path = std::filesystem::weakly_canonical(std::filesystem::absolute(out), error);
  if (!error && std::ranges::mismatch(folder, path).in1 != folder.end()) return Status();
  return Status(Code::kInvalid,
                out + " is inside " + (folder == given ? store : folder.string()) +
                    ", which must not be modified; choose an output path outside it");
}

bool HasOnlyDirectories(const std::string& path) {
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(path, error);
  for (; !error && entry != end(entry); entry.increment(error)) {
    if (entry->is_symlink(error) || !entry->is_directory(error)) return false;
    if (entry->path().filename() == "lost+found") entry.disable_recursion_pending();
  }
  return !error;
}

}  // namespace

std::vector<std::string> TakeOutEmptyStores(std::vector<source::Source>& stores) {
  using source::Kind;
  const bool has_streams = std::ranges::contains(stores, Kind::kJetStream, &source::Source::kind);
  std::vector<std::string> notes;
  std::vector<source::Source> rest;
  for (source::Source& store : stores) {
    const bool is_unknown = store.kind == Kind::kEmpty || store.kind == Kind::kNoStore;
    if (is_unknown && store.trouble.ok() && store.folder.nearby.empty() &&
        (HasOnlyDirectories(store.name + "/jetstream") ||
         (has_streams && HasOnlyDirectories(store.name)))) {
      notes.push_back(store.name + " has no streams." +
                      (has_streams
                           ? " Only the other inputs have them, which may include deleted ones."
                           : " If you have a backup or an older copy, name that too."));
      if (has_streams) continue;
      store.kind = Kind::kJetStream;
    }
    rest.push_back(std::move(store));
  }
  stores = std::move(rest);
  return notes;
}

Status CheckHasNoSqlSettings(const NewStore& output) {
  if (!output.widens && (output.format.empty() || output.format == "files")) return Status();
  return {Code::kInvalid, "--format and --widen apply only to an SQL store"};
}

Status CheckIsOutside(const std::string& out, const std::string& store) {
  ATREST_TRY(CheckIsNotIn(out, store));
  ATREST_ASSIGN(const auto access, source::StoreAccess::Of(store));
  for (const std::string& linked : access.LinkedDirectories())
    ATREST_TRY(CheckIsNotIn(out, linked));
  return Status();
}

Status CheckIsWhollyReadable(const std::string& store) {
  ATREST_ASSIGN(const auto access, source::StoreAccess::Of(store));
  ATREST_TRY(access.CheckHasNoLinks());
  return access.CheckIsReadable();
}

Status CheckIsReadableIfStore(const source::Source& store) {
  ATREST_TRY(store.trouble);
  const bool is_store = store.folder.format != nullptr || stores::IsJetStreamStoreDir(store.name);
  return is_store ? CheckIsWhollyReadable(store.name) : Status();
}

Status AddSkippedLinks(const std::string& store, std::vector<std::string>& to_check) {
  ATREST_ASSIGN(const auto access, source::StoreAccess::Of(store));
  for (const std::string& link : access.SkippedLinks()) to_check.push_back(link + ".");
  return Status();
}

Result<std::string> WithoutLink(std::string out) {
  while (out.size() > 1 && out.ends_with('/')) out.pop_back();
  std::error_code error;
  const auto name = std::filesystem::path(out).filename();
  const bool is_unnamed = (name == "." || name == "..") && std::filesystem::exists(out, error);
  if (!is_unnamed && !std::filesystem::is_symlink(out, error)) return out;
  const auto target = std::filesystem::canonical(out, error);
  if (!error) return target.string();
  return Status(Code::kInvalid, out + " is a symbolic link whose target does not exist");
}

Status CheckIsNotBlank(const keys::GivenKey& key) {
  const bool is_blank =
      std::ranges::all_of(key.key.view(), [](uint8_t byte) { return byte <= ' '; });
  if (!is_blank) return Status();
  return Status(Code::kInvalid,
                key.source +
                    " contains no key, so the new store cannot be encrypted with it; omit the "
                    "option if the store is not encrypted");
}

Result<stores::NamedKey> KeyToEncryptWith(const NewKey& key) {
  ATREST_TRY(CheckIsNotBlank(key.given));
  stores::NamedKey typed = rescue::AsTyped(exporting::AllReadings({key.given}));
  typed.name = "the new key " + typed.name.substr(typed.name.find('('));
  return typed;
}

void WarnOfNewKey(const NewStore& output, std::vector<std::string>& notes) {
  if (!output.key) return;
  const auto typed = KeyToEncryptWith(*output.key);
  if (!typed.ok()) return;
  if (auto warning = keys::WarningAboutNewKey(typed.value().key))
    notes.insert(notes.begin(), *std::move(warning));
}

Ending NotWritten(const Status& failure) {
  return Failed("the new store could not be written and was removed: " + failure.message() +
                ". The input is unchanged. Free some disk space or choose another --out, then try "
                "again");
}

Conclusion PrintRescue(const rescue::Report& report, const NewStore& output,
                       const Console& console) {
  if (output.has_json_report) {
    console.out << rescue::ReportJson(report, output.path);
  } else {
    console.Print(rescue::PrintReport(report, output.path, output.is_verbose));
  }
  return ConclusionOf(report);
}

Conclusion PrintReseal(const reseal::Request& request, const reseal::Summary& summary,
                       const NewStore& output, const Console& console) {
  if (output.has_json_report) {
    console.out << reseal::SummaryJson(request, summary, output.path);
  } else {
    console.Print(reseal::PrintSummary(request, summary, output.path));
  }
  return summary.conclusion();
}

}  // namespace atrest::tasks
