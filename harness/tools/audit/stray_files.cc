#include "harness/tools/audit/stray_files.h"

#include <memory>
#include <nlohmann/json.hpp>

#include "harness/stores/archive/gzip.h"
#include "harness/stores/archive/packing.h"
#include "harness/stores/archive/zstd_file.h"
#include "harness/stores/jetstream/s2_file.h"
#include "harness/stores/tree_source.h"
#include "harness/tools/analysis/jetstream/config/jwt.h"
#include "harness/tools/audit/jetstream/plaintext_search.h"
#include "harness/tools/audit/piece_search.h"
#include "harness/tools/audit/stan/audit.h"

namespace atrest::audit {
namespace {

constexpr Cause kAccountJwt{"account-jwt", ByteClass::kPlaintextMetadata, Remedy::kNone,
                            "The account resolver keeps the names and limits of accounts."};

// The resolver's directory often lies in the store_dir, and reseal copies it.
bool IsAccountJwt(const stores::TreeEntry& entry, stores::Source& file) {
  return entry.path.ends_with(".jwt") && entry.size > 0 && entry.size <= analysis::kJwtBytesMax &&
         analysis::VerifiedClaims(AsText(file.At(0, entry.size)), "account").ok();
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

// An expansion fails at its limit of size, which also bounds this loop.
Amount SearchExpansion(stores::archive::Expansion& contents, uint64_t end,
                       const PlaintextSearch& search) {
  Amount found;
  for (uint64_t at = 0; at < end; at += kSearchPieceBytes) {
    const auto piece = contents.Read(at, kSearchPieceBytes);
    if (!piece.ok() || piece.value().empty()) break;
    found += search(piece.value());
  }
  return found;
}

}  // namespace

void AuditStrayFile(const Directory& directory, const stores::TreeEntry& entry, const Part& part,
                    const Settings& settings) {
  const auto search = [&](ByteView piece) {
    const Amount found = jetstream::SearchPlaintext(piece);
    return found.bytes > 0 ? found : stan::SearchPlaintext(piece, settings);
  };
  const uint64_t end = settings.depth == Depth::kEveryByte ? INT64_MAX : kSearchPieceBytes;
  stores::TreeSource file(directory.tree, entry);
  Tally tally;
  if (IsAccountJwt(entry, file)) {
    tally.Add(kAccountJwt, {entry.size});
  } else if (const auto contents = OpenCompressed(directory.tree, entry, file)) {
    const Amount found = SearchExpansion(*contents, end, search);
    if (found.bytes > 0) tally.Add(kStrayPlaintext, {entry.size, found.messages});
  } else {
    SearchPieces(file, 0, std::min(end, entry.size), search, kStrayPlaintext, tally);
  }
  const std::string path = directory.PathOf(entry.path);
  if (!file.status().ok()) return settings.ledger.EnterUnread(part, path, entry.size);
  settings.ledger.Enter(part, path, entry.size, tally, kStrayFile);
}

}  // namespace atrest::audit
