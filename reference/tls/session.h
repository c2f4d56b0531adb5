// TLS 1.2 and 1.3 over memory buffers, with OpenSSL. Nothing here touches a socket or waits.
// Ownership: a Context is a shared handle, and its sessions keep it alive.
// Errors: a Status, with Go's text where secured.md 2 gives one. kInvalid means that Go would fail
// too, and kUnsupported that it might not. After an error, a session can only give its output.
// After the peer's orderly close, it can also still send and close.
// Threads: a context and its sessions belong to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/tls/settings.h"

namespace atrest::tls {

// The first byte that a TLS client sends.
inline constexpr uint8_t kHandshakeRecord = 0x16;
inline constexpr char kNotAHandshake[] = "tls: first record does not look like a TLS handshake";

struct Platform {
  std::function<int64_t()> now_ns;            // Certificates must be valid at this time.
  std::function<std::string()> system_roots;  // Returns PEM. It is called on first need.
};

// Only the thorough test finds damage in the secret part of a key. For RSA, it takes longer than
// ten starts of the server.
enum class KeyTest { kQuick, kThorough };

class Session {
 public:
  virtual ~Session() = default;

  // Processes bytes from the peer, and appends the data in them to PLAINTEXT. There may be data
  // even if an error follows it. The peer's orderly close is the error "EOF".
  virtual Status Receive(ByteView bytes, Bytes& plaintext) = 0;
  // Encrypts data in records of the largest size. It is dropped unless the session is established.
  virtual void Send(ByteView plaintext) = 0;
  virtual void Close() = 0;
  // Returns the bytes that are to be sent to the peer.
  virtual Bytes TakeOutput() = 0;

  virtual bool is_established() const = 0;
  // Returns the user or host of the settings that the peer's certificate names, or "".
  virtual const std::string& peer() const = 0;
};

struct ContextState;

class Context {
 public:
  // The caller reads the files that SETTINGS name, and passes their contents to the setters.
  Context(const Settings& settings, const Platform& platform);
  Status SetKeyPair(std::string_view certificate_pem, std::string_view key_pem, KeyTest test);
  // Returns false if PEM holds no certificate.
  bool SetAuthorities(std::string_view pem);

  std::unique_ptr<Session> Accept() const;
  std::unique_ptr<Session> Connect(const std::string& host) const;

 private:
  std::shared_ptr<ContextState> state_;
};

// These tell whether a server in Go loads such files.
Status CheckKeyPair(std::string_view certificate_pem, std::string_view key_pem);
bool HasAuthority(std::string_view pem);

// Runs a handshake between two new sessions, and returns the first error of either.
Status ShakeHands(Session& client, Session& server);

}  // namespace atrest::tls
