#include "harness/tools/audit/jetstream/plaintext_search.h"

#include <algorithm>
#include <string_view>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/s2.h"

namespace atrest::audit::jetstream {
namespace {

// Returns how many of BYTES belong to a record that begins there, or 0. Together with the zeros
// that the caller has found, random bytes pass at about one in 2^52 offsets.
size_t SizeOfPlausibleRecord(ByteView bytes) {
  constexpr size_t kTimeAt = 12;
  constexpr size_t kSubjectAt = 22;
  constexpr uint32_t kRecordBytesMax = 65 << 20;
  constexpr uint64_t kYear2020Ns = 1'577'836'800'000'000'000;
  constexpr uint64_t kYear2100Ns = 4'102'444'800'000'000'000;
  if (bytes.size() <= kSubjectAt) return 0;
  const uint32_t size = LoadLe32(bytes.data()) & INT32_MAX;
  const uint64_t time_ns = LoadLe64(&bytes[kTimeAt]);
  const size_t subject = bytes[kSubjectAt - 2] + (size_t{bytes[kSubjectAt - 1]} << 8);
  if (size > kRecordBytesMax || size <= stores::jetstream::kRecordBytesMin + subject) return 0;
  if (time_ns < kYear2020Ns || time_ns > kYear2100Ns || bytes.size() <= kSubjectAt + subject)
    return 0;
  const auto is_visible = [](uint8_t byte) { return byte > ' '; };
  if (!std::ranges::all_of(bytes.subspan(kSubjectAt, subject), is_visible)) return 0;
  return std::min<size_t>(size, bytes.size());
}

Amount SearchRecords(ByteView bytes) {
  constexpr std::string_view kUpperHalfOfSequence("\0\0\0\0", 4);
  constexpr size_t kUpperHalfAt = 8;
  const std::string_view text = AsText(bytes);
  Amount found;
  for (size_t at = text.find(kUpperHalfOfSequence, kUpperHalfAt); at != std::string_view::npos;) {
    const size_t size = SizeOfPlausibleRecord(bytes.subspan(at - kUpperHalfAt));
    if (size > 0) found += {size, 1};
    at = text.find(kUpperHalfOfSequence, at + std::max<size_t>(size, 1));
  }
  return found;
}

}  // namespace

Amount SearchPlaintext(ByteView bytes) {
  constexpr std::string_view kS2Signature("\xff\x06\0\0S2sTwO", 10);
  constexpr uint64_t kDecompressedMax = 32 << 20;
  const size_t at = AsText(bytes).find(kS2Signature);
  if (at == std::string_view::npos) return SearchRecords(bytes);
  const uint64_t compressed =
      SearchRecords(stores::jetstream::ReadS2Stream(bytes.subspan(at), kDecompressedMax).bytes)
          .messages;
  if (compressed == 0) return SearchRecords(bytes);
  Amount found = SearchRecords(bytes.first(at));
  found += {bytes.size() - at, compressed};
  return found;
}

}  // namespace atrest::audit::jetstream
