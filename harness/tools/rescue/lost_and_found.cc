#include "harness/tools/rescue/lost_and_found.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/base/print_json.h"
#include "harness/base/text.h"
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

std::string LostFileName(uint64_t number, const stores::Unread& place) {
  constexpr size_t kNameBytesMax = 150;
  std::string name = place.stream + "-" + place.file.substr(place.file.rfind('/') + 1);
  name.erase(0, name.size() - std::min(name.size(), kNameBytesMax));
  const auto is_other = [](char c) {
    return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '.' &&
           c != '-';
  };
  std::ranges::replace_if(name, is_other, '_');
  return std::to_string(number) + "-" + name + "-at-" + std::to_string(place.offset);
}

}  // namespace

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
  if (is_withheld || saved_ == kFilesMax) {
    ++(is_withheld ? withheld_ : omitted_);
    return {};
  }
  if (out_ == nullptr) {
    ATREST_ASSIGN(out_, OutFolder::Make(files_, directory_));
    ATREST_ASSIGN(index_, out_->Create("index.jsonl"));
  }
  const std::string name = LostFileName(++saved_, place);
  ATREST_ASSIGN(const auto file, out_->Create(name));
  Status written;
  VisitPieces(source, begin, end,
              [&](ByteView bytes) { return (written = file->Append(bytes)).ok(); });
  ATREST_TRY(written);
  ATREST_TRY(file->Sync());
  saved_bytes_ += end - begin;
  has_decrypted_ = has_decrypted_ || was_decrypted;
  const nlohmann::ordered_json line = {{"saved_as", name},
                                       {"store", ReplaceBadUtf8(store)},
                                       {"stream", ReplaceBadUtf8(place.stream)},
                                       {"file", ReplaceBadUtf8(place.file)},
                                       {"offset", begin},
                                       {"bytes", end - begin},
                                       {"decrypted", was_decrypted},
                                       {"why", ReplaceBadUtf8(place.why)}};
  return index_->Append(AsBytes(JsonText(line) + "\n"));
}

void LostAndFound::Finish(Status saved, Report& report) {
  if (withheld_ > 0) {
    report.notes.push_back("Unreadable bytes in " + Counted(withheld_, "place") +
                           " were not saved to a lost-and-found folder, because they may belong to "
                           "messages that the selection leaves out.");
  }
  if (saved.ok() && out_ == nullptr) return;
  if (saved.ok()) saved = index_->Sync();
  if (saved.ok()) saved = out_->Finish();
  if (!saved.ok()) {
    report.to_check.push_back("The lost-and-found folder could not be written (" + saved.message() +
                              "), so keep the input.");
    return;
  }
  report.lost_and_found = directory_;
  report.notes.push_back(
      "Saved " + Counted(saved_bytes_, "byte") + " that could not be placed in the new store to " +
      directory_ + "; its index.jsonl says where they come from." +
      (omitted_ > 0 ? " That leaves out " + Counted(omitted_, "more place") + "." : "") +
      (has_decrypted_ ? " They were DECRYPTED, so delete the folder when you have looked at it."
                      : ""));
}

}  // namespace atrest::rescue
