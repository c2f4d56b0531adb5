// Predicts whether clients can reach the channels of a planned NATS Streaming server, whatever its
// store holds. The reference server loads the certificates, makes the TLS handshake and logs the
// streaming part in, all in memory. The permissions of that login and the partition then decide
// which channels are served. No server is contacted. Specification: secured.md 1 to 3.
// These findings are not safe:
//  - security-file-unreadable: A certificate, key, seed or credentials file is missing. The answer
//    is unknown if it only cannot be read.
//  - configuration-refused: A key does not match its certificate, or a setting is malformed.
//  - tls-refused: A certificate has expired, has another name or CA, or is required and missing.
//  - login-refused: The login is missing or wrong, the NKey is unlisted, or the JWT is invalid.
//  - permission-missing: A subject that the server, a stored channel or Raft needs is denied.
//  - no-room-for-clients: The streaming part uses up max_connections of the server or its account.
//  - partition-refused: It has no channels, is clustered, or may not receive its conflict check.
//  - channel-outside-partition: No entry of the partition covers a stored channel.
// partition-entries-overlap only notes that new messages are stored several times. routes-refused
// is unknown, and so is access-not-understood, which these settings cause:
//  - A mapping of the streaming part's subjects in its own account.
//  - max_payload of that account below the server's, or max_subscriptions below 8 or not above the
//    number of stored subscriptions.
//  - In a cluster or a fault-tolerance group, route permissions that hold back _STAN.>, _INBOX.> or
//    Raft's subjects, and a max_connections of the account that all streaming parts may use up.
//  - A connection_rate_limit below the number of the streaming part's connections.
//  - ocsp with the mode always, ocsp_peer for clients, the Windows certificate store, or a source
//    of JWTs without an operator.
//  - A certificate that requires OCSP stapling, or name constraints on which Go and OpenSSL differ.
// With an external server, only the local files and their expiry dates are checked.
// Errors: findings, none of which contains a password, a token or a seed. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/stores/stan/contents.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/common/dry_run/server_choice.h"

namespace atrest::analysis {

struct StanAccess {
  Findings findings;
  std::string unchecked;  // What was not checked, in whole sentences; it may be empty.
};

// STORED has the subjects that the server keeps using. Of CHANNELS, only the names and the numbers
// of held messages and of consumers count.
StanAccess CheckStanAccess(const forecast::Settings& server,
                           const std::optional<stores::ServerInfo>& stored,
                           const std::vector<StreamOutcome>& channels);

// Adds the same to RESULT, and corrects its numbers of served messages.
void AddStanAccess(const forecast::Settings& server,
                   const std::optional<stores::ServerInfo>& stored, Analysis& result);

}  // namespace atrest::analysis
