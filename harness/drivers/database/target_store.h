// The SQL store of one server under test: a private database instance, which starts when it is
// first needed, and a directory in which the harness shows the store to the oracles. The directory
// holds the rows in the form of files (row_files.h), and in the folder scenario::kDatabaseFolder
// whatever else must be searched for secrets:
//
//   other-rows        the cells that are not shown as messages, those of foreign tables included
//   table-files       what the database has written to its files of tables and indexes
//   transaction-log   what it has written to its write-ahead log, redo log or binary log
//   server-log        its messages and its log of statements
//
// Ownership: the instance ends with this object; the directory stays.
// Errors: kUnsupported from Change if no rows correspond to the files; otherwise kIo or kInvalid.
// Threads: one, which lives as long as this object (instance.h).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/drivers/database/instance.h"
#include "harness/drivers/database/row_files.h"
#include "harness/scenario/scenario.h"
#include "reference/base/status.h"

namespace atrest::driver {

class SqlStore {
 public:
  // `hidden_channel` is one of the harness's own, which is not shown; "" for none.
  SqlStore(database::Driver driver, std::string directory, std::string hidden_channel = "")
      : driver_(driver),
        directory_(std::move(directory)),
        hidden_channel_(std::move(hidden_channel)) {}

  // Lets the column of messages take any payload. REQUIRES: the instance has not started.
  void WidenColumn() { is_wide_ = true; }
  // Returns the data source for a server that is about to start, and removes the hidden channel.
  Result<std::string> PrepareStart();

  // Updates the directory. The database's own files are read only `with_files`. While the database
  // is away, the rows stay as they were last read.
  Status Show(bool with_files);
  // Stores what the harness has changed in the directory, then executes the statements of `tamper`.
  // If the directory has been emptied, the whole instance is replaced, as a wiped disk would be.
  Status Change(const scenario::Tamper& tamper);
  Status Do(const scenario::Database& step);

  // Whether a step has stopped or frozen the database.
  bool is_away() const { return is_away_; }
  // The highest sequence of each channel; empty if it cannot be read.
  std::map<std::string, uint64_t> LastSequences();

 private:
  Status StartInstance();
  Result<database::Connection*> Session();
  Status ReadRows(bool with_files);
  Status ReadDatabaseFiles();
  Status Write(const RowFiles& files);

  const database::Driver driver_;
  const std::string directory_;
  const std::string hidden_channel_;
  bool is_wide_ = false;
  bool is_away_ = false;
  bool has_served_ = false;
  std::unique_ptr<DatabaseInstance> instance_;
  std::unique_ptr<database::Connection> session_;
  StoreRows rows_;
  Bytes other_tables_;
  RowFiles database_files_;
  RowFiles shown_;
};

}  // namespace atrest::driver
