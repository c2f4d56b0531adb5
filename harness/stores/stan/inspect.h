// The store inspector: reads a file store without changing it and says what is in it and what is
// wrong with it. docs/reference/json.md is the contract; what another reader, written to it
// separately, said of many stores is in fixtures/inspect.
// For `atrest inspect` and for scenario steps that look at bytes on disk. Not for opening a store
// as a server does (reference/store): damage is reported here and reading goes on behind it. A
// record at a time is in memory; what is kept of a message is some 250 bytes, which
// InspectOptions::on_channel can let go. Work is linear in the store's size, and no size field of a
// damaged file is believed.
// Errors: a directory or file that cannot be read is a Status; damage is data (Inspection::damage).
// Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/stores/stan/inspection.h"
#include "harness/stores/workers.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::inspect {

using VisitMessage = std::function<void(const StoredMessage&)>;

struct InspectOptions {
  uint32_t crc_polynomial = stores::Checksum::kIeee;  // reversed notation
  bool keep_payloads = false;                         // in StoredMessage::payload
  // Called with each channel once it has been read. What it takes out, such as the messages of a
  // large one, is not in the inspection.
  std::function<void(Channel&)> on_channel = {};
  bool keep_messages = true;  // else a channel has only their tallies
  stores::Workers workers = {};
  // Called for each slice before any is read. The function that it returns receives the messages of
  // that slice, on a worker thread.
  std::function<VisitMessage(const std::string& channel, uint64_t slice)> visitor_for = {};
};

// DIRECTORY is a store as the server's -dir names it. KEYS are as configured, each tried on every
// sealed message.
Result<Inspection> Inspect(env::FileSystem& files, const std::string& directory,
                           const std::vector<stores::Secret>& keys,
                           const InspectOptions& options = {});

// Passes the messages of an inspected channel to a visitor, in the order of the files.
using MessageLister = std::function<Status(const Channel&, const VisitMessage&)>;

// Returns a lister that reads the slices again, for an inspection that has not kept its messages.
// FILES is borrowed. Keys are derived from KEY_CHANNEL, or from the channel's name if that is
// empty.
MessageLister ListerOf(env::FileSystem& files, const std::string& directory,
                       const std::vector<stores::Secret>& keys, const InspectOptions& options,
                       const std::string& key_channel = "");

}  // namespace atrest::inspect
