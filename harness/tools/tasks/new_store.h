// What the tasks that write a new store from a given one check and say alike.
// In an output directory that exists, `jetstream` or `server.dat` appears last (out_folder.h).
// Errors: a Status that a user can act on. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/stores/keys/given_key.h"
#include "harness/stores/sealing.h"
#include "harness/stores/store.h"
#include "harness/tools/rescue/report.h"
#include "harness/tools/reseal/reseal_report.h"
#include "harness/tools/source/source.h"
#include "harness/tools/tasks/task.h"
#include "reference/base/status.h"

namespace atrest::tasks {

// The key of a new store, from the option --new-key-file.
struct NewKey {
  keys::GivenKey given;
  std::string file;
  std::optional<std::string> doubt = {};  // What the operator has to check about it.
};

// The store or dump that a task writes.
struct NewStore {
  std::string path = {};
  std::optional<NewKey> key = {};
  std::optional<stores::Cipher> cipher = {};
  // For an SQL store: "postgres", "mysql", "files", or empty for the default.
  std::string format = {};
  bool widens = false;  // A MySQL dump declares its largest column types.
  bool has_json_report = false;
  bool is_verbose = false;
};

// Fails if OUTPUT has a setting that applies only to an SQL store.
Status CheckHasNoSqlSettings(const NewStore& output);
// Fails if OUT lies in STORE, where a server would take it for a part of the store.
Status CheckIsOutside(const std::string& out, const std::string& store);
// Fails if a task that follows no links cannot read all of STORE.
Status CheckIsWhollyReadable(const std::string& store);
// The same, unless STORE does not look like a store, so that the caller has a better error.
Status CheckIsReadableIfStore(const source::Source& store);
// A JetStream server that has lost all its streams leaves only empty directories. This takes such
// STORES out if others remain, and returns a sentence about each.
std::vector<std::string> TakeOutEmptyStores(std::vector<source::Source>& stores);
// Adds a sentence to TO_CHECK for each link in STORE that was not followed.
Status AddSkippedLinks(const std::string& store, std::vector<std::string>& to_check);

// Fails if KEY consists of whitespace, because no store should be encrypted with that.
Status CheckIsNotBlank(const keys::GivenKey& key);
// The form of KEY that a person would type, under the name "the new key".
Result<stores::NamedKey> KeyToEncryptWith(const NewKey& key);
// Adds to NOTES what the operator should know about the key of OUTPUT, if it has a new one.
void WarnOfNewKey(const NewStore& output, std::vector<std::string>& notes);
// The target of OUT if it is a link, "." or "..", because other outputs are named after it.
Result<std::string> WithoutLink(std::string out);

// How a task ends after FAILURE has kept it from writing the new store.
Ending NotWritten(const Status& failure);
Conclusion PrintRescue(const rescue::Report& report, const NewStore& output,
                       const Console& console);
Conclusion PrintReseal(const reseal::Request& request, const reseal::Summary& summary,
                       const NewStore& output, const Console& console);

}  // namespace atrest::tasks
