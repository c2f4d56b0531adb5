// What a step of a JetStream scenario sends to the server, sorted by how secret it is.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::judge {

struct SentText {
  enum class Kind {
    kPayload,    // Of a message, or a chunk of an object.
    kContent,    // Any other part of a message.
    kSubject,    // That a message is published to.
    kName,       // A part of a configuration, or a header that the server interprets.
    kDirectory,  // The name of an account, a stream or a consumer, which is public.
  };
  Kind kind = Kind::kPayload;
  std::string text;
  std::string what = {};  // For kContent and kName: "a header value", "a description".
};

// Includes what the server may have refused, because that must not be written either.
std::vector<SentText> TextsSentBy(const scenario::Action& action);

}  // namespace atrest::judge
