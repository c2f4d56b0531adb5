#include "harness/tools/export/sinks.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/base/text_parts.h"
#include "harness/stores/base64.h"
#include "harness/tools/export/file_names.h"
#include "reference/base/utf8.h"

namespace atrest::exporting {
namespace {

using Json = nlohmann::ordered_json;

constexpr char kLines[] = "messages.jsonl";

// UTF-8 without control characters but tabs and line ends.
bool IsText(std::string_view bytes) {
  while (!bytes.empty()) {
    const char c = bytes.front();
    const bool is_control = (c >= 0 && c < ' ' && c != '\t' && c != '\n' && c != '\r') || c == 0x7F;
    const size_t length = (c & 0x80) == 0 ? 1 : Utf8Length(bytes);
    if (is_control || length == 0) return false;
    bytes.remove_prefix(length);
  }
  return true;
}

std::string Line(const Json& line) { return JsonText(line) + "\n"; }

// BYTES as text, if they are, under NAME, else in base64 under "NAME_base64".
void AddBytes(const std::string& name, std::string_view bytes, Json& line) {
  if (IsText(bytes)) {
    line[name] = bytes;
  } else {
    line[name + "_base64"] = stores::ToBase64(AsBytes(bytes));
  }
}

Json HeadOf(const ExportedMessage& message) {
  Json line = {{"channel", ReplaceBadUtf8(message.channel)},
               {"sequence", message.sequence},
               {"time", inspect::Utc(message.timestamp_ns)}};
  if (message.subject != message.channel) line["subject"] = ReplaceBadUtf8(message.subject);
  if (!message.reply.empty()) line["reply"] = ReplaceBadUtf8(message.reply);
  if (message.is_sealed) line["sealed"] = true;
  if (!message.header.empty()) AddBytes("header", AsText(message.header), line);
  return line;
}

std::string LineOf(const Unreadable& unreadable) {
  Json line = {{"channel", ReplaceBadUtf8(unreadable.channel)}};
  if (unreadable.sequence != 0) line["sequence"] = unreadable.sequence;
  if (unreadable.timestamp_ns != 0) line["time"] = inspect::Utc(unreadable.timestamp_ns);
  line["file"] = ReplaceBadUtf8(unreadable.file);
  if (unreadable.offset != 0) line["offset"] = unreadable.offset;
  line["error"] = unreadable.why;
  return Line(line);
}

// REQUIRES: IsText(TEXT), which leaves five characters to escape.
void AppendEscaped(std::string_view text, std::string& to) {
  const auto is_special = [](uint8_t c) { return c < ' ' || c == '"' || c == '\\'; };
  for (auto at = text.begin(); at != text.end(); ++at) {
    const auto begin = std::exchange(at, std::find_if(at, text.end(), is_special));
    to.append(begin, at);
    if (at == text.end()) return;
    to += '\\';
    to += *at == '\t' ? 't' : *at == '\n' ? 'n' : *at == '\r' ? 'r' : *at;
  }
}

// The payload goes past the library's printer, which would take most of an export's time.
std::string LineOf(const ExportedMessage& message) {
  std::string line = JsonText(HeadOf(message));
  line.back() = ',';
  if (IsText(AsText(message.payload))) {
    line += R"("payload":")";
    AppendEscaped(AsText(message.payload), line);
  } else {
    line += R"("payload_base64":")" + stores::ToBase64(message.payload);
  }
  line += '"';
  if (!message.doubt.empty()) line += ",\"doubt\":" + JsonText(Json(message.doubt));
  line += "}\n";
  return line;
}

// Printing takes longer than reading and decrypting, so the workers share it, a batch at a time.
class JsonLines : public Sink {
 public:
  JsonLines(std::unique_ptr<Output> output, stores::Workers workers)
      : output_(std::move(output)), workers_(std::move(workers)) {}

  Status Write(const ExportedMessage& message) override {
    batch_.emplace_back(message);
    batch_bytes_ += sizeof(Copy) + message.payload.size() + message.header.size();
    return batch_bytes_ < kBatchBytes ? Status() : Flush();
  }
  Status Write(const Unreadable& unreadable) override {
    ATREST_TRY(Flush());
    return output_->Write(LineOf(unreadable));
  }
  Status Finish() override {
    ATREST_TRY(Flush());
    return output_->Finish();
  }

 private:
  static constexpr size_t kBatchBytes = 2 << 20;
  static constexpr size_t kPartBytes = 64 << 10;  // what a worker takes at a time

  // A message together with the memory that its views refer to.
  class Copy {
   public:
    explicit Copy(const ExportedMessage& message) : message_(message) {
      bytes_.reserve(message.channel.size() + message.subject.size() + message.reply.size() +
                     message.doubt.size() + message.header.size() + message.payload.size());
      for (std::string_view* text :
           {&message_.channel, &message_.subject, &message_.reply, &message_.doubt})
        *text = AsText(Keep(AsBytes(*text)));
      message_.header = Keep(message.header);
      message_.payload = Keep(message.payload);
    }
    // Moving a vector keeps its memory in place; copying would leave the views behind.
    Copy(Copy&&) = default;

    const ExportedMessage& View() const { return message_; }

   private:
    ByteView Keep(ByteView bytes) {
      Append(bytes_, bytes);
      return ByteView(bytes_).last(bytes.size());
    }

    ExportedMessage message_;
    Bytes bytes_;
  };

  Status Flush() {
    parts_.resize(std::exchange(batch_bytes_, 0) / kPartBytes + 1);
    workers_.ForEach(parts_.size(), [this](size_t part) {
      parts_[part].clear();
      const size_t end = batch_.size() * (part + 1) / parts_.size();
      for (size_t i = batch_.size() * part / parts_.size(); i < end; ++i)
        parts_[part] += LineOf(batch_[i].View());
    });
    batch_.clear();
    for (const std::string& part : parts_) ATREST_TRY(output_->Write(part));
    return Status();
  }

  std::unique_ptr<Output> output_;
  const stores::Workers workers_;
  std::vector<Copy> batch_;
  size_t batch_bytes_ = 0;
  std::vector<std::string> parts_;  // kept for their memory
};

class PayloadFiles : public Sink {
 public:
  PayloadFiles(env::FileSystem& files, std::string folder, const std::vector<std::string>& channels,
               SyncTree sync)
      : files_(files),
        folder_(std::move(folder)),
        names_(FolderNames(channels)),
        sync_(std::move(sync)) {}
  ~PayloadFiles() override {
    lines_.reset();
    if (is_unfinished_) (void)files_.RemoveAll(folder_ + kPartial);
  }

  Status Open() {
    ATREST_TRY(CheckIsFree(files_, folder_));
    is_unfinished_ = true;
    ATREST_TRY(files_.MakeDirectories(folder_ + kPartial));
    auto lines = MakeFileOutput(files_, folder_ + kPartial + "/" + kLines);
    if (!lines.ok()) return lines.status();
    lines_ = std::move(lines).value();
    return Status();
  }

  Status Write(const ExportedMessage& message) override {
    const std::string& name = names_.at(std::string(message.channel));
    const std::string channel = folder_ + kPartial + "/" + name;
    if (made_.insert(name).second) ATREST_TRY(files_.MakeDirectories(channel));
    std::string file = std::to_string(message.sequence);
    // One sequence at several places: all are kept.
    if (files_.Exists(channel + "/" + file)) {
      file += "~" + std::to_string(message.slice) + "~" + std::to_string(message.offset);
    }
    while (files_.Exists(channel + "/" + file)) file += "~";
    ATREST_TRY(env::WriteWhole(files_, channel + "/" + file, message.payload));
    Json line = HeadOf(message);
    line["payload_file"] = name + "/" + file;
    if (!message.doubt.empty()) line["doubt"] = message.doubt;
    return lines_->Write(Line(line));
  }
  Status Write(const Unreadable& unreadable) override { return lines_->Write(LineOf(unreadable)); }

  Status Finish() override {
    ATREST_TRY(lines_->Finish());
    if (sync_) ATREST_TRY(sync_(folder_ + kPartial));
    is_unfinished_ = false;
    return TakeName(files_, folder_);
  }

 private:
  env::FileSystem& files_;
  const std::string folder_;
  const std::map<std::string, std::string> names_;
  const SyncTree sync_;
  std::set<std::string> made_;
  std::unique_ptr<Output> lines_;
  bool is_unfinished_ = false;  // there is a partial folder, and it is ours
};

}  // namespace

std::unique_ptr<Sink> MakeJsonLines(std::unique_ptr<Output> output, stores::Workers workers) {
  return std::make_unique<JsonLines>(std::move(output), std::move(workers));
}

Result<std::unique_ptr<Sink>> MakePayloadFiles(env::FileSystem& files, const std::string& folder,
                                               const std::vector<std::string>& channels,
                                               SyncTree sync) {
  // "out/" is the folder out.
  const std::string name = folder.substr(0, folder.find_last_not_of('/') + 1);
  auto sink = std::make_unique<PayloadFiles>(files, name.empty() ? folder : name, channels,
                                             std::move(sync));
  ATREST_TRY(sink->Open());
  return std::unique_ptr<Sink>(std::move(sink));
}

}  // namespace atrest::exporting
