// The outputs to which an SQL store can be copied: a dump, or a file store. A writer receives each
// channel's messages in order and then the channel itself, and the remaining tables at the end.
// Errors: kInvalid for a value that does not fit the output, and those of the disk.
// Ownership: what a writer is made with is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/stores/sql/channels.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/export/output.h"

namespace atrest::rescue::sql {

class StoreWriter {
 public:
  virtual ~StoreWriter() = default;

  // Whether a server can work with missing sequences in this kind of store.
  virtual bool allows_gaps() const = 0;
  // Whether the store can remember the last sequence of a channel without a message that has it.
  virtual bool keeps_last_sequence() const = 0;
  // What a server adds to the size of each record when it applies max_bytes.
  virtual uint64_t overhead_bytes() const = 0;

  // RECORD is the message as it is stored.
  virtual Status AddMessage(const stores::sql::Channel& channel, uint64_t sequence,
                            int64_t timestamp_ns, ByteView record) = 0;
  // The channel is written under Channel::name, without its undecodable subscriptions.
  virtual Status EndChannel(const stores::sql::Channel& channel) = 0;
  virtual Status Finish(const stores::ServerInfo& server,
                        const std::vector<stores::ClientInfo>& clients) = 0;
};

// Writes a script for psql or the mysql client, which creates the tables in an empty database.
// LIKE gives its dialect, its schema and the widths of its columns. Finish does not finish OUTPUT.
Result<std::unique_ptr<StoreWriter>> MakeDumpWriter(const stores::sql::Tables& like,
                                                    exporting::Output& output);

// Finish does not finish OUT.
std::unique_ptr<StoreWriter> MakeFileStoreWriter(OutFolder& out);

}  // namespace atrest::rescue::sql
