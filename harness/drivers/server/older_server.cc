#include "harness/drivers/server/older_server.h"

#include <map>
#include <memory>
#include <utility>

namespace atrest::driver {

void NoteOlderServer(const std::string& program, TargetInfo& info) {
  constexpr char kCapability[] = "older_server";
  if (program.empty()) {
    info.lacks[kCapability] = "no --older-server is given";
  } else {
    info.capabilities.emplace_back(kCapability);
  }
}

TargetFile WithProgram(TargetFile target, const std::string& program) {
  target.program = program;
  return target;
}

ServerStarter WithOlderServer(TargetFile older, ServerStarter start) {
  return [older = std::move(older), start = std::move(start)](
             const TargetFile& target, const Place& place, const scenario::Settings& settings,
             const std::map<std::string, std::string>& keys) -> Result<std::unique_ptr<Server>> {
    if (settings.server && older.program.empty())
      return Status(Code::kUnsupported, "there is no older server");
    return start(settings.server ? older : target, place, settings, keys);
  };
}

}  // namespace atrest::driver
