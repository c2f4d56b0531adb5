// An inspection for people: damage and reused nonces first, then who the server is, its clients,
// and for each channel a table of its messages and its subscriptions. Times are UTC. Strings of the
// store are quoted and escaped, as nobody knows who wrote them. The words may change between
// versions; programs read the JSON form.
// Errors: those of the lister. Threads: one.
#pragma once

#include <ostream>

#include "harness/stores/stan/inspect.h"

namespace atrest::inspect {

// Payloads are in it if the inspection kept them.
// LIST provides the messages, which are printed as they arrive.
Status PrintText(const Inspection& inspection, const MessageLister& list, std::ostream& out);

}  // namespace atrest::inspect
