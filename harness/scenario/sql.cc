#include "harness/scenario/sql.h"

#include <algorithm>

namespace atrest::scenario {

std::string DatabaseAmong(const std::vector<std::string>& capabilities) {
  for (const char* name : {kPostgres, kMysql}) {
    if (std::ranges::contains(capabilities, name)) return name;
  }
  return "";
}

bool IsOfSql(const Scenario& scenario) {
  return std::ranges::contains(scenario.needs, kNeedsSql) || !DatabaseAmong(scenario.needs).empty();
}

bool HasRowFiles(const std::string& channel) {
  constexpr size_t kFileNameMax = 255;
  return !channel.empty() && channel.size() <= kFileNameMax && channel.front() != '.' &&
         channel.find_first_of(std::string("/\0", 2)) == std::string::npos &&
         channel != kDatabaseFolder && channel != "server.dat" && channel != "clients.dat";
}

bool NeedsWideColumn(const Scenario& scenario) {
  // This leaves room for the encryption, the channel's name and the other fields of a record.
  constexpr size_t kAlwaysFits = kMysqlBlobBytes - 2048;
  return !IsOfSql(scenario) && std::ranges::any_of(scenario.steps, [](const Step& step) {
    if (std::holds_alternative<UseGolden>(step.action)) return true;  // Some have large messages.
    const auto* publish = std::get_if<Publish>(&step.action);
    return publish != nullptr && std::ranges::any_of(publish->payloads, [](const auto& payload) {
             return payload.size() > kAlwaysFits;
           });
  });
}

}  // namespace atrest::scenario
