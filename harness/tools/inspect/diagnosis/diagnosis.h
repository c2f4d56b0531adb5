// What somebody needs to know whose store does not open: what is in the folder, what is wrong with
// it, which key opens how much, what a server does with it and how it would go on. Puts together
// what the inspector reads (harness/tools/inspect), what a server would do
// (harness/tools/common/dry_run) and what a key file may mean (harness/stores/keys);
// diagnosis_text.h words it.
// Errors: a folder that cannot be read is a Status. Nothing in a Diagnosis prints a key.
// Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/stores/keys/key_check.h"
#include "harness/stores/keys/store_summary.h"
#include "harness/tools/common/dry_run/forecast.h"
#include "harness/tools/inspect/diagnosis/remedies.h"

namespace atrest::diagnosis {

struct Request {
  std::string directory;
  std::vector<keys::GivenKey> keys;
  inspect::InspectOptions options;
  bool keep_messages = false;  // in Diagnosis::summary
  // How the server is started. Without arguments it is taken to be started with the store's own
  // cluster id and, where a key is given, with that and -encrypt.
  forecast::Settings server;
  int64_t now_ns = 0;
};

struct Diagnosis {
  std::string directory;
  StoreSummary summary;
  std::vector<KeyFinding> keys;
  bool has_arguments = false;          // the server's options were given
  std::vector<std::string> arguments;  // those it was taken to be started with
  std::optional<size_t> used_key;      // of `keys`: what the server was taken to have
  bool has_key_in_arguments = false;   // it is that one, exactly as it stands there
  forecast::Forecast forecast;
  std::optional<Remedy> remedy;

  // Whether keys were given and open nothing of what is sealed.
  bool no_key_fits() const;
  // Whether what looks sealed may be in clear: no key opens it, and it is as rare as it is by
  // chance among binary payloads, of which one in 128 begins like a sealed one.
  bool may_be_in_clear() const;
  // Messages that are in the files, or that the server misses there.
  uint64_t stored() const;
  // Whether the server gives every message that is stored, opened.
  bool gives_all() const;
  bool is_damaged() const { return !summary.found.damage.empty() || summary.has_missing_files(); }
};

Result<Diagnosis> Diagnose(env::FileSystem& files, const Request& request);

}  // namespace atrest::diagnosis
