#include <cstdio>
#include <iostream>
#include <memory>

#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/conformance/tasks/capture/capture.h"
#include "harness/stores/keys/key_check.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

struct CaptureArguments {
  std::string directory;
  std::string out = "captured";
  std::string root;
  std::vector<keys::GivenKey> keys;
  capture::CaptureOptions options;
};

// A capture may be meant to show what a wrong key does, so it is made all the same.
void WarnOfKeys(env::FileSystem& files, const CaptureArguments& arguments,
                const capture::CaptureOptions& options) {
  inspect::InspectOptions look;
  look.crc_polynomial = options.crc_polynomial;
  const auto summary = diagnosis::Summarise(files, arguments.directory, options.keys, look, false);
  if (!summary.ok() || summary.value().sealed() == 0) return;
  const auto found =
      diagnosis::CheckKeys(files, arguments.directory, arguments.keys, summary.value(), look);
  if (!found.ok()) return;
  for (const diagnosis::KeyFinding& key : found.value()) {
    if (key.opens > 0 && key.reading.empty()) continue;
    std::string text = "the key (" + key.source + ") decrypts " + std::to_string(key.opens) +
                       " of " + std::to_string(summary.value().sealed()) + " encrypted messages";
    if (!key.reading.empty()) {
      text += ". The same key " + key.reading + " decrypts " + std::to_string(key.reading_opens) +
              " of them. A server treats every byte as part of the key";
    }
    std::fprintf(stderr, "atrest: %s\n", text.c_str());
  }
}

ExitCode CaptureStore(const CaptureArguments& arguments) {
  env::PosixFileSystem files;
  capture::CaptureOptions options = arguments.options;
  options.root = FindRoot(arguments.root);
  for (const keys::GivenKey& given : arguments.keys) options.keys.push_back(given.key);
  const auto captured =
      ValueOr(capture::Capture(files, arguments.directory, arguments.out, options));
  WarnOfKeys(files, arguments, options);
  std::cout << captured.channels << " channels, " << captured.messages
            << " messages; no payload, key or name of the original is in the outcome\n";
  for (const std::string& path : captured.left_out) std::cout << "left out " << path << '\n';
  std::cout << "store    " << captured.store << "\nscenario " << captured.scenario
            << "\nrun      atrest replay " << captured.scenario << " --root " << arguments.out
            << " --target TARGET\n";
  return ExitCode::kAsExpected;
}

}  // namespace

void AddCaptureCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("capture", "Make an anonymised copy of a store for a bug report");
  auto arguments = std::make_shared<CaptureArguments>();
  verb.Take("directory", arguments->directory, "The store (the server's -dir)").Required();
  AddKeyOptions(verb, arguments->keys);
  verb.Take("--out", arguments->out, "Output directory, which must not exist yet").ShowDefault();
  verb.Take("--crc-poly", arguments->options.crc_polynomial,
            "CRC-32 polynomial of a NATS Streaming store, in reversed notation. Needed only if the "
            "server ran with -file_crc_poly")
      .ShowDefault();
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return CaptureStore(*arguments); }; });
}

}  // namespace atrest::cli
