#include "reference/tls/context.h"

#include <botan/hmac_drbg.h>

#include <algorithm>

#include "reference/base/assign.h"
#include "reference/tls/names.h"

namespace atrest::tls {
namespace {

Status CheckServerName(const Settings& settings, const Certificate& leaf, const std::string& host) {
  if (!settings.server_name.empty()) return CheckHost(leaf, settings.server_name);
  if (AddressBytes(host) && CheckHost(leaf, settings.name_for_addresses).ok()) return Status();
  return CheckHost(leaf, host);
}

bool IsPinned(const Settings& settings, const Certificate& leaf) {
  if (settings.pinned_keys.empty()) return true;
  const auto hash = Botan::HashFunction::create_or_throw("SHA-256");
  const std::string key = ToHex(hash->process(leaf.subject_public_key_info()));
  return std::ranges::count(settings.pinned_keys, key) > 0;
}

}  // namespace

Status ContextState::CheckPeer(const Certificates& chain, Purpose purpose,
                               const std::string& host) {
  const bool is_server = purpose == Purpose::kServer;
  if (!is_server || !settings.insecure) {
    if (!trusted) trusted = ReadAuthorities(platform.system_roots());
    Status valid = is_server ? CheckServerName(settings, chain[0], host) : Status();
    if (valid.ok()) valid = VerifyChain(chain, *trusted, purpose, platform.now_ns());
    if (!valid.ok()) return valid.WithPrefix("tls: failed to verify certificate: ");
  }
  return IsPinned(settings, chain[0]) ? Status() : Status(Code::kInvalid, kNotPinned);
}

std::string ContextState::NameOfPeer(const Certificate& certificate) const {
  for (const std::string& host : settings.hosts) {
    if (CheckHost(certificate, host).ok()) return host;
  }
  return MappedUser(certificate, settings.users);
}

Context::Context(const Settings& settings, const Platform& platform)
    : state_(std::make_shared<ContextState>()) {
  state_->settings = settings;
  state_->platform = platform;
  Botan::secure_vector<uint8_t> seed(48);
  platform.fill(seed);
  state_->random = std::make_shared<Botan::HMAC_DRBG>("SHA-256");
  state_->random->add_entropy(seed.data(), seed.size());
}

Status Context::SetKeyPair(std::string_view certificate_pem, std::string_view key_pem) {
  ATREST_ASSIGN(state_->own, ReadKeyPair(certificate_pem, key_pem));
  return Status();
}

bool Context::SetAuthorities(std::string_view pem) {
  state_->trusted = ReadAuthorities(pem);
  for (const Certificate& authority : *state_->trusted) {
    state_->announced.add_certificate(authority);
  }
  return !state_->trusted->empty();
}

}  // namespace atrest::tls
