// Keeps mirrors and sources from getting ahead of their origins in a restore. That happens when the
// origin was saved earlier than the stream that follows it, which then skips new messages.
// Errors: those of the connection. Ownership: the images are borrowed. Threads: one.
#pragma once

#include <map>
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
};

using ImagesByName = std::map<std::string, backup::StreamImage*>;

// Returns an element for each such origin of IMAGE.
std::vector<Follower> FollowerOf(const backup::StreamImage& image);
// Returns the streams on the server that follow one of IMAGES. Of a stream with sources, only the
// newest messages are examined.
Result<std::vector<Follower>> FollowersOnServer(client::Connection& connection,
                                                const ImagesByName& images);

// Raises the last sequence of each image that one of FOLLOWERS, or one that the analysis has found,
// is ahead of. Returns a note for each such image, by its name.
std::map<std::string, std::string> RaiseOrigins(const std::vector<Follower>& followers,
                                                const ImagesByName& images);

// Returns what is wrong if the server has the origin of FOLLOWER and that is behind, or else "".
// NOTICES_REPLACED tells whether the server notices that an origin was created again.
Result<std::string> CheckOrigin(client::Connection& connection, const Follower& follower,
                                bool notices_replaced);

}  // namespace atrest::restore
