// How a verb opens an SQL store: a dump, or the data source of a live database. A data source may
// contain a password, so a verb prints only SqlInput::name.
// Errors: CommandError. Threads: one.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/base/options/verb.h"
#include "harness/cli/progress_line.h"
#include "harness/stores/keys/given_key.h"
#include "harness/stores/sql/rows.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/common/dry_run/server_limits.h"

namespace atrest::cli {

struct SqlArguments {
  std::string password_file = {};
  std::string schema = {};
};

// ARGUMENTS must live until VERB is parsed.
void AddSqlOptions(options::Verb verb, SqlArguments& arguments);

struct SqlInput {
  std::string name;  // The path, or the data source without its password.
  std::shared_ptr<stores::sql::Rows> rows;

  bool is_live() const { return rows->tables().is_live; }
};

// Returns null unless one of ADDRESSES is an SQL store, which must then be the only one.
std::unique_ptr<SqlInput> OpenSqlInput(const std::vector<std::string>& addresses,
                                       const SqlArguments& arguments);

// Ends the verb if OUT, the path of an output, is a data source. The error does not quote it.
void RefuseDataSourceAsOutput(const std::string& out);

// Shows the progress of reading rows on LINE, which is borrowed.
stores::Workers RowProgress(ProgressLine& line);

// RAFT_LOG is the Raft directory of a cluster node, or empty.
Result<std::unique_ptr<stores::Store>> OpenStoreOf(const SqlInput& input,
                                                   const stores::OpenOptions& options,
                                                   const std::string& raft_log = "");

struct SqlQuestion {
  std::vector<keys::GivenKey> keys = {};
  std::vector<std::string> server_options = {};
  bool predicts_delivery = true;  // See analysis::sql::Request.
  bool has_same_limits = false;
  std::vector<std::string> raft_logs = {};
  forecast::LimitsByChannel limits = {};
};
analysis::Commands CommandsFor(const SqlInput& input, const std::vector<keys::GivenKey>& keys);
analysis::Analysis AnalyzeSql(const SqlInput& input, const SqlQuestion& question);

// The findings about the rows of CHANNELS, or of all channels if none is named.
analysis::Findings SqlLosses(const SqlInput& input, const std::vector<keys::GivenKey>& keys,
                             const std::vector<std::string>& channels,
                             const std::vector<std::string>& raft_logs);

}  // namespace atrest::cli
