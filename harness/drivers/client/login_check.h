// Finds out whether a server under test lets its clients in.
// Errors: a refusal as in access.h; otherwise those of RawNats.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>

#include "reference/base/status.h"

namespace atrest::client {

// Connects once with what is entered under the port, and waits for the server's answer.
Status CheckLogin(uint16_t port, const std::string& host = "127.0.0.1");

}  // namespace atrest::client
