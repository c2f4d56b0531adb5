// Counts the rows of one channel by their state, their key, and the limit that removes them.
// Errors: those of the rows. Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "harness/stores/sql/channels.h"
#include "harness/tools/analysis/sql/analyze.h"

namespace atrest::analysis::sql {

struct ChannelTally {
  uint64_t rows = 0;
  uint64_t bytes = 0;
  uint64_t last_row = 0;  // Its sequence.
  StreamOutcome outcome = {};

  uint64_t missing = 0;  // Between the first and the last row.
  uint64_t payloads_cut = 0;
  uint64_t timestamps_cut = 0;
  uint64_t undecodable = 0;
  uint64_t misplaced = 0;
  uint64_t without_columns = 0;  // The timestamp or the size is NULL.
  uint64_t with_other_columns = 0;
  uint64_t with_other_subject = 0;  // Without those whose key confirms the subject.

  // Whole messages that the limits remove. `outcome.expired` counts those that the age limit stored
  // with the channel removes too.
  uint64_t deleted_at_start = 0;
  uint64_t deleted_at_publish = 0;
  bool is_emptied_by_age = false;

  // The whole messages that the limits keep.
  uint64_t kept = 0;
  uint64_t encrypted = 0;
  uint64_t plaintext = 0;                  // Without empty payloads.
  uint64_t plaintext_like_ciphertext = 0;  // They begin with a cipher's code.
  uint64_t inner_decrypted = 0;            // See stores/inner_layers.h for these two.
  uint64_t inner_locked = 0;
  uint64_t too_large_to_encrypt = 0;
  uint64_t under_other_name = 0;  // They decrypt only under the subject in their blob.
  std::map<const stores::NamedKey*, uint64_t> decrypted = {};  // Under the channel's stored name.
};

// The keys of the result point into KEYS. ON_ROW is called for each row.
Result<ChannelTally> TallyChannel(stores::sql::Rows& rows, const stores::sql::Channel& channel,
                                  const stores::NamedKeys& keys, const Request& request,
                                  const std::function<void()>& on_row);

}  // namespace atrest::analysis::sql
