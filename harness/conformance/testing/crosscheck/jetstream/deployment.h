// A Deployment of nats-server with JetStream. Streams and consumers in memory are not read.
// Errors and threads: as in ../deployment.h.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/deployment.h"

namespace atrest::crosscheck {

class JetstreamDeployment : public Deployment {
 public:
  // The client port of a running server.
  virtual uint16_t port() = 0;
};

Result<std::unique_ptr<JetstreamDeployment>> DeployJetstream(const Setup& setup,
                                                             const std::string& directory,
                                                             const std::string& older);

// Also starts the servers. It is an error if they refuse.
Result<std::unique_ptr<JetstreamDeployment>> StartedOn(const Setup& setup,
                                                       const std::string& directory);

// Returns the streams and consumers that have files in `stores` but are not in `served`. Only
// the names and sizes of the files are looked at.
Changes UnservedFolders(const Setup& setup, const std::vector<std::string>& stores,
                        const Served& served);

}  // namespace atrest::crosscheck
