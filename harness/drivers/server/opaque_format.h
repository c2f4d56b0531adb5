// Wraps the drivers of a target whose files have a format that atrest does not know.
// Ownership: each wrapper owns the driver that it wraps.
// Errors and threads: as in driver.h.
#pragma once

#include <string>

#include "harness/drivers/server/driver.h"

namespace atrest::driver {

// A store with an opaque format may offer only one cipher. If it refuses a start that names a
// cipher, the drivers of the result try that cipher on an empty store. If it is refused there too,
// although a start without it succeeds, the outcome is Unimplemented. Other targets are not
// wrapped.
//
// An adapter that names its ciphers needs no such trial. The drivers translate the names of
// scenario/own_cipher.h for it. If it refuses a start that changes its cipher, they start it with
// the previous one and set Started::refused_switch, so that the oracles see what is left.
//
// If a store that declares `always_encrypts` refuses to begin without encryption, the outcome is
// Unimplemented as well. Its refusal to open encrypted files without a key remains a refusal.
DriverFactory WithCipherProbe(DriverFactory make);

// The drivers of the result declare the capability `to` in place of `from`, or none if it is empty.
DriverFactory WithCapabilityReplaced(DriverFactory make, std::string from, std::string to);

}  // namespace atrest::driver
