#include "harness/tools/rehearse/last_words.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <system_error>

namespace atrest::rehearse {
namespace {

// Warnings that come of how a rehearsal starts servers.
constexpr const char* kOfRehearsal[] = {"Plaintext passwords detected",
                                        "Error trying to connect to route", "Waiting for routing",
                                        "JetStream has not established contact"};
constexpr int kPatienceMin = 4;
constexpr uint64_t kBytesOfPatience = 100u << 20;

}  // namespace

std::string LastWordsOf(driver::Server& server) {
  std::string text = server.RefusalText();
  const std::string output = server.TakeOutput();
  if (const size_t panic = output.find("panic: "); panic != std::string::npos)
    text = output.substr(panic, output.find('\n', panic) - panic);
  return text.empty() ? "it exited without an error message" : text;
}

Result<std::vector<std::string>> WarningsIn(const std::vector<verdict::LogLine>& log) {
  std::vector<std::string> warnings;
  for (const verdict::LogLine& line : log) {
    if (line.text.contains("no space left on device")) {
      return Status(Code::kIo,
                    "the rehearsal is invalid because the disk that holds the copy is full; set "
                    "TMPDIR to a directory with more space");
    }
    const auto begins = [&](const char* words) { return line.text.starts_with(words); };
    if (std::ranges::any_of(kOfRehearsal, begins)) continue;
    const bool is_warning = line.level == "WRN" || line.level == "ERR" || line.level == "FTL";
    if (is_warning && std::ranges::find(warnings, line.text) == warnings.end())
      warnings.push_back(line.text);
  }
  return warnings;
}

int PatienceFor(const std::vector<std::string>& folders) {
  uint64_t bytes = 0;
  for (const std::string& folder : folders) {
    std::error_code error;
    std::filesystem::recursive_directory_iterator entry(folder, error);
    const std::filesystem::recursive_directory_iterator end;
    for (; !error && entry != end; entry.increment(error)) {
      std::error_code ignored;
      if (entry->is_regular_file(ignored)) bytes += entry->file_size(ignored);
    }
  }
  return kPatienceMin + static_cast<int>(bytes / kBytesOfPatience);
}

}  // namespace atrest::rehearse
