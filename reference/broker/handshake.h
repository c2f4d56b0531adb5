// What a state machine learns about TLS on one of its connections. It sees only plaintext, because
// the encryption lies between it and the sockets (tls_layer.h).
// Threads: values.
#pragma once

#include <cstdint>
#include <string>

namespace atrest::broker {

inline constexpr char kHandshakeTimeout[] = "read tcp: i/o timeout";
inline constexpr char kTlsUnavailable[] = "nats: secure connection not available";

struct Handshake {
  // Recordings contain these numbers.
  enum class Stage : uint8_t {
    kBegun = 1,     // This is reported only if the client could have chosen plaintext.
    kComplete = 2,  // `text` is the user or host that the peer's certificate names, or "".
    kFailed = 3,    // `text` is the reason.
  };

  Stage stage = Stage::kFailed;
  std::string text;
};

}  // namespace atrest::broker
