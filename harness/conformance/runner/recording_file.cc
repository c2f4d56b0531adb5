#include "harness/conformance/runner/recording_file.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "reference/base/assign.h"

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

// Takes the call's bytes from the beginning of REST.
Result<FileCall> DecodeCall(const nlohmann::json& entry, std::string_view& rest) {
  FileCall call;
  const auto* const name = std::ranges::find(kCallNames, entry.at("call").get<std::string>());
  if (name == kCallNames.end()) return Status(Code::kInvalid, "a call is of an unknown kind");
  call.kind = static_cast<FileCall::Kind>(name - kCallNames.begin());
  call.error = entry.value("error", 0);
  for (const auto& [key, member] : kCallNumbers) call.*member = entry.value(key, uint64_t{0});
  for (const auto& [key, member] : kCallFlags) call.*member = entry.value(key, false);
  for (const auto& [key, member] : kCallBytes) {
    const size_t size = entry.value(key, size_t{0});
    if (size > rest.size()) return Status(Code::kInvalid, "the data of a call is missing");
    call.*member = rest.substr(0, size);
    rest.remove_prefix(size);
  }
  return call;
}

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

Result<verdict::Recording> DecodeRecording(std::string_view contents) {
  const size_t end = contents.find('\n');
  if (end == std::string_view::npos) return Status(Code::kInvalid, "it has no list of calls");
  ATREST_ASSIGN(const nlohmann::json head, ParseJsonMessage(contents.substr(0, end)));
  std::string_view rest = contents.substr(end + 1);
  verdict::Recording recording;
  try {
    recording.gaps = head.at("gaps").get<std::vector<std::string>>();
    for (const nlohmann::json& entry : head.at("calls")) {
      ATREST_ASSIGN(FileCall call, DecodeCall(entry, rest));
      recording.calls.push_back(std::move(call));
    }
  } catch (const nlohmann::json::exception& error) {
    return Status(Code::kInvalid, error.what());
  }
  return recording;
}

}  // namespace atrest::runner
