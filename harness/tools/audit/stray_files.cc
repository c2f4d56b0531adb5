#include "harness/tools/audit/stray_files.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/stores/archive/compressed_file.h"
#include "harness/stores/archive/packing.h"
#include "harness/stores/jetstream/s2_file.h"
#include "harness/stores/tree_source.h"
#include "harness/stores/volume_files.h"
#include "harness/tools/analysis/jetstream/config/jwt.h"
#include "harness/tools/audit/jetstream/plaintext_search.h"
#include "harness/tools/audit/piece_search.h"
#include "harness/tools/audit/server_log.h"
#include "harness/tools/audit/stan/audit.h"

namespace atrest::audit {
namespace {

constexpr Cause kAccountJwt{"account-jwt", ByteClass::kPlaintextMetadata, Remedy::kNone,
                            "The account resolver keeps the names and limits of accounts."};

// The resolver's directory often lies in the store_dir, and reseal copies it.
bool IsAccountJwt(const stores::TreeEntry& entry, stores::Source& file) {
  const bool has_name = entry.path.ends_with(".jwt") || entry.path.ends_with(".jwt.deleted");
  return has_name && entry.size > 0 && entry.size <= analysis::kJwtBytesMax &&
         analysis::VerifiedClaims(AsText(file.At(0, entry.size)), "account").ok();
}

// A ports file lists the server's URLs by their purpose, as in {"nats":["nats://[::1]:4222"]}.
bool IsListOfUrls(std::string_view text) {
  const auto is_url = [](const nlohmann::json& it) {
    const std::string url = it.is_string() ? it.get<std::string>() : "";
    const size_t host = url.find("://");
    return host <= std::string_view("https").size() &&
           url.find_first_of(" /", host + 3) == std::string::npos;
  };
  const auto json = ParseJsonMessage(text);
  return json.ok() && json.value().is_object() &&
         std::ranges::all_of(json.value(), [&](const nlohmann::json& urls) {
           return urls.is_array() && !urls.empty() && std::ranges::all_of(urls, is_url);
         });
}

bool IsPidOrPortsFile(const stores::TreeEntry& entry, stores::Source& file) {
  constexpr uint64_t kPortsBytesMax = 16 << 10;
  constexpr size_t kPidDigitsMax = 7;
  if (entry.size == 0 || entry.size > kPortsBytesMax || !stores::IsNamedLikeProcessFile(entry.path))
    return false;
  std::string_view text = AsText(file.At(0, entry.size));
  if (entry.path.ends_with(".ports")) return IsListOfUrls(text);
  if (text.ends_with('\n')) text.remove_suffix(1);
  return !stores::IsNamedLikeLog(entry.path) && text.size() <= kPidDigitsMax &&
         text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Returns null if the file is not compressed in a known way.
std::unique_ptr<stores::archive::Expansion> OpenCompressed(stores::Tree& tree,
                                                           const stores::TreeEntry& entry,
                                                           stores::Source& file) {
  namespace archive = stores::archive;
  if (entry.size == 0) return nullptr;
  const ByteView head = file.At(0, std::min<uint64_t>(entry.size, archive::kPackingHeadBytes));
  switch (archive::PackingOf(AsText(head))) {
    case archive::Packing::kGzip:
      return archive::OpenGzip(tree, entry);
    case archive::Packing::kZstd:
      return archive::OpenZstd(tree, entry);
    case archive::Packing::kS2:
      return stores::jetstream::OpenS2File(tree, entry);
    default:
      return nullptr;
  }
}

// Returns whether the contents were read to their end, or to END. An expansion fails at its limit
// of size, which also bounds this loop.
bool SearchExpansion(stores::archive::Expansion& contents, uint64_t end,
                     const PlaintextSearch& search, Amount& found) {
  for (uint64_t at = 0; at < end; at += kSearchPieceBytes) {
    const auto piece = contents.Read(at, kSearchPieceBytes);
    if (!piece.ok() || piece.value().empty()) return piece.ok() && contents.flaws().empty();
    found += search(piece.value());
  }
  return true;
}

}  // namespace

void AuditStrayFile(const Directory& directory, const stores::TreeEntry& entry, const Part& part,
                    const Settings& settings) {
  LogAudit log(settings.keys, stores::IsNamedLikeLog(entry.path));
  const auto search = [&](ByteView piece) {
    log.Add(piece);
    const Amount found = jetstream::SearchPlaintext(piece);
    return found.bytes > 0 ? found : stan::SearchPlaintext(piece, settings);
  };
  const uint64_t end = settings.depth == Depth::kEveryByte ? INT64_MAX : kSearchPieceBytes;
  stores::TreeSource file(directory.tree, entry);
  Tally tally;
  bool is_whole = true;
  if (IsAccountJwt(entry, file)) {
    tally.Add(kAccountJwt, {entry.size});
  } else if (IsPidOrPortsFile(entry, file)) {
    tally.AddStructure(entry.size);
  } else if (const auto contents = OpenCompressed(directory.tree, entry, file)) {
    Amount found;
    is_whole = SearchExpansion(*contents, end, search, found);
    if (found.bytes > 0) tally.Add(kStrayPlaintext, {entry.size, found.messages});
  } else {
    SearchPieces(file, 0, std::min(end, entry.size), search, kStrayPlaintext, tally);
  }
  const std::string path = directory.PathOf(entry.path);
  if (!file.status().ok()) return settings.ledger.EnterUnread(part, path, entry.size);
  if (!log.is_log() || tally.classes()[ByteClass::kPlaintextPayload].bytes > 0)
    return settings.ledger.Enter(part, path, entry.size, tally, kStrayFile);
  log.Finish(is_whole);
  log.Enter(part, path, entry.size, settings.ledger);
}

}  // namespace atrest::audit
