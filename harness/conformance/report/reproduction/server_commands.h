// The command lines and configuration files with which a script starts a server program. They are
// those of the drivers, with relative paths and with ports that the script chooses.
// Ownership: the arguments of the constructor are borrowed.
// Errors: as in drivers/server/command_line.h.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/execute/shell_text.h"
#include "harness/conformance/report/reproduction/failure_folder.h"

namespace atrest::reproduction {

// "server.conf" for 1, then "server-2.conf" and so on.
std::string ConfigurationName(size_t number);

// "a", "b" and so on. The list is empty for a single server.
std::vector<std::string> NodeNamesOf(const std::optional<scenario::Cluster>& cluster);

struct ServerCommand {
  std::string text = {};           // It uses the variables server, port and cluster_port.
  std::string configuration = {};  // The name of its file, if it has one.
};

class ServerCommands {
 public:
  // Configuration files are added to `files`.
  ServerCommands(const driver::TargetFile& target, const Failure& failure, FolderFiles& files)
      : target_(target), failure_(failure), files_(files) {}

  // `node` is empty for a single server.
  Result<ServerCommand> For(scenario::Settings settings, const std::string& node);

 private:
  Status ConfigureJetstream(const std::string& store, scenario::Settings& settings,
                            std::vector<std::string>& environment);
  std::vector<std::string> JetstreamNodeArguments(const std::string& node) const;
  void ConfigureStanNode(const std::string& node, scenario::Settings& settings) const;
  std::string AddConfiguration(const std::string& text);

  const driver::TargetFile& target_;
  const Failure& failure_;
  FolderFiles& files_;
  size_t starts_ = 0;
};

}  // namespace atrest::reproduction
