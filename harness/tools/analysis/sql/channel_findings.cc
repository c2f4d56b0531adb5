#include "harness/tools/analysis/sql/channel_findings.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/stan/consumers.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/inner_layer_findings.h"
#include "harness/tools/analysis/stan/server_findings.h"

namespace atrest::analysis::sql {
namespace {

using stores::sql::Channel;
using stores::sql::StoredSubscription;

class ChannelJudge {
 public:
  ChannelJudge(const Channel& channel, const ChannelTally& tally, const Request& request,
               Findings& findings)
      : channel_(channel), tally_(tally), request_(request), findings_(findings) {}

  void CheckRows() {
    Repairable("missing-rows", Effect::kMissing, tally_.missing,
               "Rows are missing between the first and the last message. A server skips them, but "
               "when a limit on count or bytes reaches one, it hangs for all channels (N34).");
    Repairable("payload-cut", Effect::kMissing, tally_.payloads_cut,
               "Messages were too large for the column Messages.data, and the database cut them. A "
               "server delivers them empty (N32).");
    Repairable("timestamp-cut", Effect::kServedWrongly, tally_.timestamps_cut,
               "The database cut the timestamps off messages that were too large for the column "
               "Messages.data (N32). Their payloads are intact.");
    Repairable("damaged-rows", Effect::kMissing, tally_.undecodable,
               "Rows of Messages are NULL or damaged. A server crashes when a subscriber reaches "
               "one (N41), or delivers a wrong message.");
    Repairable("misplaced-messages", Effect::kMissing, tally_.misplaced,
               "Rows of Messages hold a message with another sequence, which a server delivers in "
               "place of the right one.");
    Repairable("null-message-columns", Effect::kUnpredictable, tally_.without_columns,
               "Rows of Messages have NULL as their timestamp or size, so a server fails to "
               "deliver or to remove them.");
    Repairable("columns-differ-from-blob", Effect::kNotUnderstood, tally_.with_other_columns,
               "The timestamp or size of some rows differs from the message in them, so one of the "
               "two is damaged. A server applies its limits by the columns, so it can delete the "
               "wrong messages.");
    Repairable(
        "subject-differs-from-channel", Effect::kNotUnderstood, tally_.with_other_subject,
        "The subject of some messages is not the name of their channel. Either their rows "
        "are damaged, or the channel was renamed. A server delivers them with that subject.");
    AddInnerLayerFindings(channel_.name, tally_.inner_decrypted, tally_.inner_locked,
                          RescueCommand(request_), findings_);
    // A limit on count or bytes leaves one message, and expiry saves the last sequence.
    if (tally_.rows == 0 && channel_.row.max_age_ns == 0 &&
        channel_.known_sequence > channel_.row.max_sequence) {
      findings_.push_back({.id = "messages-removed",
                           .effect = Effect::kUnpredictable,
                           .stream = channel_.name,
                           .cause = "A subscription has received messages, but the channel has "
                                    "none left and no max_age. Its rows seem to have been deleted "
                                    "by hand, and a server can use their sequences again."});
    }
    if (!IsHidden()) return;
    Repairable("newest-rows-missing", Effect::kMissing, channel_.known_sequence - tally_.last_row,
               "Channels.maxseq or a subscription shows messages after the last row.");
    Repairable("hidden-by-position", Effect::kNotServed, tally_.rows,
               "A server takes a channel as empty if its newest rows are missing.");
  }

  void CheckName() {
    if (!channel_.has_row) {
      Repairable("channel-row-missing", Effect::kMissing, tally_.rows,
                 "Messages belong to a channel that has no row in Channels. A server does not "
                 "serve them, and can crash when it uses their channel ID again.");
    } else if (channel_.has_altered_name()) {
      Repairable("channel-name-altered", Effect::kNotServed, tally_.rows,
                 "The column Channels.name could not hold the name of a channel and altered it. "
                 "Clients do not find the channel, and its key no longer fits (N33).");
    } else if (channel_.is_shadowed) {
      Repairable("duplicate-channel", Effect::kNotServed, std::max<uint64_t>(tally_.rows, 1),
                 "Several rows of Channels have the same name, and a server serves only one.");
    }
  }

  void CheckSubscription(const StoredSubscription& stored) {
    const stores::SubscriptionState& state = stored.subscription.state;
    const auto add = [&](const char* id, Effect effect, const char* cause) {
      const std::string name =
          state.is_durable
              ? stores::DurableId(state.client_id, state.durable_name, state.queue_group)
              : std::to_string(state.id);
      findings_.push_back({.id = id,
                           .effect = effect,
                           .stream = channel_.name,
                           .consumer = name,
                           .cause = cause,
                           .advice = "Write a repaired dump:",
                           .command = RescueCommand(request_)});
    };
    if (stored.is_undecodable || stored.has_damaged_pending) {
      add("damaged-subscription", Effect::kMissing, "The state of a subscription is damaged.");
      add("subscription-refused", Effect::kNoStart,
          "A server does not start if it cannot decode a row of Subscriptions or SubsPending.");
    }
    if (stored.repeated > 0) {
      add("acks-before-pending", Effect::kServedWrongly,
          "A row of acknowledgements precedes the row of the messages that it acknowledges, so a "
          "server delivers those again at every start (N37).");
    }
    const bool has_other_form =
        request_.server &&
        (request_.server->has_caching ? stored.has_uncached_rows : stored.has_cached_rows);
    const bool has_both_forms = stored.has_cached_rows && stored.has_uncached_rows;
    if ((has_other_form || has_both_forms) && !stored.subscription.pending.empty()) {
      add("caching-switched", Effect::kServedWrongly,
          "Pending messages were stored with the other setting of -sql_no_caching. A server does "
          "not store their acknowledgements, and delivers them again at every start (N38).");
      findings_.back().advice = "Keep the previous setting until no message is pending.";
      findings_.back().command.clear();
    }
  }

  void CheckLimits() {
    const Effect beyond = request_.has_same_limits ? Effect::kExpired : Effect::kDeleted;
    const std::string command = request_.question.commands.Of("export", "--out messages.jsonl");
    const char* advice = "If you need those messages, raise the limits, or export them first:";
    Add("expired-messages", Effect::kExpired, tally_.outcome.expired,
        "Messages are older than the channel's max_age, and a server deletes them when it starts.");
    // The rows record the limits of the latest start, so these limits are certainly new.
    Add("beyond-limits", Effect::kDeleted, tally_.deleted_at_start,
        "The given options lower the channel's limits, so a server deletes rows when it starts.",
        advice, command);
    Add("beyond-limits-at-publish", beyond, tally_.deleted_at_publish,
        "The channel exceeds its limit on count or bytes. A server serves the oldest messages only "
        "until the next publish, and then deletes them (N36).",
        advice, command);
    if (request_.server) {
      AddInactivityFinding(channel_.name, tally_.kept, request_.server->limits(channel_.row.name),
                           request_.has_same_limits, findings_);
    }
    if (!tally_.is_emptied_by_age || channel_.known_sequence >= tally_.last_row) return;
    findings_.push_back(
        {.id = "sequences-restart",
         .effect = Effect::kServedWrongly,
         .stream = channel_.name,
         .cause = "The first start deletes all messages of a channel and does not save its last "
                  "sequence. After a second start, the channel uses sequences again (N35).",
         .advice = "Publish a message to the channel before the server is restarted.",
         .start = 2});
  }

  // Returns how many messages a server delivers correctly, if that is known.
  std::optional<uint64_t> CheckDelivery(const ServerKey& server) {
    if (!channel_.is_recovered() || channel_.has_altered_name() || IsHidden()) return 0;
    if (!server.encrypts) {
      Add(ids::kDeliveredAsCiphertext, Effect::kServedWrongly, tally_.encrypted,
          "A server without encryption enabled delivers encrypted messages as ciphertext.",
          "Give both atrest and the server the key, and start the server with -encrypt.");
      return tally_.kept - tally_.encrypted;
    }
    Repairable("plaintext-like-ciphertext", Effect::kNotServed, tally_.plaintext_like_ciphertext,
               "Plaintext messages begin with the byte 01 or 02. A server with a key tries to "
               "decrypt them, and a subscription stalls at the first of them (N3).");
    Add("plaintext-messages", Effect::kHarmless, tally_.plaintext,
        "Messages are stored in plaintext. A server with a key serves them, and encrypts only new "
        "ones. `atrest reseal` writes a dump in which all are encrypted.");
    Add("too-large-to-encrypt", Effect::kUnpredictable, tally_.too_large_to_encrypt,
        "Plaintext messages would not fit the column Messages.data with the 29 bytes that "
        "encryption adds. Publishing another such message ends the server, or is cut (N32).",
        "Widen the column first: ALTER TABLE Messages MODIFY data LONGBLOB;");
    if (server.key == nullptr && tally_.encrypted > 0) {
      Add("key-not-given", Effect::kUnpredictable, tally_.encrypted,
          "Messages are encrypted, and the server's key is not known.",
          "Run this command again with --key-file.");
      return std::nullopt;
    }
    const auto found = tally_.decrypted.find(server.key);
    const uint64_t failed =
        tally_.encrypted - (found == tally_.decrypted.end() ? 0 : found->second);
    Repairable("channel-renamed", Effect::kNotServed, tally_.under_other_name,
               "Messages were encrypted under another name of their channel, on which the key "
               "depends. A subscription stalls at the first of them.");
    Add(ids::kUndeliverableMessages, Effect::kNotServed, failed - tally_.under_other_name,
        "The server's key does not decrypt some messages, because they have another key or are "
        "damaged. A subscription stalls at the first of them.",
        "Write a repaired dump, with every key that the server has used:", RescueCommand(request_));
    return tally_.kept - failed - tally_.plaintext_like_ciphertext;
  }

 private:
  bool IsHidden() const { return tally_.rows > 0 && channel_.known_sequence > tally_.last_row; }

  // These two add nothing if no message is affected.
  void Add(const char* id, Effect effect, uint64_t messages, const char* cause,
           const char* advice = "", std::string command = "") {
    if (messages == 0) return;
    findings_.push_back({.id = id,
                         .effect = effect,
                         .stream = channel_.name,
                         .cause = cause,
                         .advice = advice,
                         .command = std::move(command),
                         .messages = messages});
  }
  void Repairable(const char* id, Effect effect, uint64_t messages, const char* cause) {
    Add(id, effect, messages, cause, "Write a repaired dump:", RescueCommand(request_));
  }

  const Channel& channel_;
  const ChannelTally& tally_;
  const Request& request_;
  Findings& findings_;
};

}  // namespace

void AddChannel(const Channel& channel, const ChannelTally& tally, const ServerKey& server_key,
                const Request& request, Analysis& result) {
  ChannelJudge judge(channel, tally, request, result.findings);
  judge.CheckRows();
  judge.CheckName();
  std::vector<stores::Subscription> subscriptions;
  for (const StoredSubscription& stored : channel.subscriptions) {
    judge.CheckSubscription(stored);
    subscriptions.push_back(stored.subscription);
  }
  StreamOutcome& outcome = result.streams.emplace_back(tally.outcome);
  std::vector<stores::Consumer> durables;
  stores::AppendDurables(channel.name, subscriptions, durables);
  for (const stores::Consumer& it : durables) {
    outcome.consumers.push_back(
        {channel.name, it.id, it.ack_floor, it.last_sent, it.unacknowledged.size(), ""});
  }
  if (!request.predicts_delivery) return;
  judge.CheckLimits();
  outcome.served_at_first_start = outcome.served_at_second_start = judge.CheckDelivery(server_key);
}

}  // namespace atrest::analysis::sql
