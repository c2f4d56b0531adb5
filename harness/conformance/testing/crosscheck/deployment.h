// A real server or cluster on a store, with a client that reads everything that it serves.
// Ownership: the servers end with the object. The store stays.
// Errors: a Status if the servers could not be run or did not answer in time. A refused start and
// a crash are part of what is served.
// Threads: one, which lives as long as the object.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/served.h"
#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/target_file.h"
#include "harness/scenario/scenario.h"

namespace atrest::crosscheck {

// What a deployment publishes on its own. The second payload is followed by a number.
inline constexpr char kPayloadBetweenStarts[] = "published between two starts";
inline constexpr char kPayloadBeforeKill[] = "acknowledged before the kill ";

// How servers are to run on a store.
struct Setup {
  driver::TargetFile target;
  scenario::Settings settings = {};
  std::map<std::string, std::string> keys = {};
  uint64_t nodes = 0;  // 0 for a single server.

  // The stores of the nodes in `directory`, or that directory itself.
  std::vector<std::string> StoresIn(const std::string& directory) const;
};

class Deployment {
 public:
  // `older` is the program for the starts that ask for an older one, and may be empty.
  static Result<std::unique_ptr<Deployment>> Make(const Setup& setup, const std::string& directory,
                                                  const std::string& older = "");
  virtual ~Deployment() = default;

  virtual driver::Driver& driver() = 0;

  // The remaining functions require that all nodes run with `settings`.
  virtual Result<Served> Read(const scenario::Settings& settings) = 0;
  // Like Read, but it leaves the consumers alone and omits their positions. With `is_killed`, the
  // next step must be a kill.
  virtual Result<Served> ReadBeforeEnd(const scenario::Settings& settings, bool is_killed) = 0;
  // Notes which sequences are removed now, for Message::has_returned. It loads no message.
  virtual Status NoteRemovals(const scenario::Settings& /*settings*/) { return {}; }
  // A backup rightly brings removed messages back.
  virtual void ForgetRemovals(const std::string& /*stream*/) {}
  virtual Status PublishToEach(const Served& served) = 0;
  // Publishes to each stream, and fetches with each consumer. NATS Streaming has no need for this,
  // because Read already receives from each durable subscription.
  virtual Result<Uses> UseEach(const Served& /*served*/) { return Uses(); }
};

// Returns what servers serve at once from the store in `directory`, which they change.
Result<Served> StartOnce(const Setup& setup, const std::string& directory);
// Starts servers three times on the store in `directory`, which they change. A cluster's first run
// lasts until the servers have removed the streams that their metadata does not list.
Result<Starts> StartThreeTimes(const Setup& setup, const std::string& directory);

// Does the same from the first reading on, for servers that are running and have served `first`.
Result<Starts> RestartTwice(Deployment& deployment, const Setup& setup, Served first);

// Starts a cluster on the stores in `directory`, which it changes, and returns what it serves under
// each node as the leader. A node that does not get elected in time is left out.
Result<std::vector<Served>> ReadEachReplica(const Setup& setup, const std::string& directory);

// Starts servers on the store in `directory`, which they change, and gives its sources time to
// resume. Returns the streams that have grown more since `before` than they have advanced in their
// origins, as Truth::repeating has them.
Result<std::map<std::string, bool>> RepeatingStreams(const Setup& setup,
                                                     const std::string& directory,
                                                     const Served& before);

// Describes a refused start or a crash; empty for any other outcome.
std::string FailureIn(const verdict::Observation& seen);

// The wall-clock time in seconds since 1970, rounded up.
int64_t NextSecond();

// The factor on the drivers' time limits, because many histories run at once.
inline constexpr int kTimeoutFactor = 2;

}  // namespace atrest::crosscheck
