#include "harness/tools/rescue/lost_and_found.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/tools/export/sinks.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"

namespace atrest::rescue {
namespace {

constexpr uint64_t kLostPieceBytes = 1 << 20;

// Calls VISIT with the bytes from BEGIN up to END, until it returns false.
template <typename Visit>
bool VisitPieces(stores::Source& source, uint64_t begin, uint64_t end, const Visit& visit) {
  for (uint64_t at = begin; at < end; at += kLostPieceBytes) {
    if (!visit(source.At(at, static_cast<size_t>(std::min(kLostPieceBytes, end - at)))))
      return false;
  }
  return true;
}

std::string LostFileName(uint64_t number, std::string name) {
  constexpr size_t kNameBytesMax = 150;
  name.erase(0, name.size() - std::min(name.size(), kNameBytesMax));
  const auto is_other = [](char c) {
    return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '.' &&
           c != '-';
  };
  std::ranges::replace_if(name, is_other, '_');
  return std::to_string(number) + "-" + name;
}

}  // namespace

std::string LostAndFoundBeside(env::FileSystem& files, const std::string& out) {
  constexpr int kNamesMax = 1000;
  std::string path = out + ".lost+found";
  for (int i = 2; i <= kNamesMax && files.Exists(path); ++i)
    path = out + ".lost+found-" + std::to_string(i);
  return path;
}

std::string LostAndFound::NextName(const std::string& about, const std::string& ending) {
  return LostFileName(++saved_, about) + ending + (key_ ? ".encrypted" : "");
}

Result<LostFileWriter> LostAndFound::Create(const std::string& name) {
  if (out_ == nullptr) {
    ATREST_ASSIGN(out_, OutFolder::Make(files_, directory_));
    ATREST_ASSIGN(index_, out_->Create(kLostAndFoundIndex));
  }
  ATREST_ASSIGN(auto file, out_->Create(name));
  return LostFileWriter(std::move(file), name, key_);
}

Status LostAndFound::AddToIndex(const std::string& name, const std::string& store,
                                const stores::Unread& place, bool was_decrypted,
                                uint64_t messages) {
  has_decrypted_ = has_decrypted_ || was_decrypted;
  nlohmann::ordered_json line = {{"saved_as", name},
                                 {"store", ReplaceBadUtf8(store)},
                                 {"stream", ReplaceBadUtf8(place.stream)},
                                 {"file", ReplaceBadUtf8(place.file)},
                                 {"offset", place.offset},
                                 {"bytes", place.bytes},
                                 {"decrypted", was_decrypted},
                                 {"why", ReplaceBadUtf8(place.why)}};
  if (key_) line["encrypted"] = true;
  if (messages > 0) line["messages"] = messages;
  return index_->Append(AsBytes(JsonText(line) + "\n"));
}

Status LostAndFound::Save(const std::string& store, const stores::Unread& place,
                          stores::Source& source, bool was_decrypted) {
  constexpr uint64_t kFilesMax = 10'000;
  const uint64_t begin = std::min(place.offset, source.size());
  const uint64_t end = begin + std::min(place.bytes, source.size() - begin);
  const auto is_zero = [](ByteView bytes) {
    return std::ranges::all_of(bytes, [](uint8_t byte) { return byte == 0; });
  };
  if (VisitPieces(source, begin, end, is_zero)) return {};
  const bool is_withheld = selection_.is_active() && selection_.AppliesTo(place.stream);
  if (is_withheld || saved_ >= kFilesMax) {
    ++(is_withheld ? withheld_ : omitted_);
    return {};
  }
  const std::string name =
      NextName(place.stream + "-" + place.file.substr(place.file.rfind('/') + 1),
               "-at-" + std::to_string(place.offset));
  ATREST_ASSIGN(auto file, Create(name));
  Status written;
  VisitPieces(source, begin, end,
              [&](ByteView bytes) { return (written = file.Append(bytes)).ok(); });
  ATREST_TRY(written);
  ATREST_TRY(file.Finish());
  saved_bytes_ += end - begin;
  return AddToIndex(name, store, {place.stream, place.file, begin, end - begin, place.why},
                    was_decrypted, 0);
}

Status LostAndFound::SaveMessage(const std::string& store, const stores::FoundMessage& message,
                                 bool was_decrypted) {
  if (selection_.AppliesTo(message.stream) && !selection_.Keeps(message)) return {};
  if (!messages_ || messages_->store != store || messages_->place.file != message.file ||
      messages_->place.stream != message.stream) {
    ATREST_TRY(CloseMessages());
    const std::string name = NextName(message.stream, "-messages.jsonl");
    ATREST_ASSIGN(auto file, Create(name));
    messages_ = MessageFile{store,
                            {message.stream, message.file, 0, 0,
                             "these messages were set aside; each line has the reason"},
                            name,
                            std::move(file)};
  }
  messages_->was_decrypted = messages_->was_decrypted || was_decrypted;
  ++messages_->messages;
  ++saved_messages_;
  messages_->buffer += exporting::MessageLine(
      {message.stream, message.sequence, message.timestamp_ns, message.subject, message.reply,
       message.header, message.payload, message.is_locked(), message.why_not_served});
  return messages_->buffer.size() < kLostPieceBytes ? Status() : FlushMessages();
}

Status LostAndFound::FlushMessages() {
  messages_->place.bytes += messages_->buffer.size();
  return messages_->file.Append(AsBytes(std::exchange(messages_->buffer, {})));
}

Status LostAndFound::CloseMessages() {
  if (!messages_) return {};
  ATREST_TRY(FlushMessages());
  MessageFile closed = std::move(*messages_);
  messages_.reset();
  ATREST_TRY(closed.file.Finish());
  return AddToIndex(closed.name, closed.store, closed.place, closed.was_decrypted, closed.messages);
}

void LostAndFound::Finish(Status saved, Report& report) {
  if (withheld_ > 0) {
    report.notes.push_back("Unreadable bytes in " + Counted(withheld_, "place") +
                           " were not saved to a lost-and-found folder, because they may belong to "
                           "messages that the selection leaves out.");
  }
  if (saved.ok() && out_ == nullptr) return;
  if (saved.ok()) saved = CloseMessages();
  if (saved.ok()) saved = index_->Sync();
  if (saved.ok()) saved = out_->Finish();
  if (!saved.ok()) {
    report.to_check.push_back("The lost-and-found folder could not be written (" + saved.message() +
                              "), so keep the input.");
    return;
  }
  report.lost_and_found = directory_;
  std::vector<std::string> parts;
  if (saved_messages_ > 0) parts.push_back(Counted(saved_messages_, "message"));
  if (saved_bytes_ > 0) parts.push_back(Counted(saved_bytes_, "byte"));
  std::string protection = has_decrypted_ ? " They were DECRYPTED, so protect the folder." : "";
  if (key_) protection = " They are encrypted with " + key_->name + "; `atrest export` reads them.";
  report.notes.push_back(
      "Saved " + Join(parts, " and ") + " that could not be placed in the output to " + directory_ +
      "; its index.jsonl says where they come from." +
      (omitted_ > 0 ? " That leaves out " + Counted(omitted_, "more place") + "." : "") +
      protection + " The output lacks them, so copy what you need before you delete the folder.");
}

}  // namespace atrest::rescue
