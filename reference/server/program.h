// A server process: an event loop (event_loop.h) that signals control, or the replay of a recorded
// session. Not for reading options (options.h).
// Specification: options.md sections 4 to 6, wire.md 3.2.
// Smaller differences from the real server than docs/reference-server.md names:
//  - in a file, an integer out of range given as encryption key reads <hidden> in the error;
//  - -ports_file_dir has 127.0.0.1 where the server listens on 0.0.0.0, not every address;
//  - a channel whose files cannot be removed when it is deleted is forgotten after one error line;
//    there it stays, broken, with an error line each interval;
//  - debug lines have the "from time" in UTC; lines of protocol errors end before the parser's
//    state;
//  - INFO with bad JSON from a client is ignored, not logged with an end of the connection;
//  - the NATS trace joins arguments by one blank, and has no refused commands.
// Threads: one. Errors: logged as the real server does; the exit code is the result.
#pragma once

#include <string>

#include "reference/options/options.h"

namespace atrest::server {

// Serves until a signal ends it. ENVIRONMENT_KEY: the value of the key's variable, or "".
// PROGRAM_NAME: for the name of the ports file. The exit code: 0 after
// SIGINT, 143 after SIGTERM, 1 if it cannot start.
int RunServer(const Options& options, const std::string& environment_key,
              const std::string& program_name);

// Replays the session that the options name, over their store. 0 if what was recorded came out
// again, byte for byte; 1 and the first difference on stderr if not.
int ReplayServer(const Options& options, const std::string& environment_key);

}  // namespace atrest::server
