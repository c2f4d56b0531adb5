#include "harness/tools/inspect/surveys.h"

#include <string_view>

#include "harness/tools/inspect/jetstream/survey.h"

namespace atrest::stores {
namespace {

struct SurveyRow {
  std::string_view format;
  Result<Survey> (*survey)(const StoreToRead& store);
};

constexpr SurveyRow kSurveys[] = {
    {"jetstream", jetstream::SurveyStore},
};

}  // namespace

Result<Survey> SurveyOf(const Format& format, const StoreToRead& store) {
  for (const SurveyRow& row : kSurveys) {
    if (row.format == format.name) return row.survey(store);
  }
  return Status(Code::kUnsupported, std::string("inspect cannot report on ") + format.what);
}

}  // namespace atrest::stores
