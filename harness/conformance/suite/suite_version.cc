#include "harness/conformance/suite/suite_version.h"

#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/scenario/json_cursor.h"
#include "harness/stores/sealing.h"
#include "reference/base/bytes.h"

namespace atrest::suite {

Result<SuiteVersion> ParseSuiteVersion(const std::string& file, std::string_view json) {
  try {
    const auto document = scenario::ParseJson(file, json);
    scenario::JsonCursor cursor(file, document);
    SuiteVersion version;
    version.version = cursor.Need("version").Text();
    scenario::JsonCursor scenarios = cursor.Need("scenarios");
    for (const std::string& id : scenarios.Names())
      version.scenarios[id] = scenarios.Need(id).Text();
    for (const scenario::JsonCursor& item : cursor.Need("requirements").Items())
      version.requirements.insert(item.Text());
    cursor.Finish();
    return version;
  } catch (const scenario::LoadError& error) {
    return Status(Code::kInvalid, error.message);
  }
}

std::string SeriesOf(const std::string& version) {
  const size_t dot = version.find('.');
  if (dot == version.npos || version.find_first_not_of("0123456789.") != version.npos) return "";
  return version.substr(0, version.find('.', dot + 1));
}

Result<std::string> ContentHash(std::string_view json) {
  const auto document = ParseJsonMessage(json);
  if (!document.ok()) return Status(Code::kInvalid, "is not JSON");
  return HashOf(JsonText(document.value()));
}

std::string HashOf(std::string_view bytes) { return ToHex(stores::Sha256({AsBytes(bytes)})); }

}  // namespace atrest::suite
