#include "harness/tools/inspect/survey_text.h"

#include "harness/base/paragraphs.h"

namespace atrest::diagnosis {

std::string PrintSurvey(const stores::Format& format, const std::string& name,
                        const stores::Survey& survey) {
  Paragraphs out;
  out.AddLine("Store", name + " is " + format.description + ".");
  // By their labels, whatever came first.
  for (const char* about : {"Store", "Keys", "Server", "Next"}) {
    for (const stores::Said& said : survey.says) {
      if (said.about == about) out.Add(about, said.text);
    }
  }
  return out.text();
}

}  // namespace atrest::diagnosis
