// Holds the releases on which the generator avoids a defect to scenarios/defects.json.
#include "harness/conformance/fuzz/generate/jetstream/known_defects.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "harness/conformance/suite/scorecard_rules.h"
#include "reference/env/posix_env.h"

namespace atrest::generate::history {
namespace {

// Where no list says whether a release has the defect, the generator may be more careful.
TEST(AvoidedDefectsTest, TheReleasesAreThoseOfTheRegister) {
  env::PosixFileSystem files;
  const suite::ScorecardRules rules = suite::ScorecardRules::Load(files, ".").value();
  const auto affects = [&](std::string_view id, const std::string& name) {
    return std::ranges::any_of(rules.defects, [&](const suite::Defect& defect) {
      return defect.id == id && defect.Affects(name);
    });
  };
  for (int minor = kOldestRelease.minor; minor <= kNewestRelease.minor; ++minor) {
    for (int patch = 0; patch < 30; ++patch) {
      const std::string name = "2." + std::to_string(minor) + "." + std::to_string(patch);
      const bool is_measured = files.Exists("scenarios/known_failures/jetstream-" + name + ".txt");
      const HistoryOptions options{.server = {2, minor, patch}};
      for (const AvoidedDefect& avoided : AvoidedDefects()) {
        if (!is_measured && !affects(avoided.id, name)) continue;
        EXPECT_EQ(HasDefect(options.server, avoided.id), affects(avoided.id, name))
            << avoided.id << " on " << name;
      }
      EXPECT_FALSE(affects("js-91", name) && MayMixFilters(Draft(1, options))) << name;
    }
  }
}

}  // namespace
}  // namespace atrest::generate::history
