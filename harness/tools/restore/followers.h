// Keeps mirrors and sources from getting ahead of their origins in a restore. That happens when the
// origin was saved earlier than the stream that follows it, which then skips new messages.
// Also keeps a source from copying its origin again because the origin has a new creation time.
// That happens from 2.15 on. A single server keeps the time, whereas a cluster sets a new one,
// which the source can be made to accept only if both streams have one replica.
// Errors: those of the connection. Ownership: the images are borrowed. Threads: one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/client/connection.h"
#include "harness/stores/jetstream/origins.h"
#include "harness/tools/backup/stream_image.h"

namespace atrest::restore {

// A stream that has copied something from an origin in its own account.
struct Follower {
  std::string name = {};
  stores::jetstream::Origin origin = {};
  // The creation time that the origin has in the source, if this run restores it too.
  std::optional<std::string> origin_created = {};
};

using ImagesByName = std::map<std::string, backup::StreamImage*>;

// Returns 0 for a stream that follows none of IMAGES, and otherwise more than for its origins.
std::map<std::string, size_t> DepthsOf(const ImagesByName& images);

// Returns an element for each such origin of IMAGE, and for each that is one of IMAGES.
std::vector<Follower> FollowerOf(const backup::StreamImage& image, const ImagesByName& images);
// Returns the streams on the server that follow one of IMAGES. Of a stream with sources, only the
// newest messages are examined, so its position can be 0 although it has copied something.
Result<std::vector<Follower>> FollowersOnServer(client::Connection& connection,
                                                const ImagesByName& images);

// Raises the last sequence of each image that one of FOLLOWERS, or one that the analysis has found,
// is ahead of. Returns a note for each such image, by its name.
std::map<std::string, std::string> RaiseOrigins(const std::vector<Follower>& followers,
                                                const ImagesByName& images);

// Where the server has an origin of FOLLOWS with the messages that IMAGE has copied, but with
// another creation time, makes both forget the old one. The source then goes on where it stopped.
Status ForgetOldIdentities(client::Connection& connection, backup::StreamImage& image,
                           std::vector<Follower>& follows);

// Returns what is wrong if FOLLOWER, which was on the server, copies the restored ORIGIN again, or
// else "". INFO is the STREAM.INFO of that origin.
std::string CheckFollower(const Follower& follower, const backup::StreamImage& origin,
                          const nlohmann::json& info);

// Returns what is wrong if the server has the origin of FOLLOWER and that is behind or is copied
// again, or else "". IMAGE is that of FOLLOWER.
// NOTICES_REPLACED tells whether the server notices that an origin was created again.
Result<std::string> CheckOrigin(client::Connection& connection, const Follower& follower,
                                const backup::StreamImage& image, bool notices_replaced);

}  // namespace atrest::restore
