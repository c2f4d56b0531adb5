#include <atrest/properties.h>

using namespace atrest::properties;

RC_GTEST_PROP(MyServer, KeepsItsMessagesThroughRestarts, ()) {
  Scenario scenario;
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()});
  scenario.Publish(*SomePayloads()).Then(*SomeSteps()).Read();
  Check(scenario, [&](const Result& result) {
    RC_ASSERT(result.reads.back() == scenario.published());
  });
}
