// The names that the recorded Raft logs give to the types of entries.
#pragma once

#include <string>

#include "reference/raftlog/raft_entry.h"

namespace atrest::raftlog {

inline std::string LogTypeName(LogType type) {
  switch (type) {
    case LogType::kCommand:
      return "Command";
    case LogType::kNoop:
      return "Noop";
    case LogType::kBarrier:
      return "Barrier";
    case LogType::kConfiguration:
      return "Configuration";
  }
  return std::to_string(static_cast<int>(type));
}

}  // namespace atrest::raftlog
