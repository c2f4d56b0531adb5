#include "harness/tools/common/dry_run/sql/planned_server.h"

#include "reference/base/assign.h"
#include "reference/base/utf8.h"

namespace atrest::forecast {

Result<SqlServer> SqlServerOf(Settings settings) {
  settings.arguments.insert(settings.arguments.begin(), {"-store", "SQL"});
  SqlServer planned;
  ATREST_ASSIGN(planned.limits, LimitsOf("store", settings));
  const Choice choice = ChooseServer("store", settings);
  const server::Options& options = choice.options;
  planned.cluster_id = options.cluster_id;
  planned.has_other_store = options.store_type != "SQL";
  planned.is_clustered = choice.is_clustered;
  planned.cluster_log_path = choice.cluster_log_path;
  planned.proceeds_on_restore_failure = choice.proceeds_on_restore_failure;
  // Without a key in the options, the server has one from its environment or does not start.
  const auto encryption = server::Resolve(options, "");
  planned.encrypts = !encryption.ok() || encryption.value().has_value();
  if (encryption.ok() && encryption.value()) planned.key = AsText(encryption.value()->key.view());
  planned.has_caching = !options.sql_no_caching;
  planned.open_connections_max = options.sql_max_open_conns;
  const std::string source = ToLower(options.sql_source);
  for (const char* off : {"autocommit=0", "autocommit=false", "autocommit=off"})
    planned.lacks_autocommit |= source.contains(off);
  planned.has_timeout = source.contains("readtimeout=");
  return planned;
}

}  // namespace atrest::forecast
