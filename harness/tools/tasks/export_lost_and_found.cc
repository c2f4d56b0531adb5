#include "harness/tools/tasks/export_lost_and_found.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "harness/base/paragraphs.h"
#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/nats/json_members.h"
#include "harness/stores/base64.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/rescue/lost_files.h"
#include "harness/tools/tasks/new_store.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::tasks {
namespace {

Result<std::vector<nlohmann::json>> ReadLostIndex(env::FileSystem& files,
                                                  const std::string& folder) {
  constexpr uint64_t kIndexBytesMax = 256U << 20;
  const std::string path = folder + "/" + rescue::kLostAndFoundIndex;
  ATREST_ASSIGN(const Bytes index, env::ReadWhole(files, path, kIndexBytesMax));
  std::vector<nlohmann::json> entries;
  std::istringstream lines{std::string(AsText(index))};
  for (std::string line; std::getline(lines, line);) {
    const auto entry = ParseJsonMessage(line);
    const std::string name = entry.ok() ? nats::TextOf(entry.value(), "saved_as") : "";
    if (name.empty() || name.contains('/')) {
      return Status(Code::kInvalid, "line " + std::to_string(entries.size() + 1) + " of " + path +
                                        " names no file of a lost-and-found folder");
    }
    entries.push_back(entry.value());
  }
  return entries;
}

class LostAndFoundExport {
 public:
  LostAndFoundExport(const ExportTask& task, env::FileSystem& files, exporting::Output& output)
      : folder_(task.source.paths.front()),
        keys_(exporting::AllReadings(task.source.keys)),
        files_(files),
        output_(output) {}

  // Fails only if the output does.
  Status Add(const nlohmann::json& entry) {
    const std::string name = nats::TextOf(entry, "saved_as");
    const auto file = files_.Open(folder_ + "/" + name, env::FileSystem::Mode::kRead);
    const bool is_encrypted = nats::PartOf(entry, "encrypted") == true;
    uint64_t offset = nats::NumberOf(entry, "offset");
    Status written;
    const auto write = [&](ByteView piece) {
      written =
          entry.contains("messages") ? WriteMessages(piece) : WriteBytes(entry, offset, piece);
      offset += piece.size();
      return written;
    };
    unfinished_.clear();
    const Status read = file.ok() ? rescue::ReadLostFile(*file.value(), name,
                                                         is_encrypted ? &keys_ : nullptr, write)
                                  : file.status();
    ATREST_TRY(written);
    if (!read.ok()) {
      unread_.push_back(name + ": " + read.message() + ".");
    } else if (offset - nats::NumberOf(entry, "offset") != nats::NumberOf(entry, "bytes")) {
      unread_.push_back(name + ": it does not have the size that the index gives.");
    }
    return {};
  }

  Conclusion Report(bool as_json, const Console& console, std::ostream& json_out) const {
    Conclusion conclusion{.words = kCopyWords};
    if (!unread_.empty())
      conclusion.failures.push_back(Counted(unread_.size(), "file") + " could not be read");
    if (messages_ + bytes_ == 0) conclusion.nothing = "the folder is empty";
    if (as_json) {
      const nlohmann::ordered_json json = {{"complete", unread_.empty()},
                                           {"written", messages_},
                                           {"unplaced_bytes", bytes_},
                                           {"unread", unread_}};
      json_out << JsonText(json, 2) << "\n";
      return conclusion;
    }
    diagnosis::Paragraphs text;
    text.Add("Answer", Conclude(conclusion).word + ". Exported " + Counted(messages_, "message") +
                           " and " + Counted(bytes_, "unplaced byte") + " from lost-and-found.");
    for (const std::string& problem : unread_) text.Add("NOT READ", problem);
    console.OnErr().Print(text.text());
    return conclusion;
  }

 private:
  // Only whole lines are written, so that a damaged file cannot spoil the next one's first line.
  Status WriteMessages(ByteView piece) {
    unfinished_ += AsText(piece);
    const size_t last = AsText(piece).rfind('\n');
    if (last == std::string_view::npos) return {};
    const size_t whole = unfinished_.size() - piece.size() + last + 1;
    messages_ += static_cast<uint64_t>(std::ranges::count(piece, '\n'));
    ATREST_TRY(output_.Write(std::string_view(unfinished_).substr(0, whole)));
    unfinished_.erase(0, whole);
    return {};
  }

  Status WriteBytes(const nlohmann::json& entry, uint64_t offset, ByteView piece) {
    bytes_ += piece.size();
    const nlohmann::ordered_json line = {{"channel", nats::TextOf(entry, "stream")},
                                         {"error", nats::TextOf(entry, "why")},
                                         {"file", nats::TextOf(entry, "file")},
                                         {"offset", offset},
                                         {"bytes_base64", stores::ToBase64(piece)}};
    return output_.Write(JsonText(line) + "\n");
  }

  const std::string folder_;
  const stores::NamedKeys keys_;
  env::FileSystem& files_;
  exporting::Output& output_;
  std::string unfinished_;  // The beginning of a message's line.
  std::vector<std::string> unread_;
  uint64_t messages_ = 0;
  uint64_t bytes_ = 0;
};

}  // namespace

Ending ExportLostAndFound(const ExportTask& task, const Console& console) {
  if (task.source.paths.size() > 1 || !task.folder.empty() || task.bucket.is_given() ||
      !task.options.channels.empty() || task.options.selection.is_active()) {
    return Status(Code::kInvalid,
                  "a lost-and-found folder is exported alone, in full and as lines of JSON");
  }
  const std::string& folder = task.source.paths.front();
  env::PosixFileSystem files;
  ATREST_ASSIGN(const auto entries, ReadLostIndex(files, folder));
  if (!task.out.empty()) {
    ATREST_TRY(CheckIsOutside(task.out, folder));
    console.on_output(task.out + exporting::kPartial);
  }
  ATREST_ASSIGN(const auto output, LinesOutput(files, task.out));
  LostAndFoundExport work(task, files, *output);
  Status written;
  for (size_t i = 0; i < entries.size() && written.ok(); ++i) written = work.Add(entries[i]);
  if (written.ok()) written = output->Finish();
  if (!written.ok()) return Failed("the export failed: " + written.message());
  return work.Report(task.has_json_report, console, task.out.empty() ? console.err : console.out);
}

}  // namespace atrest::tasks
