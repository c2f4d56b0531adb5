#include "harness/conformance/oracles/run/opaque/keyless_file.h"

#include <bitset>
#include <cstdint>
#include <set>
#include <string_view>

#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

constexpr size_t kForgedBytes = 25;

// A correct log may check only a CRC until it needs an entry. Adding a multiple of the usual
// polynomials (IEEE, Castagnoli, ECMA and ISO, all reflected) leaves each of those valid.
std::string ChangedBehindCrc(std::string bytes) {
  std::bitset<8 * kForgedBytes> product = 1;
  for (const uint64_t polynomial :
       {0xEDB88320ULL, 0x82F63B78ULL, 0xC96C5795D7870F42ULL, 0xD800000000000000ULL}) {
    const auto factor = product;
    for (size_t bit = 0; bit < 64; ++bit) {
      if ((polynomial >> bit & 1) != 0) product ^= factor << (bit + 1);
    }
  }
  for (size_t bit = 0; bit < product.size(); ++bit) {
    if (product[bit]) bytes[bit / 8] = static_cast<char>(bytes[bit / 8] ^ 1 << bit % 8);
  }
  return bytes;
}

// A change in a header, in padding or in encoded text would be noticed without any key.
bool LooksLikeCiphertext(std::string_view bytes) {
  return 2 * std::set(bytes.begin(), bytes.end()).size() > bytes.size();
}

Result<bool> NoticesEachForgery(const StoreImage& image, const std::string& path,
                                const TrialPlan& plan, TrialTarget& target) {
  constexpr size_t kPlaces = 11;
  constexpr size_t kForgeriesToBlame = 4;
  constexpr size_t kSampleBytes = 200;
  const std::string_view bytes = image.ContentsOf(path);
  size_t noticed = 0;
  for (size_t place = 1; place < kPlaces && noticed < kForgeriesToBlame; ++place) {
    const size_t sample = (bytes.size() - kSampleBytes) * place / kPlaces;
    if (!LooksLikeCiphertext(bytes.substr(sample, kSampleBytes))) continue;
    const size_t at = sample + kSampleBytes / 2;
    const std::string forged = ChangedBehindCrc(std::string(bytes.substr(at, kForgedBytes)));
    ATREST_ASSIGN(const TrialAnswer answer,
                  target.Serve(image, {{path, forged, at}}, plan.FirstSettings()));
    if (!answer.has_complained) return false;
    ++noticed;
  }
  return noticed == kForgeriesToBlame;
}

}  // namespace

Result<std::string> FindKeylessFile(const StoreImage& own, const StoreImage& foreign,
                                    const TrialPlan& plan, TrialTarget& target) {
  constexpr size_t kFilesMax = 12;
  size_t tried = 0;
  for (const auto& [path, bytes] : own.files) {
    if (bytes.size() < kTrialBlockBytes || !foreign.files.contains(path) ||
        foreign.ContentsOf(path) == bytes || ++tried > kFilesMax)
      continue;
    // A follower alone could replace the file from its leader without a word.
    std::string name = path.substr(path.find('/') + 1);
    Alteration exchange;
    for (const auto& [other, contents] : foreign.files) {
      if (other.substr(other.find('/') + 1) == name) exchange.push_back({other, contents});
    }
    ATREST_ASSIGN(const TrialAnswer answer, target.Serve(own, exchange, plan.FirstSettings()));
    if (answer.has_complained || answer.served.digests != plan.Digests()) continue;
    ATREST_ASSIGN(const bool is_authenticated, NoticesEachForgery(own, path, plan, target));
    if (is_authenticated) return name;
  }
  return std::string();
}

}  // namespace atrest::runner
