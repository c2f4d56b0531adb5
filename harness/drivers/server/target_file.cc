#include "harness/drivers/server/target_file.h"

#include <algorithm>
#include <utility>

#include "harness/drivers/process/platform.h"
#include "harness/drivers/server/target_security.h"
#include "harness/scenario/json_cursor.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"
#include "harness/scenario/sql.h"
#include "reference/base/nearest.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

using scenario::JsonCursor;

// NAME, which stands AT, must be one of KNOWN.
void CheckName(const JsonCursor& at, const std::string& name, const std::vector<std::string>& known,
               const std::string& otherwise) {
  if (std::ranges::find(known, name) == known.end()) at.Fail(otherwise + DidYouMean(name, known));
}

std::string TextIn(JsonCursor& cursor, const char* name, const char* without = "") {
  const auto member = cursor.Find(name);
  return member ? member->Text() : without;
}

std::vector<std::string> Texts(const JsonCursor& list) {
  std::vector<std::string> texts;
  for (const JsonCursor& item : list.Items()) texts.push_back(item.Text());
  return texts;
}
std::vector<std::string> TextsIn(JsonCursor& cursor, const char* name) {
  const auto member = cursor.Find(name);
  return member ? Texts(*member) : std::vector<std::string>();
}

std::map<std::string, std::vector<std::string>> OptionsIn(JsonCursor& cursor, bool is_jetstream) {
  std::vector<std::string> known;
  if (is_jetstream) known = {"previous_key", "sync_interval", "domain", "log"};
  for (const scenario::Setting& setting : scenario::AllSettings()) {
    if (setting.has_option) known.emplace_back(setting.name);
  }
  std::map<std::string, std::vector<std::string>> spellings;
  auto options = cursor.Find("options");
  for (const std::string& name : options ? options->Names() : std::vector<std::string>()) {
    const JsonCursor option = options->Need(name);
    CheckName(option, name, known, "no scenario has such a setting");
    spellings[name] = Texts(option);
  }
  return spellings;
}

ClusterFile TakenCluster(JsonCursor cursor) {
  ClusterFile cluster;
  cluster.nats = TextsIn(cursor, "nats");
  cluster.arguments = TextsIn(cursor, "arguments");
  cluster.peers = TextsIn(cursor, "peers");
  cluster.alone = TextsIn(cursor, "alone");
  cluster.sync = TextsIn(cursor, "sync");
  cluster.snapshots = TextsIn(cursor, "snapshots");
  cluster.partition = TextsIn(cursor, "partition");
  cluster.external = TextsIn(cursor, "external");
  cluster.standby = TextsIn(cursor, "standby");
  cluster.standby_line = TextIn(cursor, "standby_line");
  cluster.ready_line = TextIn(cursor, "ready_line");
  cluster.config = TextIn(cursor, "config");
  cluster.leads = TextIn(cursor, "leads");
  cluster.follows = TextIn(cursor, "follows");
  cursor.Finish();
  if (cluster.nats.empty() || cluster.leads.empty() || cluster.follows.empty())
    cursor.Fail("\"nats\", \"leads\" and \"follows\" are needed");
  return cluster;
}

HookCommands TakenHooks(JsonCursor cursor) {
  HookCommands hooks{TextIn(cursor, "start"), TextIn(cursor, "stop"), TextIn(cursor, "kill"),
                     TextIn(cursor, "reload")};
  cursor.Finish();
  return hooks;
}

// A string, or a list of lines.
std::string ConfigLines(const JsonCursor& member) {
  if (!member.is_array()) return member.Text() + "\n";
  std::string text;
  for (const std::string& line : Texts(member)) text += line + "\n";
  return text;
}

client::LoginSettings TakenLogin(JsonCursor cursor) {
  client::LoginSettings login{.user = TextIn(cursor, "user"),
                              .password = TextIn(cursor, "password"),
                              .token = TextIn(cursor, "token"),
                              .credentials = TextIn(cursor, "creds"),
                              .trusted = TextIn(cursor, "tls_ca"),
                              .certificate = TextIn(cursor, "tls_cert"),
                              .private_key = TextIn(cursor, "tls_key")};
  const std::string nkey = TextIn(cursor, "nkey");
  if (const auto name = cursor.Find("tls_name")) login.url = "tls://" + name->Text();
  if (const auto first = cursor.Find("tls_first")) login.is_tls_first = first->Bool();
  cursor.Finish();
  std::vector<std::string> logins = {login.user, login.token, login.credentials, nkey};
  std::erase(logins, "");
  if (logins.size() > 1) cursor.Fail(R"(give only one of "user", "token", "nkey" and "creds")");
  if (login.user.empty() && !login.password.empty()) cursor.Fail(R"("password" needs "user")");
  if (!nkey.empty()) login.credentials = nkey;
  return login;
}

TargetSecurity TakenSecurity(JsonCursor& cursor, const TargetFile& target) {
  TargetSecurity security;
  if (const auto login = cursor.Find("login")) security.login = TakenLogin(*login);
  auto server = cursor.Find("security");
  if (!server) return security;
  security.config = ConfigLines(server->Need("config"));
  if (const auto streaming = server->Find("streaming"))
    security.streaming = ConfigLines(*streaming);
  server->Finish();
  if (target.config.empty())
    server->Fail("the target needs \"config\", the arguments that name a configuration file");
  return security;
}

// Applies `document` as a JSON merge patch (RFC 7386) to the file that it extends.
JsonCursor::Json Extended(const std::string& file, JsonCursor::Json document,
                          const std::string& supplied) {
  constexpr uint64_t kSuppliedFileMax = 1U << 20;
  const auto extends = JsonCursor(file, document).Find("extends");
  if (!extends) return document;
  const std::string name = extends->Text() == "nats-server" ? "jetstream" : extends->Text();
  const std::string path = supplied + "/" + name + ".json";
  env::PosixFileSystem files;
  const auto text = env::ReadWhole(files, path, kSuppliedFileMax);
  if (!text.ok()) extends->Fail("nats-server, nats-streaming-server or reference is expected");
  JsonCursor::Json base = scenario::ParseJson(path, AsText(text.value()));
  document.erase("extends");
  base.erase("ready_line");  // The default is the same, and also suits a server with another log.
  base.merge_patch(document);
  const bool drops_cluster = document.contains("cluster") && document["cluster"].is_null();
  if (drops_cluster && !document.contains("capabilities")) {
    auto& capabilities = base["capabilities"].get_ref<JsonCursor::Json::array_t&>();
    for (const char* need : {"cluster", "nodes", "snapshots"})
      std::erase(capabilities, JsonCursor::Json(need));
  }
  return base;
}

void TakeFormat(JsonCursor& cursor, std::vector<std::string>& capabilities) {
  if (const auto format = cursor.Find("format")) {
    if (format->Text() != "own") format->Fail("the only value is \"own\"");
    std::erase(capabilities, scenario::kNeedsStanFiles);
    if (!scenario::HasOwnFormat(capabilities)) capabilities.emplace_back(scenario::kOwnFormat);
  }
  scenario::AddImpliedFormat(capabilities);
}

TargetFile Taken(JsonCursor cursor) {
  TargetFile target;
  target.name = TextIn(cursor, "name");
  target.program = TextIn(cursor, "program");
  target.version = TextsIn(cursor, "version");
  target.arguments = TextsIn(cursor, "arguments");
  target.file_store = TextsIn(cursor, "file_store");
  target.memory_store = TextsIn(cursor, "memory_store");
  target.sql_store = TextsIn(cursor, "sql_store");
  target.key_variable = TextIn(cursor, "key_variable");
  target.refusal_prefix = TextIn(cursor, "refusal_prefix", "Failed to start: ");
  target.control = TextsIn(cursor, "control");
  target.capabilities = TextsIn(cursor, "capabilities");
  for (const std::string& name : target.capabilities) {
    CheckName(cursor.Need("capabilities"), name, scenario::Capabilities(),
              "no scenario needs a capability \"" + name + "\"");
    if (name == scenario::kNeedsSql || !scenario::DatabaseAmong({name}).empty())
      cursor.Need("capabilities")
          .Fail("the option --backend gives the capability \"" + name + "\"");
  }
  TakeFormat(cursor, target.capabilities);
  target.ready_line = TextIn(cursor, "ready_line");
  target.probes_port = target.ready_line.empty();
  target.cipher_line = TextIn(cursor, "cipher_line");
  if (target.probes_port)
    target.ready_line = IsJetstream(target) ? kJetstreamReadyLine : "Streaming Server is ready";
  if (const auto hooks = cursor.Find("hooks")) target.hooks = TakenHooks(*hooks);
  target.store_inside = TextIn(cursor, "store_inside");
  if (const auto is_reference = cursor.Find("is_reference"))
    target.is_reference = is_reference->Bool();
  target.config = TextsIn(cursor, "config");
  target.fault = TextsIn(cursor, "fault");
  if (const auto cluster = cursor.Find("cluster")) target.cluster = TakenCluster(*cluster);
  if (const auto platform = cursor.Find("platform"); platform && !platform->Text().empty()) {
    target.platform = PlatformNamed(platform->Text());
    if (target.platform.empty()) platform->Fail("one like \"amd64\" or \"arm64\" is expected");
  }
  if (auto variables = cursor.Find("environment")) {
    for (const std::string& name : variables->Names())
      target.environment[name] = variables->Need(name).Text();
  }
  target.options = OptionsIn(cursor, IsJetstream(target));
  target.security = std::make_shared<TargetSecurity>(TakenSecurity(cursor, target));
  cursor.Finish();
  if (target.name.empty() || (target.program.empty() && target.hooks.start.empty()))
    cursor.Fail("\"name\" and \"program\" are needed");
  return target;
}

}  // namespace

std::vector<std::string> IdentityOf(const TargetFile& target) {
  std::vector<std::string> words = {target.name, target.program, target.hooks.start};
  words.insert(words.end(), target.version.begin(), target.version.end());
  words.insert(words.end(), target.arguments.begin(), target.arguments.end());
  return words;
}

bool IsJetstream(const TargetFile& target) {
  return std::ranges::find(target.capabilities, "jetstream") != target.capabilities.end();
}

void UseSqlStore(const std::string& database, TargetFile& target) {
  target.database = database;
  if (target.sql_store.empty())
    target.sql_store = {"-store", "SQL", "-sql_driver", "{driver}", "-sql_source", "{source}"};
  for (const scenario::Setting& setting : scenario::AllSettings()) {
    const std::string name = setting.name;
    if (setting.has_option && std::string_view(setting.need) == scenario::kNeedsSql)
      target.options.insert({name, {"-" + name + "={value}"}});
  }
  // The rows hold the records of that format, whatever the server's own files look like.
  for (const std::string& name :
       std::vector<std::string>{"file", scenario::kNeedsStanFiles, scenario::kNeedsSql, database}) {
    if (std::ranges::count(target.capabilities, name) == 0) target.capabilities.push_back(name);
  }
  std::erase(target.capabilities, "interrupt");
  // An SQL store has no location, so the line before that one is the last of a start (sql.md 4).
  if (target.cluster && target.cluster->ready_line == "Store location")
    target.cluster->ready_line = "Message store is";
}

Result<TargetFile> ParseTargetFile(const std::string& file, std::string_view json) {
  return ParseDerivedTargetFile(file, json, "");
}

Result<TargetFile> ParseDerivedTargetFile(const std::string& file, std::string_view json,
                                          const std::string& supplied) {
  try {
    auto document = scenario::ParseJson(file, json);
    if (!supplied.empty()) document = Extended(file, std::move(document), supplied);
    return Taken(JsonCursor(file, document));
  } catch (const scenario::LoadError& error) {
    // The text that the parser has read last may be a password.
    return Status(Code::kInvalid, error.message.substr(0, error.message.find("; last read")));
  }
}

}  // namespace atrest::driver
