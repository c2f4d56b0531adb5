#include "harness/tools/export/sinks.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/base/text_parts.h"
#include "harness/base/threads.h"
#include "harness/stores/base64.h"
#include "harness/tools/export/file_names.h"
#include "reference/base/utf8.h"

namespace atrest::exporting {
namespace {

using Json = nlohmann::ordered_json;

constexpr char kLines[] = "messages.jsonl";

// The offset of the first byte for which IS_SOUGHT holds, or the size. The compiler tests each
// whole block with a few vector instructions.
template <typename Predicate>
size_t FirstOffsetOf(std::string_view text, Predicate is_sought) {
  constexpr size_t kBlockBytes = 32;
  const uint8_t* const bytes = AsBytes(text).data();
  size_t at = 0;
  for (; text.size() - at >= kBlockBytes; at += kBlockBytes) {
    uint8_t found = 0;
    for (size_t i = 0; i < kBlockBytes; ++i)
      found |= static_cast<uint8_t>(is_sought(bytes[at + i]));
    if (found != 0) break;
  }
  while (at < text.size() && !is_sought(bytes[at])) ++at;
  return at;
}

// UTF-8 without control characters but tabs and line ends.
bool IsText(std::string_view bytes) {
  const auto is_not_printable = [](uint8_t c) { return static_cast<uint8_t>(c - ' ') > '~' - ' '; };
  while (!bytes.empty()) {
    const auto c = static_cast<uint8_t>(bytes.front());
    const size_t length = c >= 0x80 ? Utf8Length(bytes)
                          : c == '\t' || c == '\n' || c == '\r'
                              ? 1
                              : FirstOffsetOf(bytes, is_not_printable);
    if (length == 0) return false;
    bytes.remove_prefix(length);
  }
  return true;
}

std::string Line(const Json& line) { return JsonText(line) + "\n"; }

std::string LineOf(const Unreadable& unreadable) {
  Json line = {{"channel", ReplaceBadUtf8(unreadable.channel)}};
  if (unreadable.sequence != 0) line["sequence"] = unreadable.sequence;
  if (unreadable.timestamp_ns != 0) line["time"] = inspect::Utc(unreadable.timestamp_ns);
  if (!unreadable.file.empty()) line["file"] = ReplaceBadUtf8(unreadable.file);
  if (unreadable.offset != 0) line["offset"] = unreadable.offset;
  line["error"] = unreadable.why;
  return Line(line);
}

// REQUIRES: IsText(TEXT), which leaves five characters to escape.
void AppendEscaped(std::string_view text, std::string& to) {
  const auto is_special = [](uint8_t c) { return c < ' ' || c == '"' || c == '\\'; };
  for (size_t at = 0; (at = FirstOffsetOf(text, is_special)) < text.size();
       text.remove_prefix(at + 1)) {
    const char c = text[at];
    to.append(text.substr(0, at)) += '\\';
    to += c == '\t' ? 't' : c == '\n' ? 'n' : c == '\r' ? 'r' : c;
  }
  to += text;
}

// Appends the member NAME, whose value is text unless the library has to escape it.
void AppendText(std::string_view name, std::string_view text, std::string& to) {
  to.append("\"").append(name).append("\":");
  if (IsText(text)) {
    to += '"';
    AppendEscaped(text, to);
    to += '"';
  } else {
    to += JsonText(Json(ReplaceBadUtf8(text)));
  }
  to += ',';
}

void AppendBytes(std::string_view name, ByteView bytes, std::string& to) {
  to.append("\"").append(name);
  if (IsText(AsText(bytes))) {
    to += "\":\"";
    AppendEscaped(AsText(bytes), to);
  } else {
    to += "_base64\":\"";
    stores::AppendBase64(bytes, to);
  }
  to += "\",";
}

// The library's printer would take most of an export's time. PAYLOAD_FILE replaces the payload.
void AppendLine(const ExportedMessage& message, std::string_view payload_file, std::string& to) {
  to += '{';
  AppendText("channel", message.channel, to);
  to.append("\"sequence\":").append(std::to_string(message.sequence));
  to.append(",\"time\":\"").append(inspect::Utc(message.timestamp_ns)).append("\",");
  if (message.subject != message.channel) AppendText("subject", message.subject, to);
  if (!message.reply.empty()) AppendText("reply", message.reply, to);
  if (message.is_sealed) to += "\"sealed\":true,";
  if (!message.header.empty()) AppendBytes("header", message.header, to);
  if (payload_file.empty()) {
    AppendBytes("payload", message.payload, to);
  } else {
    AppendText("payload_file", payload_file, to);
  }
  if (!message.doubt.empty()) AppendText("doubt", message.doubt, to);
  to.back() = '}';
  to += '\n';
}

// Messages together with the memory that their views refer to.
class Batch {
 public:
  static constexpr size_t kFullBytes = 2 << 20;

  // Whether MESSAGE can be added without moving the bytes of the others.
  bool Fits(const ExportedMessage& message) const {
    return messages_.empty() || size() + SizeOf(message) <= kFullBytes;
  }
  void Add(const ExportedMessage& message) {
    if (messages_.empty()) bytes_.reserve(std::max(kFullBytes, SizeOf(message)));
    ExportedMessage& copy = messages_.emplace_back(message);
    for (std::string_view* text : {&copy.channel, &copy.subject, &copy.reply, &copy.doubt})
      *text = AsText(Keep(AsBytes(*text)));
    copy.header = Keep(message.header);
    copy.payload = Keep(message.payload);
  }
  void Clear() {
    messages_.clear();
    bytes_.clear();
  }

  const std::vector<ExportedMessage>& messages() const { return messages_; }
  size_t size() const { return bytes_.size() + messages_.size() * sizeof(ExportedMessage); }

 private:
  static size_t SizeOf(const ExportedMessage& message) {
    return message.channel.size() + message.subject.size() + message.reply.size() +
           message.doubt.size() + message.header.size() + message.payload.size();
  }
  ByteView Keep(ByteView bytes) {
    Append(bytes_, bytes);
    return ByteView(bytes_).last(bytes.size());
  }

  std::vector<ExportedMessage> messages_;
  Bytes bytes_;
};

// Printing and writing take longer than reading and decrypting. The workers print one batch while
// the caller fills the next.
class JsonLines : public Sink {
 public:
  JsonLines(std::unique_ptr<Output> output, stores::Workers workers)
      : output_(std::move(output)), workers_(std::move(workers)) {}

  Status Write(const ExportedMessage& message) override {
    if (!filling_.Fits(message)) ATREST_TRY(StartPrinting());
    filling_.Add(message);
    return Status();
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
  static constexpr size_t kPartBytes = 64 << 10;  // what a worker takes at a time

  Status AwaitPrinting() {
    printer_.Wait();
    return printed_;
  }

  Status StartPrinting() {
    ATREST_TRY(AwaitPrinting());
    std::swap(filling_, printing_);
    if (workers_.threads == 1) return Print();
    printer_.Start([this] { printed_ = Print(); });
    return Status();
  }

  Status Flush() {
    ATREST_TRY(AwaitPrinting());
    std::swap(filling_, printing_);
    return Print();
  }

  Status Print() {
    const std::vector<ExportedMessage>& messages = printing_.messages();
    parts_.resize(std::min(messages.size(), printing_.size() / kPartBytes + 1));
    workers_.ForEach(parts_.size(), [&](size_t part) {
      parts_[part].clear();
      const size_t end = messages.size() * (part + 1) / parts_.size();
      for (size_t i = messages.size() * part / parts_.size(); i < end; ++i)
        AppendLine(messages[i], "", parts_[part]);
    });
    printing_.Clear();
    for (const std::string& part : parts_) ATREST_TRY(output_->Write(part));
    return Status();
  }

  std::unique_ptr<Output> output_;
  const stores::Workers workers_;
  Batch filling_;
  Batch printing_;
  std::vector<std::string> parts_;  // kept for their memory
  Status printed_;
  BackgroundWork printer_;  // Last, because its destructor waits for Print.
};

class PayloadFiles : public Sink {
 public:
  PayloadFiles(env::FileSystem& files, std::string folder, const std::vector<std::string>& channels,
               SyncTree sync)
      : files_(files),
        folder_(std::move(folder)),
        partial_(PartialFolderOf(files, folder_)),
        names_(FolderNames(channels)),
        sync_(std::move(sync)) {}
  ~PayloadFiles() override {
    lines_.reset();
    if (is_unfinished_) (void)files_.RemoveAll(partial_);
  }

  Status Open() {
    ATREST_TRY(CheckFolderIsFree(files_, folder_));
    is_unfinished_ = true;
    ATREST_TRY(files_.MakeDirectories(partial_));
    auto lines = MakeFileOutput(files_, partial_ + "/" + kLines);
    if (!lines.ok()) return lines.status();
    lines_ = std::move(lines).value();
    return Status();
  }

  Status Write(const ExportedMessage& message) override {
    const std::string& name = names_.at(std::string(message.channel));
    const std::string channel = partial_ + "/" + name;
    if (made_.insert(name).second) ATREST_TRY(files_.MakeDirectories(channel));
    std::string file = std::to_string(message.sequence);
    // One sequence at several places: all are kept.
    if (files_.Exists(channel + "/" + file)) {
      file += "~" + std::to_string(message.slice) + "~" + std::to_string(message.offset);
    }
    while (files_.Exists(channel + "/" + file)) file += "~";
    ATREST_TRY(env::WriteWhole(files_, channel + "/" + file, message.payload));
    std::string line;
    AppendLine(message, name + "/" + file, line);
    return lines_->Write(line);
  }
  Status Write(const Unreadable& unreadable) override { return lines_->Write(LineOf(unreadable)); }

  Status Finish() override {
    ATREST_TRY(lines_->Finish());
    if (sync_) ATREST_TRY(sync_(partial_));
    is_unfinished_ = false;
    return FinishFolder(files_, partial_, folder_);
  }

 private:
  env::FileSystem& files_;
  const std::string folder_;
  const std::string partial_;
  const std::map<std::string, std::string> names_;
  const SyncTree sync_;
  std::set<std::string> made_;
  std::unique_ptr<Output> lines_;
  bool is_unfinished_ = false;  // there is a partial folder, and it is ours
};

}  // namespace

bool IsPlainText(std::string_view bytes) { return IsText(bytes); }

std::string MessageLine(const ExportedMessage& message) {
  std::string line;
  AppendLine(message, "", line);
  return line;
}

std::string UnreadableLine(const Unreadable& unreadable) { return LineOf(unreadable); }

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
