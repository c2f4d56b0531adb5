// The messages of a JetStream store, of every version, encrypted or not, compressed or not. What is
// read may be the server's store_dir, any folder below it down to that of one stream, or one above
// it with the stores of several nodes. The Raft logs of a cluster (_js_) are read only where one is
// named itself; surveyed.h tells of them.
// Errors and threads: as harness/stores/store.h.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

// Passes on every record of a stream that SCAN describes, with its damage and missing messages.
Status ReadScanned(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
                   const StreamScan& scan, MessageVisitor& visitor);

// The messages of one stream, or the log of a Raft group. FILES: what ReadStreamFiles gave of
// FOLDER.
Status ReadFolder(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
                  MessageVisitor& visitor);

// A folder that holds the messages of a stream.
struct ListedStream {
  StreamFolder folder;
  std::string replica_of;  // As in StreamInfo.
};
std::vector<ListedStream> ListedStreams(const StoreToRead& store, Keyring& keys);

// Like ReadFolder, but also reports blocks that hold fewer messages than an index lists.
Status ReadListedStream(const StoreToRead& store, const ListedStream& stream,
                        const StreamFiles& files, MessageVisitor& visitor);

// Reads all listed streams.
Status ReadStore(const StoreToRead& store, MessageVisitor& visitor);

}  // namespace atrest::stores::jetstream
