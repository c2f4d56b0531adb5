// The conclusions of an audit. A report holds no payload, no key and nothing derived from a key.
// Threads: values and pure functions.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/tools/audit/coverage.h"
#include "harness/tools/audit/ledger.h"

namespace atrest::audit {

// Of several answers, the later one in this list prevails.
enum class Answer { kPass, kUnknown, kFail };

struct Policy {
  bool is_strict = false;  // Plaintext metadata fails the audit.
  std::optional<stores::Cipher> cipher = {};
  bool is_of_one_node = false;  // The other nodes of the cluster are audited separately.
};

struct GapKind {
  std::string_view id;  // Stable, because it appears in JSON and in metrics.
  std::string_view advice;
};

inline constexpr GapKind kMissingNodes{"missing_nodes",
                                       "Name the stores of all nodes. If each node has an audit of "
                                       "its own, add --one-node."};
inline constexpr GapKind kEmptyStore{
    "empty_store", "Check that the path is the server's store, and that its volume is mounted."};
inline constexpr GapKind kNoConfiguredKey{
    "no_configured_key",
    "Add the key to the configuration, or set the environment variable that holds it. Without a "
    "key, the server writes new messages in plaintext."};
inline constexpr std::array kGapKinds = {kMissingNodes, kEmptyStore, kNoConfiguredKey};

// A reason for which a pass proves less than it seems to.
struct Gap {
  GapKind kind;
  std::string text;
};

// All occurrences of one cause.
struct Exposure {
  // The order is that of importance.
  enum class Kind {
    kPlaintextPayload,
    kKnownKey,  // Its causes have the class of the current key, even if the key is retired.
    kRetiredKey,
    kUnknown,
    kPlaintextMetadata,
    kOtherCipher,
    kReusedNonce,
  };

  Kind kind = Kind::kUnknown;
  const Cause* cause = nullptr;
  Answer answer = Answer::kPass;  // The best that the audit can answer because of it.
  Occurrence occurrence = {};
  std::vector<std::string> commands = {};  // They remove it; there is one for each store.
};

struct Row {
  Part part;
  ByClass classes;
  std::string replicates = {};  // The stream or consumer of a Raft group, if it is known.
};

struct KeyResult {
  std::string name;  // The option that gave the key, and the form in which it was used.
  bool is_retired = false;
  Amount decrypted = {};
};

struct Step {
  std::string advice;
  std::vector<std::string> commands = {};
};

struct Report {
  Answer answer = Answer::kUnknown;
  std::string summary = {};
  Policy policy = {};
  std::vector<std::string> sources = {};
  int64_t time_ns = 0;
  uint64_t files = 0;
  ByClass total = {};
  std::vector<stores::Cipher> ciphers = {};  // Of the current key.
  std::vector<KeyResult> keys = {};
  std::vector<Row> rows = {};
  std::vector<Exposure> exposures = {};  // The worst first.
  std::vector<Step> steps = {};
  std::vector<std::string> limits = {};  // What the audit cannot see.
  uint64_t nodes_seen = 1;
  uint64_t nodes_expected = 1;  // It is 0 if it is not known.
  std::vector<Gap> gaps = {};
  std::map<std::string, uint64_t> excluded = {};  // The sizes of the files, by path.
};

// Returns the command that writes a wholly encrypted copy of STORE, which is a Part::store.
using RewriteCommand = std::function<std::string(const std::string& store, bool needs_rescue)>;

// Sets everything but the sources, the time and the coverage.
Report Conclude(const Ledger& ledger, const Keys& keys, const Policy& policy,
                const RewriteCommand& rewrite);
// Completes a REPORT of Conclude. This may change its answer.
void AddCoverage(const Coverage& coverage, Report& report);

struct Statement {
  enum class Kind {
    kComplete,  // The store is encrypted throughout or not at all, or holds no payloads.
    kExposed,   // It is encrypted, but payloads can be read without a secret.
    kUnproved,  // No plaintext was found, but some bytes were not recognised as ciphertext.
    kFailed,    // The search for plaintext could not be made.
  };
  std::string text;
  Kind kind = Kind::kComplete;
};

// Says in a sentence or two whether the store is encrypted. It counts only files, so it also holds
// for Depth::kFirstMessage.
Statement StatementOf(const Ledger& ledger, const Keys& keys);

}  // namespace atrest::audit
