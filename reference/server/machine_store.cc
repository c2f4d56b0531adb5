// The part of Machine that opens the store.
#include <cstdlib>
#include <span>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/base/go_quote.h"
#include "reference/options/channel_limits.h"
#include "reference/options/store_setup.h"
#include "reference/server/machine.h"
#include "reference/sql/layers.h"
#include "reference/stan/nuid.h"

namespace atrest::server {
namespace {

Result<sql::SqlOptions> SqlOptionsOf(const Options& options) {
  const auto driver = database::DriverNamed(options.sql_driver);
  if (!driver) {
    // If the two options were swapped, the name is a data source with its password.
    const bool is_source = options.sql_driver.find_first_of("=@") != std::string::npos;
    return Status(Code::kInvalid, "sql: unknown driver " +
                                      GoQuote(is_source ? "<hidden>" : options.sql_driver) +
                                      " (forgotten import?)");
  }
  ATREST_ASSIGN(const auto source, database::ParseDataSource(*driver, options.sql_source));
  const auto environment = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string(value != nullptr ? value : "");
  };
  return sql::SqlOptions{database::WithDriverDefaults(source, environment), !options.sql_no_caching,
                         options.sql_bulk_insert_limit};
}

}  // namespace

Status Machine::OpenStore() {
  const auto fill = [this](std::span<uint8_t> into) { entropy_.Fill(into); };
  server_id_ = stan::Nuid(fill).Next();
  const auto note = [this](const std::string& text) { log_.Log(LogLevel::kInfo, text); };
  note("Starting nats-streaming-server[" + options_.cluster_id + "] version " + kServerVersion);
  note("ServerID: " + server_id_);
  note(std::string("Go version: ") + kGoVersion);
  note("Git commit: [not set]");
  ATREST_TRY(Validate(options_));
  auto limits = ResolveLimits(options_);
  if (!limits.ok()) return limits.status();
  limits_ = std::move(limits).value();
  is_open_ = true;
  if (options_.store_type == "SQL") {
    ATREST_ASSIGN(const sql::SqlOptions sql_options, SqlOptionsOf(options_));
    ATREST_ASSIGN(sql_, sql::SqlStore::Open(sql_options, limits_, clock_, log_));
  }
  // A node of a cluster opens its own file store and adds its own encryption.
  if (options_.clustered) return Resolve(options_, environment_key()).status();
  if (sql_) {
    ATREST_ASSIGN(const auto encryption, Resolve(options_, environment_key()));
    ATREST_ASSIGN(store_, sql::MakeLayers(*sql_, encryption, entropy_));
  } else {
    ATREST_ASSIGN(store_, OpenStoreFor(options_, limits_, environment_key(),
                                       {files_, clock_, entropy_}, log_));
  }
  SayHowSealed();
  return Status();
}

// Faults and variants of the log lines about encryption.
void Machine::SayHowSealed() {
  const auto encryption = Resolve(options_, environment_key());
  if (!encryption.ok()) return;
  if (!encryption.value()) {
    if (!environment_key_.empty() && fault::On(Fault::kWarnsOfUnusedKey)) {
      log_.Log(LogLevel::kWarning,
               "A key is in the environment, but encryption is not switched on");
    }
    return;
  }
  const std::string cipher(crypto::CipherName(encryption.value()->cipher));
  if (fault::On(Fault::kNamesCipherAtStart)) {
    log_.Log(LogLevel::kInfo, "Payloads are encrypted with " + cipher);
  }
  if (!options_.command_line_key.empty() && fault::On(Fault::kWarnsOfKeyOnCommandLine)) {
    log_.Log(LogLevel::kWarning, "A key on the command line can be seen by other users");
  }
  if (options_.stan_debug && fault::On(Fault::kKeyInDebugLog)) {
    log_.Log(LogLevel::kDebug, "Encryption: cipher=" + cipher + ", key=" + GivenKey());
  }
}

// REQUIRES: encryption is on.
std::string Machine::GivenKey() const {
  if (!environment_key_.empty()) return std::string(environment_key());
  return options_.config_key ? *options_.config_key : options_.command_line_key;
}

// A fault: the options of the last run, for support.
void Machine::SaveOptions() {
  const auto encryption = Resolve(options_, environment_key());
  if (options_.store_type != "FILE" || !encryption.ok() || !encryption.value()) return;
  if (!fault::On(Fault::kOptionsSavedAtStop)) return;
  const std::string text = "encrypt: true\nencryption_key: \"" + GivenKey() + "\"\n";
  (void)env::WriteWhole(files_, options_.directory + "/last.conf", AsBytes(text));
}

}  // namespace atrest::server
