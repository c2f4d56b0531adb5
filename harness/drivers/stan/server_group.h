// Starts a single NATS Streaming server that needs others beside it: an external NATS server, and
// in a fault-tolerance group a standby (wire.md 2.13).
//
// The standby has the settings of the scenario's next start, and runs beside the active server. It
// is suspended just before that server ends, so that the store is at rest until the next start. The
// start lets it continue and waits until it has taken over.
// Ownership: the NATS server and the standby. This must outlive the servers that it starts.
// Errors: as in server_process.h. A mode that the target or its server lacks is kUnsupported.
// Threads: one, which lives as long as this (child_process.h).
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/server/server_process.h"
#include "harness/drivers/stan/hub.h"

namespace atrest::driver {

// Whether clients reach a server with these settings through ServerGroup::hub().
bool UsesHub(const scenario::Settings& settings);

class ServerGroup {
 public:
  // `alone` starts the servers that need no other.
  ServerStarter StarterOr(ServerStarter alone);
  // The settings of the coming starts, in order. Without them, nobody stands by.
  void Expect(std::vector<scenario::Settings> starts);
  // It must be called before the active server is stopped or killed.
  void HoldStandby();
  const client::Endpoint& hub() const { return hub_.endpoint(); }

 private:
  using Keys = std::map<std::string, std::string>;

  Result<std::unique_ptr<Server>> Start(const TargetFile& target, const Place& place,
                                        const scenario::Settings& settings, const Keys& keys);
  const TargetFile& MemberOf(const TargetFile& target, const scenario::Settings& settings);
  Result<std::unique_ptr<Server>> StartFirst(const TargetFile& member, const Place& place,
                                             const scenario::Settings& settings, const Keys& keys);
  Status StartStandby(const TargetFile& member, Place place, const Keys& keys);

  Hub hub_;
  std::list<TargetFile> members_;  // The processes borrow these.
  std::vector<scenario::Settings> starts_;
  size_t next_start_ = 0;
  std::unique_ptr<Server> standby_;  // It has the settings of the next start.
  std::string why_no_standby_;       // The standby that was due has failed in this way.
  int patience_ = 1;
};

}  // namespace atrest::driver
