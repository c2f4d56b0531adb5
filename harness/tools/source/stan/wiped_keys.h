// Finds messages of NATS Streaming that are encrypted under a key of `x` characters. The server's
// Go library overwrites the key in its caller's options with that letter, so a program that starts
// a second server with the same options encrypts with such a key (secured.md 4).
// Errors: none. A store that cannot be read yields no keys, and the caller's own reading says why.
// Threads: none shared.
#pragma once

#include <vector>

#include "harness/tools/analysis/analysis.h"
#include "harness/tools/source/source.h"

namespace atrest::source {

bool IsWipedKey(const stores::Secret& key);

// Returns the wiped keys that decrypt messages of SOURCE, whether or not REQUEST has them. They are
// no secret, so the `source` of each is the option that supplies it. If REQUEST has no key at all,
// the search ends after a thousand messages under other keys.
std::vector<keys::GivenKey> FindWipedKeys(const Source& source, const Request& request);

// Explains such messages in RESULT, if it has undecrypted messages or REQUEST has a wiped key.
void AddWipedKeyFindings(const Source& source, Request request, analysis::Analysis& result);

}  // namespace atrest::source
