#include "harness/conformance/execute/recording_file.h"

#include <array>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "harness/base/print_json.h"

namespace atrest::runner {
namespace {

using verdict::FileCall;

// In the order of FileCall::Kind.
constexpr std::array<std::string_view, 12> kCallNames = {"create",   "write", "truncate", "rename",
                                                         "exchange", "link",  "symlink",  "remove",
                                                         "mkdir",    "sync",  "close",    "send"};
// Paths may be any bytes, so they follow the line like the data. The line has their sizes.
constexpr std::pair<const char*, std::string FileCall::*> kCallBytes[] = {
    {"path_size", &FileCall::path}, {"to_size", &FileCall::to}, {"data_size", &FileCall::data}};
constexpr std::pair<const char*, uint64_t FileCall::*> kCallNumbers[] = {
    {"file", &FileCall::file}, {"other", &FileCall::other}, {"offset", &FileCall::offset}};
constexpr std::pair<const char*, bool FileCall::*> kCallFlags[] = {
    {"unlinked", &FileCall::is_unlinked},
    {"temporary", &FileCall::is_temporary},
    {"synced", &FileCall::is_synced},
    {"cut_off", &FileCall::is_cut_off}};

}  // namespace

std::string EncodeRecording(const verdict::Recording& recording) {
  nlohmann::json calls = nlohmann::json::array();
  std::string bytes;
  for (const FileCall& call : recording.calls) {
    nlohmann::json entry = {{"call", kCallNames.at(static_cast<size_t>(call.kind))}};
    if (call.error != 0) entry["error"] = call.error;
    for (const auto& [key, member] : kCallNumbers) {
      if (call.*member != 0) entry[key] = call.*member;
    }
    for (const auto& [key, member] : kCallFlags) {
      if (call.*member) entry[key] = true;
    }
    for (const auto& [key, member] : kCallBytes) {
      if (!(call.*member).empty()) entry[key] = (call.*member).size();
      bytes += call.*member;
    }
    calls.push_back(std::move(entry));
  }
  return JsonText(nlohmann::json{{"calls", std::move(calls)}, {"gaps", recording.gaps}}) + "\n" +
         bytes;
}

}  // namespace atrest::runner
