#include "harness/conformance/execute/targets/preflight.h"

#include <algorithm>

#include "harness/drivers/client/login_check.h"
#include "harness/drivers/jetstream/start.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/target_security.h"
#include "reference/base/assign.h"

namespace atrest::driver {

Status CheckSecuredStart(TargetFile target) {
  const TargetSecurity& security = SecurityOf(target);
  const auto has = [&](const char* store) {
    return std::ranges::contains(target.capabilities, store);
  };
  if (!security.is_secured || !(has("memory") || (has("file") && target.database.empty())))
    return {};
  scenario::Settings settings;
  settings.store = has("memory") ? "memory" : "file";
  target.control.clear();
  ATREST_ASSIGN(const auto folder, TemporaryFolder::Make());
  const ServerStarter start =
      IsJetstream(target) ? JetstreamStarter([] { return std::string(); }) : ServerProcess::Start;
  ATREST_ASSIGN(const auto server,
                start(target, {folder.path() + "/store", folder.path()}, settings, {}));
  if (server->refusal()) {
    return security.access->Refuse("the server does not start (" + server->RefusalText() +
                                   R"(); check "security" and "arguments")");
  }
  const Status entered = client::CheckLogin(server->endpoint());
  (void)server->TakeLog();  // It shows whether the streaming part was denied a permission.
  if (entered.code() == Code::kRefused) return entered;
  // If the server hangs or has gone, the scenarios report that as they do without a login.
  if (entered.code() != Code::kIo || server->End()) return SetupError();
  return security.access->Refuse(entered.message() + "; check \"login\"");
}

}  // namespace atrest::driver
