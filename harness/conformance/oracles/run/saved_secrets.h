// Keeps the login of a target out of the files and the recorded writes that are saved. Servers
// write it to their log files, and some releases of nats-server to the Raft log of a cluster.
// Secrets are overwritten in place and checksums are renewed, so a saved run is judged as before.
// Errors: those of the file system.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/base/redactor.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/recording.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::runner {

class SavedSecrets {
 public:
  SavedSecrets() = default;
  // The keys and payloads of `scenario` stay intact, because the oracles search for them.
  SavedSecrets(Redactor secrets, const scenario::Scenario& scenario);

  // `bytes` are a part of the file at `path`. Only a Raft snapshot may change its size.
  std::string HiddenInFile(const std::string& path, std::string bytes) const;
  // Call this for each step in order, because a secret may be split over the writes of two steps.
  verdict::Recording HiddenInCalls(verdict::Recording recording);
  // Rewrites the files of a store that no server uses any more. The folder need not exist.
  Status HideInStore(env::FileSystem& files, const std::string& folder) const;

 private:
  // The last bytes that were written to a file, and the offset after them.
  struct Tail {
    std::string bytes;
    uint64_t end = 0;
  };

  Redactor secrets_;
  std::map<uint64_t, Tail> tails_;  // By the number of the file.
};

}  // namespace atrest::runner
