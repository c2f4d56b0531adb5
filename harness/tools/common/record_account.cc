#include "harness/tools/common/record_account.h"

#include <nlohmann/json.hpp>
#include <numeric>

#include "harness/base/text.h"

namespace atrest::rescue {

uint64_t RecordAccount::removed() const {
  return std::accumulate(removed_by.begin(), removed_by.end(), uint64_t{0});
}

RecordAccount& RecordAccount::operator+=(const RecordAccount& other) {
  read += other.read;
  written += other.written;
  duplicates += other.duplicates;
  for (size_t i = 0; i < removed_by.size(); ++i) removed_by[i] += other.removed_by[i];
  dropped += other.dropped;
  set_aside += other.set_aside;
  return *this;
}

Status RecordAccount::Check(const std::string& stream) const {
  if (read == written + duplicates + removed() + dropped + set_aside) return {};
  std::string text = Text();
  text.pop_back();
  return {Code::kCorrupt, "not every record of " + stream + " is accounted for (" + text + ")"};
}

std::string RecordAccount::Text() const {
  std::string text =
      "Read " + Counted(read, "message record") + ": " + std::to_string(written) + " written";
  const auto add = [&](uint64_t count, const char* fate) {
    if (count > 0) text += ", " + std::to_string(count) + " " + fate;
  };
  if (duplicates > 0) text += ", " + Counted(duplicates, "duplicate");
  add(removed(), "removed according to the store");
  add(dropped, "left out by the selection");
  add(set_aside, "set aside");
  return text + ".";
}

void RecordAccount::AddTo(nlohmann::ordered_json& report) const {
  report["records"] = {{"read", read},         {"written", written}, {"duplicates", duplicates},
                       {"removed", removed()}, {"dropped", dropped}, {"set_aside", set_aside}};
  for (size_t i = 0; i < removed_by.size(); ++i)
    report["removed_by"][stores::kProofNames[i]] = removed_by[i];
}

}  // namespace atrest::rescue
