#include "harness/tools/backup/backup.h"

#include <algorithm>
#include <map>

#include "harness/base/paragraphs.h"
#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/nats/json_members.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/tools/backup/stream_image.h"
#include "reference/base/assign.h"

namespace atrest::backup {
namespace {

using rescue::RecoveredStream;

Status WriteBackupFolder(const StreamImage& image, const stores::Workers& workers,
                         rescue::OutFolder& out, const std::string& folder) {
  ATREST_ASSIGN(const auto file, out.Create(folder + stores::archive::kBackupArchive));
  ATREST_ASSIGN(const MessageTotals totals,
                WriteArchive(image, workers, [&](ByteView bytes) { return file->Append(bytes); }));
  ATREST_TRY(file->Sync());
  return out.Put(folder + stores::archive::kBackupDescription,
                 AsBytes(JsonText(DescriptionOf(image, totals), 2) + "\n"));
}

// Examines the backup in DIRECTORY as every verb would.
Status VerifyBackupFolder(const StreamImage& image, const stores::Workers& workers,
                          const analysis::Question& question, const std::string& directory) {
  stores::jetstream::StoreTree tree(directory);
  stores::StoreToRead store{tree, {}, directory};
  ATREST_ASSIGN(store.files, tree.List());
  store.workers = workers;
  ATREST_ASSIGN(const auto examined, rescue::ExamineStore(store, directory, {question}));
  std::string difference = "it does not hold exactly one stream";
  if (examined.copies.size() == 1) {
    const rescue::StreamCopy& copy = examined.copies.front();
    rescue::WrittenStream expected = image.source->contents;
    nlohmann::json config = nats::JsonOf(copy.files.meta.json);
    if (config.is_object()) config.erase("Created");
    if (config == image.config) expected.configuration = copy.files.meta.json;
    difference = rescue::DifferenceFrom(expected, copy);
  }
  if (difference.empty()) return {};
  return {Code::kCorrupt, "verification of the backup of " + image.source->shown() + " failed (" +
                              difference + ")"};
}

}  // namespace

std::vector<std::string> FoldersFor(const std::vector<RecoveredStream>& streams) {
  const bool has_one_account = std::ranges::all_of(
      streams, [&](const RecoveredStream& it) { return it.account == streams.front().account; });
  std::vector<std::string> folders;
  folders.reserve(streams.size());
  for (const RecoveredStream& stream : streams)
    folders.push_back((has_one_account ? stream.name : stream.shown()) + "/");
  return folders;
}

Status WriteBackup(const std::vector<RecoveredStream>& streams, const stores::Workers& workers,
                   const analysis::Question& question, rescue::OutFolder& out) {
  const std::vector<std::string> folders = FoldersFor(streams);
  std::vector<uint64_t> sizes;
  sizes.reserve(streams.size());
  for (const RecoveredStream& stream : streams) {
    uint64_t& size = sizes.emplace_back();
    for (const rescue::StreamCopy* copy : stream.copies) size = std::max(size, copy->SizeOnDisk());
  }
  ATREST_TRY(rescue::ForEachStream(workers, sizes, [&](size_t i, const stores::Workers& own) {
    return WriteBackupFolder(ImageOf(streams[i]), own, out, folders[i]);
  }));
  return rescue::ForEachStream(workers, sizes, [&](size_t i, const stores::Workers& own) {
    return VerifyBackupFolder(ImageOf(streams[i]), own, question, out.path() + "/" + folders[i]);
  });
}

std::string BackupReportText(const rescue::Report& report, const std::string& out,
                             bool is_verbose) {
  diagnosis::Paragraphs head;
  if (!report.has_any()) {
    head.Add("Answer", VerdictOf(report) + "Nothing could be recovered, and nothing was written.");
    return head.text() + rescue::PrintDetails(report, is_verbose);
  }
  const auto written = std::ranges::count_if(report.streams, &rescue::Rescued::is_written);
  head.Add("Answer",
           VerdictOf(report) + "Wrote and verified " + Counted(report.messages(), "message") +
               " in " + Counted(static_cast<uint64_t>(written), "stream") + " from " + report.what +
               "." +
               (report.is_all() ? ""
                : IsUnknown(report)
                    ? " The store is in use; see CHECK below."
                    : " Something was lost or needs checking; see LOST and CHECK below."));
  head.Add("Answer", "Backup: " + out);
  return head.text() + rescue::PrintDetails(report, is_verbose);
}

std::string BackupReportJson(const rescue::Report& report,
                             const std::vector<RecoveredStream>& streams, const std::string& out) {
  const std::vector<std::string> folders = FoldersFor(streams);
  std::map<std::string, std::string> folder_of;
  for (size_t i = 0; i < streams.size(); ++i)
    folder_of[streams[i].shown()] = folders[i].substr(0, folders[i].size() - 1);
  nlohmann::ordered_json json = ParseOrderedJson(rescue::ReportJson(report, out));
  for (size_t i = 0; i < report.streams.size(); ++i) {
    const auto found = folder_of.find(report.streams[i].name);
    nlohmann::ordered_json& folder = json["streams"][i]["folder"];
    if (found != folder_of.end()) folder = found->second;
  }
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::backup
