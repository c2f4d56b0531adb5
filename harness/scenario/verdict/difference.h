// The one difference that messages of many forms may be about. A server that numbers its nonces in
// a way of its own, or has other words for one error, differs in every scenario that looks there,
// each time with other requirements, messages and numbers.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::verdict {

// The same for all messages (Verdict::message) that are about one difference, whatever their oracle
// and requirement; "" for a message that is about none of these.
std::string DifferenceIn(const std::string& message);

}  // namespace atrest::verdict
