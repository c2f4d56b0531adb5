#include "harness/cli/tools/new_store.h"

#include <algorithm>
#include <filesystem>

#include "harness/cli/command.h"
#include "harness/cli/tools/store_access.h"
#include "reference/base/utf8.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

// The folder of JetStream's that FOLDER is a part of, such as an account or a stream; else FOLDER.
std::filesystem::path WholeStoreOf(const std::filesystem::path& folder) {
  std::error_code error;
  for (auto account = folder; account.has_relative_path(); account = account.parent_path()) {
    const auto above = account.parent_path();
    if (above.filename() == "jetstream" && std::filesystem::exists(account / "streams", error))
      return above;
  }
  return folder;
}

void RefuseOutIn(const std::string& out, const std::string& store) {
  std::error_code error;
  const auto given = std::filesystem::canonical(store, error);
  if (error) return;  // there is none
  const auto folder = WholeStoreOf(given);
  // What does not exist stays relative unless it is made absolute first.
  const auto path = std::filesystem::weakly_canonical(std::filesystem::absolute(out), error);
  if (!error && std::ranges::mismatch(folder, path).in1 != folder.end()) return;
  throw CommandError{ExitCode::kUsage,
                     out + " is inside " + (folder == given ? store : folder.string()) +
                         ", which must not be modified; choose an output path outside it"};
}

}  // namespace

void RefuseOutWithin(const std::string& out, const StoreAccess& store) {
  RefuseOutIn(out, store.directory());
  for (const std::string& linked : store.LinkedDirectories()) RefuseOutIn(out, linked);
}

std::string WithoutLink(std::string out) {
  while (out.size() > 1 && out.ends_with('/')) out.pop_back();
  std::error_code error;
  if (!std::filesystem::is_symlink(out, error)) return out;
  const auto target = std::filesystem::canonical(out, error);
  if (!error) return target.string();
  throw CommandError{ExitCode::kUsage, out + " is a symbolic link whose target does not exist"};
}

void RefuseBlankKey(const keys::GivenKey& key) {
  const bool is_blank =
      std::ranges::all_of(key.key.view(), [](uint8_t byte) { return byte <= ' '; });
  if (!is_blank) return;
  throw CommandError{ExitCode::kUsage,
                     key.source +
                         " contains no key, so the new store cannot be encrypted with it; omit the "
                         "option if the store is not encrypted"};
}

std::optional<stores::Cipher> CipherCalled(const std::string& given) {
  const std::string name = ToLower(given);
  if (name.empty()) return std::nullopt;
  if (name == "aes") return stores::Cipher::kAes;
  if (name == "chacha" || name == "chachapoly") return stores::Cipher::kChaCha;
  throw CommandError{ExitCode::kUsage, "--cipher must be AES or CHACHA"};
}

void MustBeWritten(const Status& written) {
  if (written.ok()) return;
  throw CommandError{
      ExitCode::kHarnessFailed,
      "the new store could not be written and was removed: " + written.message() +
          ". The input is unchanged. Free some disk space or choose another --out, then try again"};
}

}  // namespace atrest::cli
