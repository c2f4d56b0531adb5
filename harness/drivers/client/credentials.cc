#include "harness/drivers/client/credentials.h"

#include <sstream>

#include "harness/base/text_peeling.h"
#include "harness/drivers/client/nkey.h"
#include "reference/base/assign.h"

namespace atrest::client {

Result<Credentials> ParseCredentials(std::string_view text) {
  // A seed has 58 digits. A shorter one is recognised too, so that it is reported as incomplete.
  constexpr size_t kSeedDigitsMin = 30;
  std::string plain = keys::FromUtf16(text).value_or(std::string(text));
  plain = keys::WithoutBom(plain).value_or(plain);
  Credentials credentials;
  std::istringstream words(plain);
  for (std::string word; words >> word;) {
    const bool is_seed = word.starts_with("SU") && word.size() >= kSeedDigitsMin && IsBase32(word);
    if (is_seed && credentials.seed.empty()) credentials.seed = word;
    // A JWT begins with the base64 form of a JSON object.
    if (word.starts_with("eyJ") && credentials.jwt.empty()) credentials.jwt = word;
  }
  if (credentials.seed.empty())
    return Status(Code::kInvalid, "the file has no NKey seed of a user, which begins with SU");
  ATREST_ASSIGN(const NkeyPair pair, NkeyPair::FromSeed(credentials.seed));
  credentials.public_key = pair.public_key;
  return credentials;
}

}  // namespace atrest::client
