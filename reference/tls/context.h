// What the sessions of a Context (session.h) share, and the decision whether to trust a peer.
// This header is private to the folder.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "reference/tls/chain.h"
#include "reference/tls/pem.h"
#include "reference/tls/session.h"

namespace atrest::tls {

struct ContextState {
  // CHAIN must not be empty. HOST is what a client has dialed.
  Status CheckPeer(const Certificates& chain, Purpose purpose, const std::string& host);
  std::string NameOfPeer(const Certificate& certificate) const;

  Settings settings;
  Platform platform;
  std::shared_ptr<Botan::RandomNumberGenerator> random;
  KeyPair own;
  std::optional<Certificates> trusted;
  // A server names these authorities when it asks for a certificate.
  Botan::Certificate_Store_In_Memory announced;
};

inline constexpr char kNotPinned[] = "certificate not pinned";

}  // namespace atrest::tls
