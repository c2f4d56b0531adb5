// Finds the scenarios, the register of requirements and the fixtures below one root directory, and
// loads what a run asks for.
// Errors: kNotFound without a root; kInvalid with file and JSON pointer for a malformed file.
// Threads: none shared.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/known_store.h"
#include "harness/scenario/requirements.h"
#include "harness/scenario/scenario.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::suite {

class Suite {
 public:
  // ROOT holds scenarios/ and fixtures/. FILES must outlive the suite.
  static Result<Suite> Open(env::FileSystem& files, const std::string& root);

  // Of all scenarios, in order. No file is read.
  Result<std::vector<std::string>> Ids() const;

  // All scenarios whose id matches one of PATTERNS ('*' any characters, '?' one; a pattern that is
  // a whole folder takes all below it; none: all), by id. Only their files are read, because
  // loading all scenarios takes far longer than running a few.
  Result<std::vector<scenario::Scenario>> Load(const std::vector<std::string>& patterns) const;

  // All scenarios without their steps and expectations, which is enough to list them.
  Result<std::vector<scenario::Scenario>> LoadHeads() const;

  // The requirements that a scenario cites, without loading it. A malformed file may have none.
  std::vector<std::string> CitedBy(const std::string& id) const;
  // The file of a scenario, as it is.
  Result<std::string> TextOf(const std::string& id) const;

  // scenarios/quick.txt, ids a line: what `--quick` takes besides covering every requirement; none
  // where there is no such file.
  Result<std::set<std::string>> LoadQuick() const;

  // The ids in scenarios/variants.txt, which `run --ci` adds to their originals. It leaves out
  // those whose line has a range of releases without the one in the target's `version`.
  Result<std::set<std::string>> LoadCiVariants(const std::string& version) const;
  // Why scenarios/file_store_only.txt excludes a scenario from SQL stores; "" if it does not.
  std::string WhyOnlyForFiles(const std::string& id) const;

  const scenario::Requirements& requirements() const { return requirements_; }
  const std::string& root() const { return root_; }
  std::string GoldenDirectory(const std::string& name) const {
    if (scenario::IsGoldenCluster(name)) return root_ + "/fixtures/" + name + "/nodes";
    return root_ + (IsOfJetstream(name) ? "/fixtures/" : "/fixtures/stores/") + name + "/store";
  }
  // Nothing is known of a store of JetStream, so its scenario lists what it expects.
  Result<scenario::KnownStore> KnownContents(const std::string& golden) const;

 private:
  static bool IsOfJetstream(const std::string& golden) { return golden.starts_with("jetstream/"); }

  Suite(env::FileSystem& files, std::string root) : files_(&files), root_(std::move(root)) {}

  env::FileSystem* files_;
  std::string root_;
  scenario::Requirements requirements_;
};

// Whether ID matches PATTERN as Suite::Load describes.
bool MatchesPattern(const std::string& pattern, const std::string& id);

// SHA-256 in hexadecimal.
std::string HashOf(std::string_view bytes);

}  // namespace atrest::suite
