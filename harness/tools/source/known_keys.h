// Finds data that is encrypted under a key that anybody knows (stores/keys/known_key.h), even if
// that key was not given. One such key consists of `x` characters: the Go library of NATS Streaming
// overwrites the key in its caller's options with that letter, so a program that starts a second
// server with the same options encrypts with it (secured.md 4).
// The search tries keys of `x` with up to 256 bytes or the length of a given key, and the texts
// "changeme", $NAME, ${NAME} and $(NAME). The names come from the configuration, from --key-env,
// from the name of a key file and its NAME=value lines, from any variable that holds a given key,
// and from a list of common ones such as JS_KEY.
// Errors: none. A store that cannot be read yields no keys, and the caller's own reading says why.
// Threads: none may change the environment meanwhile.
#pragma once

#include <vector>

#include "harness/tools/analysis/analysis.h"
#include "harness/tools/source/source.h"

namespace atrest::source {

// Returns the known keys that decrypt data of SOURCE, whether or not REQUEST has them. It tries the
// texts of the variables that the request's keys may come from. Those are no secret, so the
// `source` of each is the option that supplies it. If REQUEST has no key at all, the search in NATS
// Streaming's messages ends after a thousand under other keys.
std::vector<keys::GivenKey> FindKnownKeys(const Source& source, const Request& request);

// Explains such data in RESULT, and any known key that the server is configured with.
void AddKnownKeyFindings(const Source& source, Request request, analysis::Analysis& result);

}  // namespace atrest::source
