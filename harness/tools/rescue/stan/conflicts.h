// Accounts for the records in the copies of a channel, and finds those that lose to another copy's
// different message with the same sequence.
// Errors: kCorrupt if a record is unaccounted for, and those of a RecordReader.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/stores/stan/slice_messages.h"
#include "harness/stores/store.h"
#include "harness/tools/common/record_account.h"
#include "harness/tools/rescue/stan/record_reader.h"

namespace atrest::rescue {

struct ChannelCopies {
  std::string name;
  std::vector<const RunCollector*> runs = {};  // As SelectMessages takes them.
  std::vector<std::string> folders = {};       // The directory of the channel in each copy.
  // The number of copies that are stores. A further one has the messages of the Raft logs.
  size_t stores = 0;
  uint64_t first = 0;  // The Raft logs show that the channel has discarded all earlier messages.
};

struct ChannelAccount {
  RecordAccount records = {};
  std::vector<ChosenRun> conflicting = {};
  std::vector<ChosenRun> unproven = {};  // Another node lacks them, and may have discarded them.
};

Result<ChannelAccount> AccountForChannel(env::FileSystem& files, const ChannelCopies& copies,
                                         const Selection& selection);

// Shows VISIT the messages of PART, decrypted if one of KEYS can do that.
Status ReadDecrypted(RecordReader& reader, stores::ChannelKeys& keys, const ChosenRun& part,
                     const std::function<Status(stores::FoundMessage&)>& visit);

}  // namespace atrest::rescue
