// Looks at the files of a JetStream server, or of one of its nodes, as disk.h does it for those of
// NATS Streaming.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/scenario/jetstream/blocks.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::runner {

// As LookAtDisk. The channel of a message is the name of its stream; deleted ones are left out.
// Damage is of the kind "locked" where no given key opens a file, else "unreadable".
Result<verdict::Disk> LookAtJetstream(env::FileSystem& files, const std::string& directory,
                                      const std::vector<std::string>& key_names,
                                      const std::map<std::string, std::string>& keys,
                                      const std::vector<std::string>& texts);

// The path of the file that `block` names now. It is kNotFound if there is no such block.
Result<std::string> FindBlock(const scenario::NamedBlock& block, const std::string& directory,
                              const std::map<std::string, std::string>& keys);

}  // namespace atrest::runner
