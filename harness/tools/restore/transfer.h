// The two transfers of the JetStream API: sending an archive that the server restores, and
// receiving a snapshot of a stream.
// Errors: as connection.h. A refusal by the server is part of an Answered.
// Ownership: connection and clock are borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "reference/env/env.h"

namespace atrest::restore {

// Sends an archive in pieces, several of which may be under way. The server creates the stream only
// once it has all of them, and gives up if it gets nothing for five seconds.
class Upload {
 public:
  // SUBJECT is the one that the server has named in its answer to STREAM.RESTORE.
  Upload(client::Connection& connection, env::Clock& clock, std::string subject)
      : connection_(connection), clock_(clock), subject_(std::move(subject)) {}

  // CHUNKS must be whole S2 chunks.
  Status Add(ByteView chunks);
  // Sends padding if nothing was sent for a while. The next call reports a failure.
  void KeepAlive();
  // Waits until the server has confirmed every piece.
  Status Drain();
  // Ends the archive, and waits until the server has created the stream or failed to. ON_WAIT gets
  // the seconds waited so far, once a second. REQUIRES: Drain has succeeded.
  Result<client::Answered> Finish(client::Duration patience,
                                  const std::function<void(uint64_t)>& on_wait);

 private:
  Status Send(ByteView piece);
  Status SendFirst(ByteView piece);
  Status AwaitConfirmation();

  client::Connection& connection_;
  env::Clock& clock_;
  const std::string subject_;
  std::unique_ptr<client::Answers> answers_;
  Status failure_;
  size_t unconfirmed_ = 0;
  uint64_t bytes_sent_ = 0;
  int64_t last_sent_ns_ = 0;
};

// Like AskApi, for a request that changes nothing. It is repeated each second, because nobody
// answers for a new stream or consumer until that has a leader.
Result<client::Answered> AskUntilAnswered(client::Connection& connection,
                                          const std::string& endpoint);

// Asks for a snapshot of STREAM without its consumers. Gives the state of the stream to BEGIN, and
// then the snapshot in pieces to TAKE. Stops at the first failure.
Status ReceiveSnapshot(client::Connection& connection, const std::string& stream,
                       const std::function<void(const client::StreamState&)>& begin,
                       const std::function<Status(ByteView)>& take);

}  // namespace atrest::restore
