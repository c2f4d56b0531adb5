#include "harness/cli/overwrite_check.h"

#include <CLI/CLI.hpp>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>
#include <system_error>
#include <vector>

#include "harness/cli/option_texts.h"

namespace atrest::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kOutputs = "--html --json-file --junit --markdown --out --results";
// What a command reads in the folder of a saved run or of a saved failure.
constexpr const char* kSavedFiles[] = {"results.json", "run.json", "scenario.json", "state.json",
                                       "workload.json"};

struct NamedPath {
  std::string option;
  fs::path path;
};

// Links count, and so do two outputs that do not exist yet. A device such as /dev/null is no file.
bool IsSameFile(const fs::path& one, const fs::path& other, bool may_be_new) {
  std::error_code error;
  if (fs::exists(one, error))
    return fs::is_regular_file(one, error) && fs::equivalent(one, other, error);
  const fs::path resolved = fs::weakly_canonical(fs::absolute(one, error), error);
  return may_be_new && !error &&
         resolved == fs::weakly_canonical(fs::absolute(other, error), error);
}

std::vector<fs::path> FilesNamedBy(const std::string& value) {
  constexpr std::string_view kAdapterPrefix = "stdio:";
  std::vector<fs::path> files = {value};
  for (const char* name : kSavedFiles) files.push_back(fs::path(value) / name);
  if (!value.starts_with(kAdapterPrefix)) return files;
  std::istringstream command(value.substr(kAdapterPrefix.size()));
  for (std::string word; command >> word;) {
    std::erase_if(word, [](char c) { return c == '\'' || c == '"'; });
    files.emplace_back(word);
  }
  return files;
}

// A target file can name a program, and every test command reads the suite.
bool IsImpliedInput(const NamedPath& output) {
  std::error_code error;
  const fs::path file = fs::canonical(output.path, error);
  if (error || !fs::is_regular_file(file, error)) return false;
  std::string head(4, '\0');
  std::ifstream(file).read(head.data(), std::ssize(head));
  if (head.starts_with("#!") || head == "\177ELF") return true;
  if (output.option == "--out") return false;  // It may be a new version of a scenario.
  for (fs::path folder = file.parent_path(); folder.has_relative_path();
       folder = folder.parent_path()) {
    if (folder.filename() == "scenarios" && fs::exists(folder / "requirements.json", error))
      return true;
  }
  return false;
}

}  // namespace

std::string WhyOutputIsUnsafe(const CLI::App& verb) {
  std::vector<NamedPath> inputs;
  std::vector<NamedPath> outputs;
  for (const CLI::Option* option : verb.get_options()) {
    const std::string name = option->get_name();
    // The other arguments are the names of tests.
    if (HasWord("row case", name) || (name == "scenario" && verb.get_name() != "crash")) continue;
    for (const std::string& value : option->results()) {
      if (value.empty()) continue;
      if (HasWord(kOutputs, name)) {
        outputs.push_back({name, value});
        continue;
      }
      for (const fs::path& file : FilesNamedBy(value)) inputs.push_back({name, file});
    }
  }
  for (const NamedPath& output : outputs) {
    const std::string what = output.option + " " + output.path.string();
    if (IsImpliedInput(output))
      return what + " would overwrite a program or a file of the suite. Choose another file";
    for (const NamedPath& input : inputs) {
      // A saved run is an output too, and so is a list with --update.
      if (IsSameFile(output.path, input.path, HasWord("--keep --known-failures", input.option)))
        return what + " would overwrite an input of this command. Choose another file";
    }
    for (const NamedPath& other : outputs) {
      if (&other != &output && IsSameFile(output.path, other.path, /*may_be_new=*/true))
        return what + " is also the file of " + other.option + ". Choose another file";
    }
  }
  return "";
}

}  // namespace atrest::cli
