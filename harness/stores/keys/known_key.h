// Recognises a key that anybody knows: text that was meant to be replaced with a secret, or that is
// too short to be one. A random key that contains `$` or braces is not reported.
// Threads: pure functions.
#pragma once

#include <optional>

#include "harness/stores/sealing.h"
#include "reference/base/status.h"

namespace atrest::keys {

enum class KnownKey {
  kUnexpanded,   // A variable or a template, such as $JS_KEY or {{ .Values.key }}.
  kPlaceholder,  // Such as <your-key> or changeme.
  kShort,        // All keys of its length can be tried within seconds.
};

// Whitespace and quotes around KEY are ignored.
std::optional<KnownKey> WhyKnown(const stores::Secret& key);

// Whether KEY consists of `x` characters, as the Go library of NATS Streaming leaves it.
bool IsWipedKey(const stores::Secret& key);

// Fails if anybody knows KEY, which is meant to encrypt new data.
Status CheckIsSecret(const stores::Secret& key);

// Returns a phrase such as "a placeholder".
const char* Describe(KnownKey kind);

}  // namespace atrest::keys
