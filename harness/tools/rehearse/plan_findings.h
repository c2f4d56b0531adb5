// Findings about a plan that concern both kinds of server: settings that a rehearsal replaces or
// leaves out, and what goes wrong when clients use the server. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/tools/analysis/finding.h"

namespace atrest::rehearse {

// The server is planned to open the directory PLANNED, which is not the rehearsed STORE. OPTION is
// the server's option for that directory.
analysis::Finding OtherDirectoryFinding(const std::string& planned, const std::string& store,
                                        const std::string& option);

// A finding that makes the answer "unknown".
analysis::Finding UntestedFinding(std::string id, std::string cause, std::string advice);

// The server started for the rehearsal, but refused a later start, in these WORDS.
analysis::Finding LateRefusalFinding(const std::string& words);

// The server was read in full, but then did not answer a client that used it.
analysis::Finding UnansweredFinding();
// The same for one that crashed with these last WORDS.
analysis::Finding CrashInUseFinding(const std::string& words);

// What probes (use_outcome.h) show about a STREAM or channel. CONSUMER may be empty.
analysis::Finding RefusedProbeFinding(const std::string& stream, const std::string& words);
analysis::Finding LostAfterProbeFinding(const std::string& stream, const std::string& consumer,
                                        uint64_t messages = 0);
// A new message gets the sequence NEXT, although the stream has used those up to USED.
analysis::Finding ReusedSequenceFinding(const std::string& stream, uint64_t next, uint64_t used);
analysis::Finding SkippingConsumerFinding(const std::string& stream, const std::string& consumer,
                                          uint64_t messages);
analysis::Finding SilentConsumerFinding(const std::string& stream, const std::string& consumer);
analysis::Finding SilentSourceFinding(const std::string& stream);

// The audit of the copy could not read everything, for this REASON.
analysis::Finding PlaintextUnknownFinding(const std::string& reason);

// Returns the note that names the settings which were left out without consequence, if any were.
std::vector<std::string> IsolationNotes(const std::vector<std::string>& left_out);

}  // namespace atrest::rehearse
