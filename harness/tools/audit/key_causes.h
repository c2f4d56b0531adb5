// Judges the keys that have decrypted data, once a ledger is complete.
// Threads: one, and no other may use the ledger meanwhile.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/tools/audit/ledger.h"

namespace atrest::audit {

struct Node {
  std::vector<std::string> directories = {};  // Its store, and its Raft directory if it has one.
  ConfiguredKeys configured = {};
};

// The current key of each Part::store, if it is known. They are elements of Keys::all().
using OwnKeys = std::map<std::string, const stores::NamedKey*>;

// The current key of a node is the configured one, or else the one that decrypts most of its
// streams. On that node, the keys of the other NODES count as retired.
OwnKeys EnterKeysOfOtherNodes(const std::vector<Node>& nodes, const Keys& keys, Ledger& ledger);

// Gives a cause to the data under keys that anybody knows. Returns whether there is any.
bool BlameKnownKeys(bool is_stan, const Keys& keys, Ledger& ledger);
// The same, and enters at STORE a known current key that is not used yet. For NATS Streaming, a key
// of `x` characters has a cause of its own.
void EnterKnownKeys(const std::string& store, bool is_stan, const Keys& keys, Ledger& ledger);

// A key with and without its newline are two keys, of which a server has only one.
void EnterMixedKeyForms(const std::string& store, const Keys& keys, Ledger& ledger);

}  // namespace atrest::audit
