#include "harness/cli/tools/source_options.h"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <filesystem>
#include <set>
#include <system_error>

#include "harness/base/shell_word.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/typed_words.h"
#include "harness/stores/archive/expansion.h"
#include "harness/stores/keys/known_key.h"
#include "harness/tools/source/configuration.h"
#include "reference/base/utf8.h"

namespace atrest::cli {
namespace {

uint64_t ParseByteCount(const std::string& text) {
  uint64_t count = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), count);
  const std::string unit = ToLower(std::string(parsed.ptr));
  unsigned shift = 0;
  for (const std::string letter : {"", "k", "m", "g", "t", "p"}) {
    const bool is_unit = unit == letter || unit == letter + "b" || unit == letter + "ib";
    if (is_unit && parsed.ec == std::errc() && count > 0 && count <= UINT64_MAX >> shift)
      return count << shift;
    shift += 10;
  }
  throw CommandError{ExitCode::kUsage,
                     "--max-expanded: \"" + text + "\" is not a size such as 500M or 20G"};
}

// VALUE follows OPTION on the command line.
std::string ValueToRepeat(const std::string& option, std::string value) {
  if (option == "--key") return "KEY";
  if (option == "--to" && value.contains('@')) return "URL";
  // The shell's <(...) does not outlive the command that it was given to.
  if (value.starts_with("/dev/fd/") || value.starts_with("/proc/self/fd/")) return "FILE";
  if (option != "--out" && option != "--files" && option != "--lost-and-found") return value;
  while (value.size() > 1 && value.ends_with('/')) value.pop_back();
  return value + "-kept";
}

void CheckIsNoDirectory(const std::string& config) {
  std::error_code error;
  if (std::filesystem::is_directory(config, error))
    throw CommandError{ExitCode::kUsage, "--config: " + config + " is a directory"};
}

// Of several files, the first becomes the server's option.
void TakeConfig(const std::string& file, ConfigUse use, source::Request& request,
                std::string* resolver) {
  if (file.empty()) throw CommandError{ExitCode::kUsage, "--config: the value is empty"};
  if (use == ConfigUse::kServer) {
    CheckIsNoDirectory(file);  // The task reads the file, once it has listed the store.
    // NATS Streaming would refuse to start, which is no answer to a mistyped path.
    if (::access(file.c_str(), R_OK) != 0)
      throw CommandError{ExitCode::kUsage, "--config: cannot read " + file};
    if (!request.config_file.empty()) return;
    request.server_options = {"-c", file};  // Both servers have this option.
    request.config_file = file;
    return;
  }
  CheckConfigFile(file);
  const source::Configured server = ValueOr(source::ApplyConfiguration(file, request));
  if (use == ConfigUse::kKeysAndLimits && !server.is_jetstream && request.server_options.empty())
    request.server_options = {"-c", file};
  if (resolver != nullptr && resolver->empty() && server.is_operator_mode) *resolver = file;
}

}  // namespace

std::optional<stores::Cipher> CipherCalled(const std::string& given) {
  const std::string name = ToLower(given);
  if (name.empty()) return std::nullopt;
  if (name == "aes") return stores::Cipher::kAes;
  if (name == "chacha" || name == "chachapoly") return stores::Cipher::kChaCha;
  throw CommandError{ExitCode::kUsage, "--cipher must be AES or CHACHA"};
}

void AddArchiveOptions(options::Verb verb) {
  const auto take = [](const std::string& text) {
    stores::archive::Settings().expanded_max = ParseByteCount(text);
  };
  verb.Each("--max-expanded", take,
            "Refuse an archive, backup or dump that expands beyond this size, such as 500M or 20G "
            "(default: 200 times its own size, but at least 1G)")
      .Called("SIZE");
}

void AddSqlOptions(options::Verb verb, source::Request& request) {
  verb.Take("--password-file", request.password_file,
            "For a live SQL store: the file with the database's password. PGPASSWORD, ~/.pgpass "
            "and MYSQL_PWD also work")
      .Called("FILE");
  verb.Take("--schema", request.schema,
            "For an SQL store: the database or schema to read, if there are several")
      .Called("NAME");
}

void AddOlderCopyOptions(options::Verb verb, source::Request& request) {
  rescue::OlderChoice& older = request.older;
  const options::Option set_aside = verb.Flag(
      "--set-aside-older", older.sets_aside,
      "In a merge of JetStream stores, set aside the messages that only an older copy has and that "
      "are kept by default, such as purged ones");
  verb.Flag("--keep-older", older.keeps_all,
            "Like --keep-older-in for every stream. Healthy queues then repeat finished jobs")
      .Excludes(set_aside);
  verb.Take("--keep-older-in", older.kept_streams,
            "In a merge of JetStream stores, keep the messages that an older copy has of this "
            "stream ([ACCOUNT/]STREAM), except those that may have been erased. Its limits are "
            "raised, its consumers are set back, and the markers of keys that were deleted since "
            "that copy are dropped. Other streams then get back nothing that they have removed. "
            "May be repeated")
      .Called("NAME")
      .OneEach();
  verb.Flag("--undelete", older.undeletes,
            "With --keep-older-in, undo the last purge, deletion of keys or lowered limit of that "
            "stream, and no other removal. The messages come from the stream's files, its Raft "
            "logs and any older copy");
  const auto add_removals = [&older](const std::string& text) {
    Must(older.AddRemovals(text).WithPrefix("--removal: "));
  };
  verb.Each("--removal", add_removals,
            "Undo these removals instead of the last one, even if they were ERASURES. They are "
            "given as STREAM=SEQUENCES, and `atrest inspect` lists them. One sequence stands for "
            "its whole removal, and a range such as 10..20 for exactly those messages. May be "
            "repeated")
      .Called("WHICH");
}

std::string CommandToRepeat() {
  const std::vector<std::string>& words = TypedWords();
  std::string command = "atrest";
  std::string option;  // The previous word, which may take this one as its value.
  for (const std::string& word : words) {
    const size_t equals = word.starts_with("--") && option != "--key" ? word.find('=') : word.npos;
    if (equals != word.npos) {
      option = word.substr(0, equals);
      command += " " + report::ShellWord(option);
    }
    const std::string value = equals == word.npos ? word : word.substr(equals + 1);
    if (value != "--set-aside-older" || option == "--key")
      command += " " + report::ShellWord(ValueToRepeat(option, value));
    option = equals == word.npos && option != "--key" ? word : "";
  }
  return command;
}

void AddServerVersionOption(options::Verb verb, source::Request& request) {
  const auto take = [&request](const std::string& text) {
    const auto parsed = analysis::ParseReleases(text);
    Must(parsed.status().WithPrefix("--server-version: "));
    request.releases = parsed.value();
  };
  verb.Each("--server-version", take,
            "The release of the server that will open the store, such as 2.10.29, 2.12 or "
            "2.10.27..2.12. The default is every release that could have written the store")
      .Called("VERSION");
}

void CheckConfigFile(const std::string& config) {
  CheckIsNoDirectory(config);
  if (const auto limit = source::ExceededLimitIn({config}))
    throw CommandError{ExitCode::kUndecided, "the answer is unknown: " + *limit};
}

void AddConfigOption(options::Verb verb, source::Request& request, ConfigUse use,
                     std::string* resolver) {
  const auto take = [&request, use, resolver](const std::vector<std::string>& files) {
    if (files.size() > 1) request.node_configs = files;
    std::set<std::optional<stores::Cipher>> ciphers;
    for (const std::string& file : files) {
      TakeConfig(file, use, request, resolver);
      ciphers.insert(request.jetstream_cipher);
    }
    if (ciphers.size() > 1) request.jetstream_cipher.reset();
  };
  std::string help = "The server's configuration file, which supplies its keys";
  if (use == ConfigUse::kServer) help += " and settings";
  if (use == ConfigUse::kKeysAndLimits) help += ". The channel limits of NATS Streaming also apply";
  verb.All("--config", take, help + ". For a cluster, it may be repeated for each node")
      .Called("FILE");
}

void ServerWords::SplitInto(source::Request& request) const {
  const auto options = std::find_if(all.begin() + 1, all.end(),
                                    [](const std::string& word) { return word.starts_with('-'); });
  request.paths = {all.begin(), options};
  if (!request.server_options.empty() && std::any_of(options, all.end(), source::NamesConfigFile)) {
    throw CommandError{ExitCode::kUsage,
                       "name the configuration file either with --config or after --, not both"};
  }
  for (const std::string& file : source::ConfigFilesOf({.server_options = {options, all.end()}}))
    CheckConfigFile(file);
  request.server_options.insert(request.server_options.end(), options, all.end());
}

tasks::NewStore NewStoreArguments::Read() const {
  tasks::NewStore read = store;
  read.cipher = CipherCalled(cipher);
  if (key_file.empty()) return read;
  read.key = tasks::NewKey{KeyToSealWith(key_file), key_file, DoubtAboutNewKey(key_file)};
  Must(keys::CheckIsSecret(read.key->given.key).WithPrefix("--new-key-file: "));
  return read;
}

void AddSqlOutputOptions(options::Verb verb, tasks::NewStore& store) {
  verb.Take(
          "--format", store.format,
          "Output for an SQL store: a postgres or mysql dump, or a file store (files). By default "
          "it is a dump for the same kind of database, or a file store if --out ends with a slash")
      .OneOf({"postgres", "mysql", "files"});
  verb.Flag("--widen", store.widens,
            "In a new MySQL dump, declare LONGBLOB columns, which hold messages above 64 KiB");
}

tasks::StreamChoice SourceArguments::Read() const {
  tasks::StreamChoice read = choice;
  read.selection = SelectionToWrite(selection);
  return read;
}

void AddSourceOptions(options::Verb verb, SourceArguments& arguments) {
  tasks::StreamChoice& choice = arguments.choice;
  verb.Take("directory", choice.source.paths,
            "A JetStream store (the server's store_dir), a tar archive that contains one, or a "
            "backup. If you have several copies, such as the nodes of a cluster, list them all")
      .Required();
  AddConfigOption(verb, choice.source, ConfigUse::kKeys, &choice.resolver);
  AddKeyOptions(verb, choice.source.keys);
  verb.Take("--account", choice.account,
            "Use only the source's streams that belong to this account. In operator mode, give the "
            "account's name or its public key");
  verb.Take("--resolver", choice.resolver,
            "Take the names of accounts from this server configuration or resolver directory. By "
            "default, their JWTs are looked for in and beside the store")
      .Called("PATH");
  verb.Take("--stream", choice.streams, "Use only this stream ([ACCOUNT/]STREAM). May be repeated")
      .OneEach();
  AddSelectionOptions(verb, arguments.selection);
  verb.Take("--stream-config", choice.configurations,
            "Replace a lost stream configuration with the one in this file, as `atrest rescue` "
            "does. May be repeated")
      .OneEach();
  AddOlderCopyOptions(verb, choice.source);
  AddServerVersionOption(verb, choice.source);
  AddArchiveOptions(verb);
}

}  // namespace atrest::cli
